// Tests the translation of Bitnami's client authentication variables.
import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../../../src/server/validate.ts';
import {
  buildCustomConfigServer,
  buildImageServer,
  translateEnvironment,
} from '../../../support/fixtures/dialects.ts';
import { errorIds } from '../../../support/fixtures/settings.ts';

const auth = {
  ZOO_ENABLE_AUTH: 'yes',
  ZOO_SERVER_USERS: 'admin,app',
  ZOO_SERVER_PASSWORDS: 'hunter1,hunter2',
};
const logins = [
  { name: 'admin', password: 'hunter1' },
  { name: 'app', password: 'hunter2' },
];

function translate(...args: Parameters<typeof translateEnvironment>) {
  const { translation, settings } = translateEnvironment(...args);
  const problems = [...translation.problems, ...settings.problems];
  return { ...settings.values, problems, rootAclVariable: translation.rootAclVariable };
}

describe('the users', () => {
  it.each([
    ['with no other variable', {}],
    ["with the variables of Bitnami's chart", { ALLOW_ANONYMOUS_LOGIN: 'no', ZOO_CLIENT_USER: 'app' }],
    ['with the switch of recent images', { ALLOW_EMPTY_PASSWORD: 'no' }],
    ['if detection is off', { ZK_REPLICAS: '1' }],
    ['if another image is selected', { ZK_DIALECT: 'official' }],
    [
      'from lists with any separators',
      { ZOO_SERVER_USERS: 'admin; app,', ZOO_SERVER_PASSWORDS: 'hunter1\thunter2' },
    ],
    [
      'with the last password of a repeated name',
      { ZOO_SERVER_USERS: 'admin,app,admin', ZOO_SERVER_PASSWORDS: 'x,hunter2,hunter1' },
    ],
  ])('are translated %s', (_title, environment) => {
    const { saslUsers, requireAuth, rootAclVariable, problems } = translate({ ...auth, ...environment });
    expect(errorIds(problems)).toEqual([]);
    expect({ saslUsers, requireAuth, rootAclVariable }).toEqual({
      saslUsers: logins,
      requireAuth: undefined,
      rootAclVariable: 'ZOO_ENABLE_AUTH',
    });
    expect(problems.map(({ subject }) => subject).join()).not.toMatch(/ZOO_ENABLE_AUTH|ZOO_SERVER_/);
  });

  it('are read from files, which override the variables', () => {
    const files = {
      ZOO_ENABLE_AUTH_FILE: { path: '/run/a', text: 'TRUE\n' },
      ZOO_SERVER_USERS_FILE: { path: '/run/u', text: 'kafka\n' },
      ZOO_SERVER_PASSWORDS_FILE: { path: '/run/p', text: 'a:b$c\n' },
    };
    const paths = Object.fromEntries(Object.entries(files).map(([name, { path }]) => [name, path]));
    expect(translate({ ...auth, ZOO_ENABLE_AUTH: 'no', ...paths }, { files })).toMatchObject({
      saslUsers: [{ name: 'kafka', password: 'a:b$c' }],
      rootAclVariable: 'ZOO_ENABLE_AUTH_FILE',
    });
  });

  it('are reported as ignored while authentication is off', () => {
    const { saslUsers, rootAclVariable, problems } = translate({ ...auth, ZOO_ENABLE_AUTH: 'no' });
    expect([saslUsers, rootAclVariable]).toEqual([undefined, undefined]);
    expect(problems).toContainEqual(expect.objectContaining({ subject: Object.keys(auth).join(', ') }));
  });

  it('yield to ZK_SASL_USERS, which still does not protect a new ensemble', () => {
    const { saslUsers, rootAclVariable, problems } = translate({ ...auth, ZK_SASL_USERS: 'own:secret' });
    expect([saslUsers, rootAclVariable]).toEqual([[{ name: 'own', password: 'secret' }], 'ZOO_ENABLE_AUTH']);
    expect(problems).toContainEqual(
      expect.objectContaining({ subject: 'ZOO_SERVER_USERS, ZOO_SERVER_PASSWORDS' }),
    );
  });

  it('appear only in a private JAAS file', () => {
    const { plan, problems } = buildPlan(buildImageServer(auth));
    expect(plan?.files.filter(({ text }) => text.includes('hunter'))).toMatchObject([
      {
        path: '/opt/bitnami/zookeeper/conf/jaas.conf',
        mode: 0o600,
        redactedText: expect.not.stringContaining('hunter'),
      },
    ]);
    expect(JSON.stringify(problems)).not.toContain('hunter');
  });
});

it.each([
  ['no users', { ZOO_SERVER_USERS: '' }, 'security-not-supported'],
  ['no passwords', { ZOO_SERVER_PASSWORDS: '' }, 'security-not-supported'],
  ['only separators', { ZOO_SERVER_USERS: ',', ZOO_SERVER_PASSWORDS: ',' }, 'invalid-value'],
  ['too few passwords', { ZOO_SERVER_PASSWORDS: 'hunter1' }, 'invalid-value'],
  ['too many passwords', { ZOO_SERVER_PASSWORDS: 'hunter1,hunter 2' }, 'invalid-value'],
  ['a second line', { ZOO_SERVER_PASSWORDS: 'hunter1,hunter2\nroot:hunter3' }, 'invalid-value'],
  ['a backslash in a password', { ZOO_SERVER_PASSWORDS: 'hunter1,hunter\\t2' }, 'invalid-value'],
  ['a colon in a name', { ZOO_SERVER_USERS: 'admin,app:hunter2' }, 'invalid-value'],
  ['quorum authentication', { ZOO_ENABLE_QUORUM_AUTH: 'yes' }, 'security-not-supported'],
])('rejects %s without printing a password', (_title, environment, id) => {
  const { problems } = translate({ ...auth, ...environment });
  expect(errorIds(problems)).toEqual([id]);
  expect(JSON.stringify(problems)).not.toContain('hunter');
});

it('names a password file that cannot be read', () => {
  const files = { ZOO_SERVER_PASSWORDS_FILE: { path: '/run/p', code: 'EACCES' } };
  const environment = { ...auth, ZOO_SERVER_PASSWORDS: '', ZOO_SERVER_PASSWORDS_FILE: '/run/p' };
  expect(errorIds(translate(environment, { files }).problems)).toEqual(['file-unreadable']);
});

it('rejects client authentication with a user-supplied zoo.cfg', () => {
  const { problems } = buildPlan(buildCustomConfigServer(auth, 'dataDir=/data\nclientPort=2181\n'));
  expect(errorIds(problems)).toEqual(['security-not-supported']);
});
