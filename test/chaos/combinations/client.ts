// Writes znodes with a row's TLS and credentials, and checks every acknowledged write on every member.
import assert from 'node:assert/strict';
import { Connection, RequestError } from '../../../src/zookeeper/connection.ts';
import { createOperation, deleteOperation, readData, runMulti } from '../../../src/zookeeper/requests.ts';
import { type Acl, isInSubtree, openAcl, type ZnodeMode } from '../../../src/zookeeper/znode.ts';
import { until } from '../../support/process/poll.ts';
import { clientLogin } from './configuration.ts';
import type { Deployment } from './deployment.ts';
import type { Member } from './member.ts';

const getAclOpCode = 6;

/** The data of each znode is its path. */
export class Client {
  /** The znodes that every member must have. */
  expected = new Set<string>();
  /** Every acknowledged znode, including those that a restore has discarded. */
  readonly acknowledged = new Set<string>();
  readonly #deployment: Deployment;
  readonly #acl: Acl;
  #attempts = 0;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
    this.#acl =
      deployment.row.clientSasl === 'on'
        ? [{ permissions: 31, scheme: 'sasl', id: clientLogin.name }]
        : openAcl;
  }

  /** Creates a znode with children. If the row allows it, the children have a TTL. */
  async write(member: Member, parent: string, children = 8): Promise<void> {
    const hasTtl = this.#deployment.row.feature === 'ttl-local-sessions';
    await this.#withSession(member, async (session) => {
      await this.#create(session, parent);
      for (let index = 0; index < children; index += 1)
        await this.#create(
          session,
          `${parent}/${index}`,
          hasTtl ? { kind: 'ttl', ttlMs: 86_400_000n } : undefined,
        );
    });
  }

  /** Deletes a subtree by mistake, so it remains expected. */
  async delete(member: Member, parent: string): Promise<void> {
    const paths = [...this.expected].filter((path) => isInSubtree(path, parent)).reverse();
    await this.#withSession(member, async (session) => {
      for (const path of paths) await runMulti(session, [deleteOperation(path)]);
      assert.equal(await readData(session, parent), 'missing');
    });
  }

  /** Keeps writing through any member while `action` runs. */
  async whileWriting(action: () => Promise<void>): Promise<void> {
    let isDone = false;
    const untilDone = (intervalMs: number, write: () => Promise<void>) =>
      until('the step to end', async () => isDone || (await write()), Number.POSITIVE_INFINITY, intervalMs);
    const writeInSession = async () => {
      const { members, target } = this.#deployment;
      await using session = await this.#open(members[this.#attempts++ % members.length] ?? target);
      await untilDone(100, () => this.#create(session, `/load-${this.#attempts++}`));
    };
    const writer = untilDone(500, () => writeInSession().catch(ignoreSessionError));
    await Promise.all([
      writer,
      action().finally(() => {
        isDone = true;
      }),
    ]);
  }

  async audit(): Promise<void> {
    for (const member of this.#deployment.members)
      await this.#withSession(member, async (session) => {
        await session.sync();
        await Promise.all([...this.acknowledged].map((path) => this.#verify(session, path, member)));
      });
  }

  async #verify(session: Connection, path: string, { id }: Member): Promise<void> {
    const isExpected = this.expected.has(path);
    const data = String(await readData(session, path));
    assert.equal(data, isExpected ? path : 'missing', `wrong data on server ${id}: ${path} reads ${data}`);
    if (!isExpected) return;
    const { body } = await session.request(getAclOpCode, [{ text: path }]);
    const acl = Array.from({ length: body.int() }, () => ({
      permissions: body.int(),
      scheme: body.string(),
      id: body.string(),
    }));
    assert.deepEqual(acl, this.#acl, `wrong data on server ${id}: the ACL of ${path} differs`);
  }

  async #create(session: Connection, path: string, mode: ZnodeMode = { kind: 'persistent' }): Promise<void> {
    const failure = await runMulti(session, [
      createOperation({ path, data: Buffer.from(path), acl: this.#acl, mode }),
    ]);
    // An earlier session can have ended between the commit and its reply.
    if (failure && failure.code !== 'NodeExists') throw new RequestError(failure.code);
    this.acknowledged.add(path);
    this.expected.add(path);
  }

  /** Reconnects as a client library does, because an election ends every connection. */
  async #withSession(member: Member, action: (session: Connection) => Promise<void>): Promise<void> {
    let lastError: unknown;
    const attempt = async () => {
      try {
        await using session = await this.#open(member);
        await action(session);
        return true;
      } catch (error) {
        lastError = error;
        return ignoreSessionError(error);
      }
    };
    await until(() => `a session on server ${member.id}, got ${lastError}`, attempt);
  }

  #open({ endpoint }: Member): Promise<Connection> {
    const sasl = this.#deployment.row.clientSasl === 'on' ? clientLogin : undefined;
    return Connection.open(endpoint, { digests: [], sasl }, 20_000);
  }
}

function ignoreSessionError(error: unknown): void {
  if (!(error instanceof RequestError)) throw error;
}
