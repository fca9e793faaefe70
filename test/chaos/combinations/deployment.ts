// Creates the network, names and secrets of a row, and waits for the states of its ensemble.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { until } from '../../support/process/poll.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { cacheWithArchive } from '../../support/server/class-archives.ts';
import { releaseHome } from '../../support/server/release-home.ts';
import type { Environment } from '../../support/server/server-process.ts';
import { StatefulSet } from '../../support/server/stateful-set.ts';
import { releases } from '../../support/server/zookeeper-jars.ts';
import { createAuthority } from '../../support/tls/authority.ts';
import { secretFiles, valid, writeFiles } from '../../support/tls/secrets.ts';
import { renderJaas } from './configuration.ts';
import { Member } from './member.ts';
import type { Row } from './options.ts';

const sizeByShape = { one: 1, three: 3, observer: 4, groups: 4 };
const timeoutMs = 120_000;
/** A TLS handshake is expensive for a JVM that is starting. */
const intervalMs = 500;

export class Deployment implements AsyncDisposable {
  readonly row: Row;
  readonly set: StatefulSet;
  readonly directory: string;
  readonly secrets: string;
  readonly clientTls: ConnectionOptions;
  /** The StatefulSet's variables, if the row's members can be derived from pod names. */
  readonly pod: Environment | undefined;
  /** The voter that the procedures operate on. */
  readonly target: Member;
  /** The directory with the commands of the toolkit release in use. */
  bin: string;
  readonly #all: readonly Member[];

  static async create(row: Row, bin: string): Promise<Deployment> {
    const release = releases.find((version) => version.startsWith(`${row.version}.`)) ?? row.version;
    using scratch = temporaryDirectory();
    await cacheWithArchive(await releaseHome(release, scratch.path));
    const replicas = sizeByShape[row.shape];
    return new Deployment(
      row,
      await StatefulSet.create({ release, replicas, maxReplicas: replicas + 1 }),
      bin,
    );
  }

  private constructor(row: Row, set: StatefulSet, bin: string) {
    this.row = row;
    this.set = set;
    this.bin = bin;
    this.directory = set.ensemble.directory;
    this.secrets = writeFiles(join(this.directory, 'secrets'), { 'jaas.conf': renderJaas(row) });
    const usesPodNames = row.source === 'native' && row.ids !== 'gaps' && !row.address.startsWith('ip');
    this.pod = usesPodNames ? set.environment : undefined;
    this.#all = set.ensemble.servers.map((server) => new Member(server, this));
    const voters = this.members.slice(0, 3).sort((a, b) => a.id - b.id);
    const target = voters.at({ lowest: 0, middle: Math.floor(voters.length / 2), highest: -1 }[row.target]);
    assert(target);
    this.target = target;
    this.#publishNames();
    this.#issueCertificate('quorum');
    this.clientTls = this.#issueCertificate('client');
  }

  get members(): readonly Member[] {
    return this.#all.slice(0, this.set.replicas);
  }

  get others(): readonly Member[] {
    return this.members.filter((member) => member !== this.target);
  }

  async untilServing(members = this.members): Promise<void> {
    for (const member of members) {
      const check = () => {
        for (const { id, server } of members) assert(server.isRunning, `server ${id} has exited`);
        return member.isServing();
      };
      await until(`server ${member.id} to serve`, check, timeoutMs, intervalMs);
    }
  }

  /** A new server of a dynamic ensemble serves before it is a member. */
  async untilSettled(): Promise<void> {
    await this.untilServing();
    if (this.row.membership === 'static') return;
    const { length } = this.members;
    const hasAllMembers = async () =>
      (await this.target.query('conf')).match(/^server\./gm)?.length === length;
    await until(`${length} members`, hasAllMembers, timeoutMs, intervalMs);
  }

  /** Returns the last lines that the toolkit has logged on each server. */
  describe(): string {
    const describeMember = ({ id, server }: Member) => [
      `server ${id}:`,
      ...(server.output.match(/^(?:zk-| {2}fix).*/gm) ?? []).slice(-4),
    ];
    return this.members.flatMap(describeMember).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#all.map((member) => member.stop('SIGKILL')));
    await this.set[Symbol.asyncDispose]();
  }

  /** Literal addresses have reverse names too, as in Docker. */
  #publishNames(): void {
    const { ensemble } = this.set;
    if (['dual', 'aaaa', 'ipv6'].includes(this.row.address)) ensemble.enableIpv6();
    const lines = this.#all.flatMap(({ address, server }) =>
      (this.row.address === 'dual' ? [server.ipv6Address, address] : [address]).map(
        (ip) => `${ip} ${server.host}\n`,
      ),
    );
    writeFileSync(ensemble.hostsFile, `127.0.0.1 localhost\n${lines.join('')}`);
  }

  /** Writes a certificate with only the hosts in the member list, and returns the options of a client that presents it. */
  #issueCertificate(purpose: string): ConnectionOptions {
    const authority = createAuthority(purpose, valid);
    const names = this.#all.map(({ address, server }) =>
      this.row.address.startsWith('ip') ? address : server.host,
    );
    const files = secretFiles(authority.issue({ commonName: 'zk', names, validity: valid }), [authority]);
    const { 'tls.key': key, 'tls.crt': cert, 'ca.crt': ca } = files;
    writeFiles(join(this.secrets, purpose), { ...files, 'store.pem': `${key}${cert}` });
    return { secureContext: createSecureContext({ key, cert, ca }), checkServerIdentity: () => undefined };
  }
}
