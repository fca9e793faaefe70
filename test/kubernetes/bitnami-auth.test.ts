// Tests that the client authentication of Bitnami's chart carries over, and that no takeover loses its passwords.
import { describe, expect, it } from 'vitest';
import {
  containerEnvironment,
  findManifest,
  helmTemplateWith,
  listErrors,
  type Manifest,
  parseManifests,
} from '../support/kubernetes/manifests.ts';

const ownName = 'myzk-zookeeper-client-auth';
const base64 = (text: string) => Buffer.from(text).toString('base64');
const data = { 'client-password': base64('hunter2'), 'server-password': base64('hunter1,hunter2') };
const ofRelease = { 'meta.helm.sh/release-name': 'myzk' };
const liveSecret = (name = ownName, annotations: object = ofRelease) => ({
  metadata: { name, annotations },
  data,
});
const claims = { items: [{ metadata: { name: 'data-myzk-zookeeper-0' } }] };

const users = { enabled: true, clientUser: 'app', serverUsers: 'admin,app' };
const withAuth = (client: object = {}, others: object = {}) => ({
  auth: { client: { ...users, ...client }, ...others },
});

/** @param lookups the objects in the cluster; none if Helm has no cluster access */
async function render(values: object, lookups: Readonly<Record<string, Manifest>> = {}) {
  const { stdout, stderr } = await helmTemplateWith({ migrateFrom: 'bitnami', ...values }, { lookups });
  expect(stdout + stderr).not.toMatch(/hunter|271828/);
  const manifests = parseManifests(stdout);
  const secrets = manifests.filter(({ kind }) => kind === 'Secret');
  return { manifests, secrets, stderr, errors: listErrors(stderr) };
}

const takeOver = (values: object, Secret: Manifest = liveSecret()) =>
  render(values, { Secret, PersistentVolumeClaim: claims });

function mountedSecret(manifests: readonly Manifest[]): Manifest {
  const { volumes } = findManifest(manifests, 'StatefulSet').spec.template.spec;
  return volumes.find(({ name }: Manifest) => name === 'client-passwords').secret;
}

describe('a takeover', () => {
  it('passes the users and their Secret to the servers, and requires no authentication', async () => {
    const { manifests } = await takeOver(withAuth());
    const environment = containerEnvironment(findManifest(manifests, 'StatefulSet'));
    expect(environment).toMatchObject({
      ZOO_ENABLE_AUTH: 'yes',
      ZOO_SERVER_USERS: 'admin,app',
      ZOO_SERVER_PASSWORDS_FILE: '/etc/zookeeper/client-passwords/server-password',
    });
    expect(environment).not.toHaveProperty('ZK_REQUIRE_AUTH');
    expect(mountedSecret(manifests)).toMatchObject({ secretName: ownName, defaultMode: 0o440 });
    // The root ACL would reject the write.
    expect(JSON.stringify(findManifest(manifests, 'Pod', '-test'))).not.toContain('--write');
  });

  it('keeps the passwords readable in a pod without fsGroup', async () => {
    const { manifests } = await takeOver({ ...withAuth(), podSecurityContext: { enabled: false } });
    expect(mountedSecret(manifests).defaultMode).toBe(0o444);
  });

  it.each<[string, object, string, string?]>([
    ['with generated passwords', withAuth(), ownName],
    ['with the same passwords in the values', withAuth({ serverPasswords: 'hunter1,hunter2' }), ownName],
    [
      'if existingSecret names it',
      withAuth({ existingSecret: '{{ .Release.Name }}-zookeeper-client-auth' }),
      ownName,
    ],
    ['if existingSecret names a copy', withAuth({ existingSecret: 'copy' }), ownName, 'copy'],
    ['of versions 8 and 9', { auth: users }, 'myzk-zookeeper-auth'],
    ['of version 7', { auth: users, allowAnonymousLogin: false }, 'myzk-zookeeper'],
  ])("keeps the release's Secret %s", async (_title, values, name, mounted = name) => {
    const { manifests, secrets, errors } = await takeOver(values, liveSecret(name));
    expect(errors).toEqual([]);
    expect(secrets).toMatchObject([
      { metadata: { name, annotations: { 'helm.sh/resource-policy': 'keep' } }, data },
    ]);
    expect(mountedSecret(manifests).secretName).toBe(mounted);
  });

  it.each<[string, object, object]>([
    ['belongs to no release', {}, {}],
    [
      'extraDeploy renders',
      { extraDeploy: [{ kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'x' } }] },
      ofRelease,
    ],
  ])('only mounts a Secret of that name that %s', async (_title, values, annotations) => {
    const { manifests, secrets } = await takeOver(
      { ...withAuth({ existingSecret: ownName }), ...values },
      liveSecret(ownName, annotations),
    );
    expect([secrets, mountedSecret(manifests).secretName]).toEqual([[], ownName]);
  });

  it('is rejected if the values omit the authentication that the servers have', async () => {
    const container = { name: 'zookeeper', env: [{ name: 'ZOO_ENABLE_AUTH', value: 'yes' }] };
    const StatefulSet = {
      spec: {
        ...findManifest((await render({})).manifests, 'StatefulSet').spec,
        template: { spec: { containers: [container] } },
      },
    };
    const lookups = { StatefulSet, Secret: liveSecret() };
    expect((await render({}, lookups)).errors).toEqual([expect.stringContaining('configure no users')]);
    expect(await render({ auth: { users: { secretName: 'users' } } }, lookups)).toMatchObject({
      errors: [],
      secrets: [{ data }],
    });
  });

  it('applies a changed password only after the migration', async () => {
    const values = withAuth({ serverPasswords: 'hunter3,hunter4' });
    expect((await takeOver(values)).errors).toEqual([
      expect.stringContaining('differs from server-password'),
    ]);
    const adopted = liveSecret(ownName, { ...ofRelease, 'zk-bootstrap/adopted': 'true' });
    expect((await takeOver(values, adopted)).secrets).toMatchObject([
      { data: { ...data, 'server-password': base64('hunter3,hunter4') } },
    ]);
  });
});

