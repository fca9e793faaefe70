// Listens on the client port while this server waits to start ZooKeeper. It answers health probes as ZooKeeper does when it
// has no quorum, and replies to hellos.

import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket, TlsOptions } from 'node:tls';
import { errorCode, exitCodes, OperationalError } from '../../base/problem.ts';
import { settingsTable } from '../../settings/table.ts';
import type { PeerCredentials } from '../../tls/connect.ts';
import { notServing, waitReasonCommand } from '../../zookeeper/status.ts';

/** Precedes every hello request. ZooKeeper reads these four bytes as an invalid packet length, and closes the connection. */
export const helloPrefix = 'zkbf';

/** The SNI name that peers send. Node calls the `SNICallback` in `createTlsServer` only if the client sends a name. */
export const helloServerName = 'zk-bootstrap';

/** What ZooKeeper replies to these four-letter commands when it has no quorum. `listen` adds `srvr` and `waitReasonCommand`. */
const probeReplies: Readonly<Record<string, string>> = {
  ruok: 'imok',
  stat: notServing,
  mntr: notServing,
  isro: 'null',
};

const commandLength = 4;
const maxHelloLength = 64 * 1024;
const timeoutMs = 5_000;
const maxConnections = 256;
const maxConnectionsPerAddress = 32;
/** The first byte of a TLS handshake. No command starts with it. */
const tlsHandshakeByte = 0x16;

export interface Listener {
  /** Stops listening, after it has finished sending any reply in progress. */
  close(): Promise<void>;
}

export interface ListenOptions {
  /** If set, hellos are answered only over TLS, to peers with a certificate. Probes are still answered in plaintext. */
  readonly credentials?: PeerCredentials | undefined;
  /** Returns the errors that block the startup. `srvr` reports them, so that the readiness probe can show them. */
  readonly holdReason?: () => string;
  /** Returns every reason for the wait, including notes, as the reply to `waitReasonCommand`. */
  readonly waitReason?: () => string;
}

/** Returns the reply to a hello, or undefined to close the connection without a reply. */
type HelloHandler = (line: string) => string | undefined;
type ProbeHandler = (command: string) => string | undefined;

/**
 * @param address undefined to listen on all IPv4 and IPv6 addresses
 * @throws {OperationalError} if the port cannot be opened
 */
export function listen(
  port: number,
  address: string | undefined,
  onHello: HelloHandler,
  { credentials, holdReason = () => '', waitReason = () => '' }: ListenOptions = {},
): Promise<Listener> {
  const onProbe: ProbeHandler = (command) => {
    if (command === 'srvr') return notServing + holdReason();
    return command === waitReasonCommand ? notServing + waitReason() : probeReplies[command];
  };
  const sockets = new Set<Socket>();
  const accept = credentials
    ? createTlsAcceptor(credentials, sockets, onHello, onProbe)
    : (socket: Socket) => handleRequest(socket, onHello, onProbe);
  return serve(port, address, accept, sockets).catch((error: Error) => {
    throw cannotListen(port, address, error);
  });
}

/**
 * Checks the address of the client port without opening that port.
 * @throws {OperationalError} if the address is not this machine's
 */
export async function checkClientAddress(port: number, address: string): Promise<void> {
  const listener = await serve(0, address, (socket) => socket.destroy()).catch((error: Error) => {
    throw cannotListen(port, address, error);
  });
  await listener.close();
}

/** Accepts a limited number of connections, which `sockets` tracks. */
export function serve(
  port: number,
  address: string | undefined,
  accept: (socket: Socket) => void,
  sockets = new Set<Socket>(),
): Promise<Listener> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    evictOldest(sockets, socket.remoteAddress);
    track(sockets, socket);
    accept(socket);
  });
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ port, ...(address === undefined ? {} : { host: address }) }, () =>
      resolve({ close: () => close(server, sockets) }),
    );
  });
}

function track(sockets: Set<Socket>, socket: Socket): void {
  sockets.add(socket);
  socket.on('close', () => sockets.delete(socket));
}

/** Enforces the connection limits by closing the oldest connection, so that idle clients can never lock out a probe. */
function evictOldest(sockets: ReadonlySet<Socket>, address: string | undefined): void {
  const fromAddress = [...sockets].filter(({ remoteAddress }) => remoteAddress === address);
  const [oldest] = sockets;
  if (fromAddress.length >= maxConnectionsPerAddress) fromAddress[0]?.destroy();
  else if (sockets.size >= maxConnections) oldest?.destroy();
}

