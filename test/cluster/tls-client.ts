// Runs client.ts over TLS, with the certificate in /identity. Node.js verifies each server's host name. During a CA
// rotation, the client also trusts /rotation/ca.crt.
import { existsSync, readFileSync } from 'node:fs';
import net from 'node:net';
import { connect } from 'node:tls';

// The client library has no TLS option. Every connection reads the files again, and so picks up a new certificate.
Object.assign(net, {
  connect: (server: { readonly host: string; readonly port: number }) =>
    connect({
      ...server,
      ca: ['/identity/ca.crt', '/rotation/ca.crt'].filter(existsSync).map((file) => readFileSync(file)),
      cert: readFileSync('/identity/tls.crt'),
      key: readFileSync('/identity/tls.key'),
    }),
});
await import('./client.ts');