describe('without cluster access', () => {
  it.each([{}, { existingSecret: ownName }])(
    'prints the command that copies the Secret for %j',
    async (client) => {
      const { errors, stderr } = await render(withAuth(client));
      expect(errors).toEqual([expect.stringContaining(`the passwords are in the Secret ${ownName}`)]);
      expect(stderr).toMatch(new RegExp(`^ +kubectl -n default get secret ${ownName} .* create -f -$`, 'm'));
    },
  );

  it('mounts another Secret', async () => {
    const { manifests, secrets } = await render(withAuth({ existingSecret: 'copy' }));
    expect([secrets, mountedSecret(manifests).secretName]).toEqual([[], 'copy']);
  });

  it('renders the Secret from the values', async () => {
    const { secrets } = await render(
      withAuth({ serverPasswords: 'hunter1,hunter2', clientPassword: 'hunter2' }),
    );
    expect(secrets).toMatchObject([{ metadata: { name: ownName }, data }]);
  });
});

describe('servers without data', () => {
  const client = { serverPasswords: 'hunter1,hunter2' };
  const noClaims = { PersistentVolumeClaim: { items: [] } };

  it.each<[string, object, Record<string, Manifest>]>([
    ['in a new installation', withAuth(client), noClaims],
    ['if any digest is accepted', withAuth(client, { require: ['sasl', 'digest'] }), noClaims],
    ['if a single server has no PVC', { ...withAuth(client), persistence: { enabled: false } }, {}],
  ])('are rejected %s', async (_title, values, lookups) => {
    expect((await render(values, lookups)).errors).toEqual([expect.stringContaining('without the root ACL')]);
  });

  it.each<[string, object]>([
    ['clients must authenticate', withAuth(client, { require: ['sasl'] })],
    ['they restore a backup', { ...withAuth(client), restore: { from: 's3://backups/zookeeper/' } }],
  ])('are accepted if %s', async (_title, values) => {
    expect(await render(values, noClaims)).toMatchObject({ errors: [], secrets: [{}] });
  });
});

it.each<[string, object, string]>([
  ['no users', withAuth({ serverUsers: '' }), 'serverUsers is empty'],
  ['too few passwords', withAuth({ serverPasswords: 'hunter1' }), '(2), got 1'],
  ['a backslash in a password', withAuth({ serverPasswords: 'hunter1,hunter\\2' }), 'a backslash'],
  [
    'a password that is a number',
    withAuth({ existingSecret: 'copy', clientPassword: 271828 }),
    'got an integer',
  ],
  ['a second list of users', withAuth({}, { users: { secretName: 'users' } }), 'both configure the users'],
  [
    'quorum authentication',
    withAuth({ existingSecret: 'copy' }, { quorum: { enabled: true } }),
    'auth.quorum.enabled',
  ],
])('rejects %s', async (_title, values, message) => {
  expect((await render(values)).errors).toEqual([expect.stringContaining(message)]);
});
