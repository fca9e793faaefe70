// Adds TLS to the exchange with peers. Hellos use TLS on the client port. A running peer may bind that port to loopback, so
// a request that gets no answer there is sent again, to the peer's secure client port.

import type { ConnectionOptions } from 'node:tls';
import type { PeerCredentials } from '../../tls/connect.ts';
import { isPeerPortProbe } from '../../zookeeper/peer-ports.ts';
import type { PeerIo } from './io.ts';
import { helloPrefix, helloServerName } from './listener.ts';

export interface SecurePorts {
  /** The credentials for sending and receiving hellos, or undefined to use plaintext. */
  readonly hello: PeerCredentials | undefined;
  /** The port and options to retry with if a peer does not answer on its plaintext port. */
  readonly commands: { readonly port: number; readonly tls: ConnectionOptions } | undefined;
}

export function withTls(io: PeerIo, { hello, commands }: SecurePorts): PeerIo {
  if (!hello && !commands) return io;
  const { network, listen } = io;
  return {
    ...io,
    network: {
      ...network,
      async sendCommand(request) {
        // A probe tests whether one specific quorum or election port is open, so it must not go to another port.
        if (isPeerPortProbe(request)) return network.sendCommand(request);
        const isHello = request.word.startsWith(helloPrefix);
        const reply = await network.sendCommand(
          isHello && hello ? { ...request, tls: helloOptions(hello, request.host) } : request,
        );
        if (!commands) return reply;
        if (reply.kind === 'refused') return network.sendCommand({ ...request, ...commands });
        // A proxy closes the connection if the port behind it is unreachable, so a closed connection is retried too. A hello
        // is the exception, because ZooKeeper responds to a hello by closing the connection, on either port.
        if (reply.kind !== 'closed' || isHello) return reply;
        const secureReply = await network.sendCommand({ ...request, ...commands });
        // If the retry reaches no server, keep the first reply, which shows that a process accepted the connection.
        const hasReachedServer = secureReply.kind === 'answer' || secureReply.kind === 'tls-failed';
        return hasReachedServer ? secureReply : reply;
      },
    },
    listen: (port, address, reply, options) =>
      listen(port, address, reply, { ...options, credentials: hello }),
  };
}

/** Verifies the peer's certificate against the queried host, rather than against the fixed SNI name. */
function helloOptions(hello: PeerCredentials, host: string): ConnectionOptions {
  return {
    ...hello,
    servername: helloServerName,
    checkServerIdentity: (_name, certificate) => hello.checkServerIdentity(host, certificate),
  };
}
