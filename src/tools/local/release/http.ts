// Downloads files from a Maven repository over HTTP or HTTPS, honoring the proxy variables.

import { get as getPlain, type IncomingMessage, Agent as PlainAgent } from 'node:http';
import { get as getTls } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { HttpsAgent } from '../../../base/https-agent.ts';
import { errorCode, exitCodes, OperationalError } from '../../../base/problem.ts';
import { mirrorVariable } from './maven.ts';

const idleTimeoutMs = 30_000;
const maxRedirects = 5;

interface Agents {
  readonly plain: PlainAgent;
  readonly tls: HttpsAgent;
}

/**
 * Creates agents that honor HTTPS_PROXY, HTTP_PROXY and NO_PROXY. fetch() is unsuitable because it also tunnels http URLs
 * with CONNECT, which proxies usually reject for ports other than 443.
 */
export function openAgents(environment: NodeJS.ProcessEnv): Agents {
  const proxyEnv = { ...environment };
  // Node would ignore a proxy without a scheme.
  for (const [name, text] of Object.entries(environment))
    if (/^https?_proxy$/i.test(name) && text?.trim() && !text.includes('://'))
      proxyEnv[name] = `http://${text.trim()}`;
  // A request's timeout starts only once it has a socket. The agent's timeout covers connecting, but not the queue.
  const options = { proxyEnv, maxSockets: 4, timeout: idleTimeoutMs };
  try {
    return { plain: new PlainAgent(options), tls: new HttpsAgent(options) };
  } catch {
    // Node's error quotes the URL, which may contain a password.
    throw new OperationalError(exitCodes.unavailable, {
      id: 'download-failed',
      severity: 'error',
      subject: 'HTTPS_PROXY',
      message: 'HTTPS_PROXY or HTTP_PROXY, in uppercase or lowercase, is not a valid URL',
      fix: 'use the form http://HOST:PORT, and percent-encode special characters in a user name or password',
    });
  }
}

/** @throws {OperationalError} if the download fails */
export async function download(url: string, agents: Agents): Promise<Buffer> {
  try {
    return await fetchBytes(new URL(url), agents, maxRedirects);
  } catch (error) {
    const isMissing = error instanceof HttpFailure && error.cause === 404;
    throw new OperationalError(
      exitCodes.unavailable,
      {
        id: 'download-failed',
        severity: 'error',
        subject: url,
        message: `${url} cannot be downloaded: ${error instanceof HttpFailure ? error.message : errorCode(error)}`,
        fix: `check ${isMissing ? 'that this ZooKeeper version exists' : 'the network and HTTPS_PROXY'}, or set ${mirrorVariable} to the URL of a reachable Maven repository`,
      },
      { cause: error },
    );
  }
}

class HttpFailure extends Error {}

async function fetchBytes(url: URL, agents: Agents, redirectsLeft: number): Promise<Buffer> {
  const response = await request(url, agents);
  const { statusCode = 0 } = response;
  if (statusCode === 200) return buffer(response);
  response.resume();
  const { location } = response.headers;
  if (statusCode >= 300 && statusCode < 400 && location !== undefined && redirectsLeft > 0)
    return fetchBytes(new URL(location, url), agents, redirectsLeft - 1);
  throw new HttpFailure(`HTTP status ${statusCode}`, { cause: statusCode });
}

function request(url: URL, { plain, tls }: Agents): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const outgoing =
      url.protocol === 'https:'
        ? getTls(url, { agent: tls }, resolve)
        : getPlain(url, { agent: plain }, resolve);
    outgoing.setTimeout(idleTimeoutMs, () =>
      outgoing.destroy(new HttpFailure(`no data received for ${idleTimeoutMs / 1000} s`)),
    );
    outgoing.once('error', reject);
  });
}
