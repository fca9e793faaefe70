// Runs client.ts over TLS, with the certificate in /identity. Node.js verifies each server's host name. During a CA
// rotation, /rotation/ca.crt replaces the client's own CA.
import { existsSync, readFileSync } from 'node:fs';
import net from 'node:net';
import { connect } from 'node:tls';

// The client library has no TLS option. Every connection reads the files again, and so picks up a new certificate.
Object.assign(net, {
  connect: (server: { readonly host: string; readonly port: number }) =>
    connect({
      ...server,
      ca: readFileSync(existsSync('/rotation/ca.crt') ? '/rotation/ca.crt' : '/identity/ca.crt'),
      cert: readFileSync('/identity/tls.crt'),
      key: readFileSync('/identity/tls.key'),
    }),
});
await import('./client.ts');
