// Lists the options that the pairwise test combines, and the limits that the manual puts on them.

/** The first value of each option is its default. */
export const options = {
  /** How the member list names the hosts. `dual` and `aaaa` are names with both address families, and with only IPv6. */
  address: ['name', 'dual', 'aaaa', 'ipv4', 'ipv6'],
  hostCase: ['lower', 'upper'],
  membership: ['static', 'dynamic'],
  /** `client` adds a TLS port. `only` requires TLS from clients and peers. */
  tls: ['off', 'client', 'only'],
  clientSasl: ['off', 'on'],
  quorumPassword: ['off', 'on'],
  /** `observer` and `groups` have a fourth server: an observer, or a voter with weight 0. */
  shape: ['three', 'one', 'observer', 'groups'],
  snapshots: ['plain', 'gz', 'snappy'],
  directories: ['two', 'one'],
  /** `bound` also binds the client port to the server's address. */
  ports: ['default', 'other', 'bound'],
  ids: ['from-one', 'from-zero', 'gaps'],
  source: ['native', 'zoo-cfg', 'official', 'bitnami', 'confluent'],
  feature: ['none', 'read-only', 'ttl-local-sessions'],
  version: ['3.9', '3.10', '3.8', '3.6'],
  /** What startup does with a corrupt volume. */
  repair: ['hold', 'exit', 'auto'],
  /** The voter that the procedures operate on, by ID. */
  target: ['lowest', 'middle', 'highest'],
} as const;

export type Row = { readonly [Name in keyof typeof options]: (typeof options)[Name][number] };

/** A unit test checks that the page contains the quote. */
export interface Limit {
  readonly page: string;
  readonly quote: string;
  appliesTo(row: Row): boolean;
}

export const exclusions: readonly Limit[] = [
  {
    page: 'docs/scaling.md',
    quote: 'Dynamic membership is incompatible with groups, weights',
    appliesTo: ({ membership, shape }) => membership === 'dynamic' && shape === 'groups',
  },
  {
    page: 'docs/scaling.md',
    quote: '`ZK_CLIENT_PORT_ADDRESS` unless clients must use TLS',
    appliesTo: ({ membership, ports, tls }) =>
      membership === 'dynamic' && ports === 'bound' && tls !== 'only',
  },
  {
    page: 'docs/scaling.md',
    quote: 'and a user-supplied `zoo.cfg`',
    appliesTo: ({ membership, source }) => membership === 'dynamic' && source === 'zoo-cfg',
  },
  {
    page: 'docs/compatibility.md',
    quote: '`ZOOKEEPER_SERVERS` numbers the members from 1',
    appliesTo: ({ source, ids }) => source === 'confluent' && ids !== 'from-one',
  },
];

/** The limits that skip a step, or select another procedure for it. */
export const stepLimits = {
  singleAddressIgnored: {
    page: 'docs/compatibility.md',
    quote: 'The address in a list of one member is ignored',
    appliesTo: ({ shape, membership, source }) =>
      shape === 'one' && membership === 'dynamic' && source !== 'native',
  },
  noPeer: {
    page: 'docs/recovery.md',
    quote: 'A single server has no other copy',
    appliesTo: ({ shape }) => shape === 'one',
  },
  peersCannotBeQueried: {
    page: 'docs/compatibility.md',
    quote: "A running peer's ensemble ID and member list go unchecked",
    appliesTo: ({ source, tls, shape }) => source === 'zoo-cfg' && tls === 'only' && shape !== 'one',
  },
} as const satisfies Record<string, Limit>;

export function findExclusion(row: Row): Limit | undefined {
  return exclusions.find((limit) => limit.appliesTo(row));
}

export function formatLimit({ page, quote }: Limit): string {
  return `${page}: "${quote}"`;
}

export const optionEntries: readonly (readonly [string, readonly string[]])[] = Object.entries(options);

export function buildRow(choose: (values: readonly string[]) => string | undefined): Row {
  // The cast restores the names that Object.entries has widened.
  return Object.fromEntries(optionEntries.map(([name, values]) => [name, choose(values)])) as Row;
}

export const defaultRow: Row = buildRow(([first]) => first);

/** Returns the row as NAME=VALUE arguments. */
export function listAssignments(row: Row): readonly string[] {
  return Object.entries(row).map(([name, value]) => `${name}=${value}`);
}

/** Applies NAME=VALUE arguments. The last value of an option takes precedence. */
export function override(row: Row, assignments: readonly string[]): Row {
  const entries = assignments.map((assignment) => {
    const [name = '', value = ''] = assignment.split('=');
    const values = optionEntries.find(([candidate]) => candidate === name)?.[1];
    if (values?.includes(value)) return [name, value];
    throw new Error(`${assignment}: expected one of ${(values ?? Object.keys(options)).join(', ')}`);
  });
  return { ...row, ...Object.fromEntries(entries) };
}