/** Returns a connection handler that serves both TLS and plaintext. */
function createTlsAcceptor(
  credentials: PeerCredentials,
  sockets: Set<Socket>,
  onHello: HelloHandler,
  onProbe: ProbeHandler,
): (socket: Socket) => void {
  const tlsServer = createTlsServer(credentials, (tlsSocket) => {
    trackInsteadOfRawSocket(sockets, tlsSocket);
    const certificate = tlsSocket.getPeerX509Certificate();
    if (!certificate || credentials.isRejected(certificate)) tlsSocket.destroy();
    else handleRequest(tlsSocket, onHello, onProbe);
  });
  return (socket) =>
    detectTls(socket, (isTls) => {
      if (isTls) {
        tlsServer.emit('connection', socket);
        return;
      }
      // A plaintext connection may send a health probe, but a hello gets no reply.
      handleRequest(socket, () => undefined, onProbe);
      socket.resume();
    });
}

/** Inspects the first byte, and leaves it unread in the paused socket. */
export function detectTls(socket: Socket, onDetected: (isTls: boolean) => void): void {
  const deadline = destroyOnErrorOrTimeout(socket);
  socket.once('data', (chunk) => {
    clearTimeout(deadline);
    socket.pause();
    socket.unshift(chunk);
    onDetected(chunk[0] === tlsHandshakeByte);
  });
}

function createTlsServer(credentials: PeerCredentials, onConnection: (socket: TLSSocket) => void): Server {
  // Loaded on demand, so that it does not slow down the startup of a server without certificates.
  const tls = process.getBuiltinModule('node:tls');
  const context = tls.createSecureContext(credentials);
  const options: TlsOptions = {
    ...credentials,
    requestCert: true,
    rejectUnauthorized: true,
    handshakeTimeout: timeoutMs,
    // The credentials set allowPartialTrustChain, so that an intermediate CA is trusted without its root. createServer ignores
    // that option, but createSecureContext honors it, so this callback supplies the context.
    SNICallback: (_name, done) => done(null, context),
  };
  return tls.createServer(options, onConnection);
}

/** Only the TLS socket knows whether a reply is in progress, which `close` must wait for. */
function trackInsteadOfRawSocket(sockets: Set<Socket>, tlsSocket: TLSSocket): void {
  // Node does not expose the underlying socket, so it is found by its remote address and port.
  for (const raw of sockets)
    if (raw.remotePort === tlsSocket.remotePort && raw.remoteAddress === tlsSocket.remoteAddress)
      sockets.delete(raw);
  track(sockets, tlsSocket);
}

export function destroyOnErrorOrTimeout(socket: Socket): NodeJS.Timeout {
  const deadline = setTimeout(() => socket.destroy(), timeoutMs);
  socket.on('close', () => clearTimeout(deadline));
  socket.on('error', () => socket.destroy());
  return deadline;
}

/** Reads one probe or hello from the socket, replies, and closes the connection. */
function handleRequest(socket: Socket, onHello: HelloHandler, onProbe: ProbeHandler): void {
  let received = '';
  const finish = (reply: string | undefined) => (reply === undefined ? socket.destroy() : socket.end(reply));
  destroyOnErrorOrTimeout(socket);
  socket.on('end', () => socket.end());
  socket.on('data', (chunk) => {
    received += chunk.toString('utf8');
    if (received.length < commandLength) return;
    const command = received.slice(0, commandLength);
    if (command !== helloPrefix) {
      finish(onProbe(command));
      return;
    }
    const lineEnd = received.indexOf('\n');
    if (lineEnd >= 0) finish(onHello(received.slice(commandLength, lineEnd)));
    else if (received.length > maxHelloLength) finish(undefined);
  });
}

function close(server: Server, sockets: ReadonlySet<Socket>): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    for (const socket of sockets) {
      // Wait only until the reply is sent, so that a client that keeps its connection open cannot delay the startup.
      if (socket.writableEnded && !socket.writableFinished) socket.once('finish', () => socket.destroy());
      else socket.destroy();
    }
  });
}

function cannotListen(port: number, address: string | undefined, error: Error): OperationalError {
  const code = errorCode(error);
  const subject = address === undefined ? `client port ${port}` : `client port ${port} of ${address}`;
  const isUnresolved = 'syscall' in error && error.syscall === 'getaddrinfo';
  const problem = {
    id: 'client-port-unavailable',
    severity: 'error',
    subject,
    message: `${subject} cannot be opened (${code})`,
    fix:
      fixes[isUnresolved ? 'EADDRNOTAVAIL' : code] ??
      `set ${portSetting} to a port that this process can open`,
  } as const;
  return new OperationalError(exitCodes.unavailable, problem, { cause: error });
}

/** The variables have no effect on a user-supplied zoo.cfg, so each fix names the key too. */
const portSetting = `${settingsTable.clientPort.env} (clientPort in a custom zoo.cfg)`;
const fixes: Readonly<Record<string, string>> = {
  EADDRINUSE: `stop the process that listens there, or set ${portSetting} to another port on every server`,
  EADDRNOTAVAIL: `set ${settingsTable.clientPortAddress.env} (in a custom zoo.cfg: the client address in this server's line, or else clientPortAddress) to an address of this host, or to 0.0.0.0 to listen on all addresses`,
  EACCES: `set ${portSetting} to a port above 1023, or run the container with NET_BIND_SERVICE`,
};
