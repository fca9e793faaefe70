// Answers liveness checks on the AdminServer port and the secure client port until ZooKeeper starts, as ZooKeeper does when
// it has no quorum.
//
// Docker Swarm publishes a name, and an OrderedReady StatefulSet creates the next pod, only after such a check passes. With
// closed ports, this server would wait forever for its peers.

import type { Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { ignoreErrors } from '../base/files.ts';
import { findAdminPort } from '../config/admin-server.ts';
import { findKeyOrFlag } from '../config/jvm/flags.ts';
import { readBindAddress } from '../health/client-port.ts';
import { readTls } from '../health/tls.ts';
import type { Server } from '../server/server.ts';
import type { Purpose } from '../tls/certificate.ts';
import { connectionOptions } from '../tls/connect.ts';
import { notServing } from '../zookeeper/status.ts';
import type { PeerIo } from './peers/io.ts';
import { destroyOnErrorOrTimeout, detectTls, type Listener, serve } from './peers/listener.ts';

const maxRequestLength = 8 * 1024;

/** Returns the reply to the bytes received so far, or undefined if the request is incomplete. */
type Respond = (request: string) => string | undefined;

/** Opens and closes these ports together with the client port. */
export function withLivenessPorts(io: PeerIo, server: Server): PeerIo {
  return {
    ...io,
    async listen(port, ...rest) {
      const listener = await io.listen(port, ...rest);
      if (port !== server.settings.values.clientPort) return listener;
      // If a port cannot be opened, ZooKeeper reports that, and decides whether it is fatal.
      const opened = [openAdminPort(server), openSecurePort(server)].map((opening) =>
        opening.catch(() => undefined),
      );
      const listeners = [listener, ...(await Promise.all(opened))];
      return {
        async close() {
          await Promise.all(listeners.map((each) => each?.close()));
        },
      };
    },
  };
}

async function openAdminPort(server: Server): Promise<Listener | undefined> {
  const adminPort = findAdminPort(server);
  // No check can know the port that ZooKeeper will choose for 0.
  if (adminPort === undefined || adminPort === 0) return undefined;
  const isEnabled = (key: string): boolean => readConfigValue(server, key)?.toLowerCase() === 'true';
  const requiresTls = isEnabled('admin.forceHttps');
  const acceptsTls = requiresTls || isEnabled('admin.portUnification');
  // ZooKeeper's AdminServer uses the quorum key store.
  const context = acceptsTls ? loadSecureContext(server, 'quorum') : undefined;
  const commandUrl = readConfigValue(server, 'admin.commandURL') ?? '/commands';
  const respond: Respond = (request) => renderAdminReply(request, commandUrl);
  return serve(adminPort, readBindAddress(readConfigValue(server, 'admin.serverAddress')), (socket) =>
    detectTls(socket, (isTls) =>
      isTls || requiresTls ? answerOverTls(socket, context, respond) : answer(socket, respond),
    ),
  );
}

/** Without a quorum, the AdminServer answers its commands with status 200, and reports the error in the body. */
function renderAdminReply(request: string, commandUrl: string): string | undefined {
  const areHeadersComplete = /\n\r?\n/.test(request);
  if (!areHeadersComplete) return undefined;
  const [method, path = ''] = request.split(/[\s?]/, 2);
  if (!`${path}/`.startsWith(`${commandUrl}/`)) return renderHeader('404 Not Found', '');
  const command = JSON.stringify(path.slice(commandUrl.length + 1));
  // The spacing is ZooKeeper's, because health checks search the body.
  const body = `{\n  "command" : ${command},\n  "error" : "${notServing.trim()}"\n}\n`;
  return renderHeader('200 OK', body) + (method === 'HEAD' ? '' : body);
}

function renderHeader(status: string, body: string): string {
  const fields = ['Content-Type: application/json', `Content-Length: ${body.length}`, 'Connection: close'];
  return `HTTP/1.1 ${status}\r\n${fields.join('\r\n')}\r\n\r\n`;
}

/** Answers only ruok. If it answered srvr on this port, a peer would conclude that ZooKeeper is running. */
async function openSecurePort(server: Server): Promise<Listener | undefined> {
  const { secureClientPort, clientPortAddress, tlsDir } = server.settings.values;
  if (secureClientPort === undefined) return undefined;
  const isTlsConfiguredByUser = tlsDir === undefined;
  const address = isTlsConfiguredByUser
    ? readConfigValue(server, 'secureClientPortAddress')
    : clientPortAddress;
  const context = loadSecureContext(server, 'client');
  const respond: Respond = (request) => {
    if (request.length < 'ruok'.length) return undefined;
    return request.startsWith('ruok') ? 'imok' : '';
  };
  return serve(secureClientPort, readBindAddress(address), (socket) =>
    answerOverTls(socket, context, respond),
  );
}

/** Returns undefined for a key store that only Java reads. The port then passes only TCP checks. */
function loadSecureContext(server: Server, purpose: Purpose): SecureContext | undefined {
  const bundle = server.certificates[purpose];
  if (bundle)
    return process.getBuiltinModule('node:tls').createSecureContext(connectionOptions(bundle, false));
  // Fall back to the user's key store. `readTls` knows only the `ssl.` keys, so the `ssl.quorum.` keys are renamed.
  const keyStore = new Map<string, string>();
  for (const name of ['keyStore.location', 'keyStore.password', 'keyStore.passwordPath']) {
    const value = readConfigValue(server, purpose === 'quorum' ? `ssl.quorum.${name}` : `ssl.${name}`);
    if (value !== undefined) keyStore.set(`ssl.${name}`, value);
  }
  return ignoreErrors(() => readTls({}, undefined, keyStore).secureContext);
}

function readConfigValue({ settings, allJvmFlags }: Server, key: string): string | undefined {
  return findKeyOrFlag(settings, allJvmFlags, key)?.value;
}

function answerOverTls(socket: Socket, secureContext: SecureContext | undefined, respond: Respond): void {
  const { TLSSocket } = process.getBuiltinModule('node:tls');
  if (secureContext) answer(new TLSSocket(socket, { isServer: true, secureContext }), respond);
  else socket.destroy();
}

function answer(socket: Socket, respond: Respond): void {
  let request = '';
  destroyOnErrorOrTimeout(socket);
  socket.on('end', () => socket.end());
  socket.on('data', (chunk) => {
    if (socket.writableEnded) return;
    request += chunk.toString('latin1');
    const reply = request.length > maxRequestLength ? '' : respond(request);
    if (reply !== undefined) socket.end(reply, 'latin1');
  });
  socket.resume();
}
