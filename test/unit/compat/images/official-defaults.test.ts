// Tests how the operator's ZOO_AUTOPURGE_PURGEINTERVAL is distinguished from the value that an image has set.
import { expect, it } from 'vitest';
import { strictModeError } from '../../../../src/server/report.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer, translateEnvironment } from '../../../support/fixtures/dialects.ts';
import { buildSettings } from '../../../support/fixtures/settings.ts';

const officialImage = {
  ZOO_CONF_DIR: '/conf',
  ZOO_DATA_DIR: '/data',
  ZOO_DATA_LOG_DIR: '/datalog',
  ZOO_LOG_DIR: '/logs',
  ZOO_STANDALONE_ENABLED: 'true',
  ZOO_AUTOPURGE_PURGEINTERVAL: '0',
};
const inherited = { ...officialImage, ZOO_AUTOPURGE_PURGEINTERVAL: '00', IMAGE_MARKS_PURGE_DEFAULT: 'true' };
const setByUser = { ...inherited, ZOO_AUTOPURGE_PURGEINTERVAL: '0' };

it.each<[string, Readonly<Record<string, string>>, object]>([
  ['purges with the marked default', inherited, { purgeInterval: 1 }],
  ["purges with the official image's unmarked default", officialImage, { purgeInterval: 1 }],
  ["honors the operator's 0", setByUser, { purgeInterval: 0, dialect: 'official' }],
  ['honors 0 without a dialect', { ...setByUser, ZK_DATA_DIR: '/data' }, { purgeInterval: 0 }],
  [
    "honors 0 without leaving Bitnami's directory",
    { ...setByUser, ZOO_SERVER_ID: '2' },
    { purgeInterval: 0, dataDir: '/bitnami/zookeeper/data' },
  ],
  ['prefers ZK_PURGE_INTERVAL', { ...setByUser, ZK_PURGE_INTERVAL: '2' }, { purgeInterval: 2 }],
  [
    'prefers an extra line',
    { ...setByUser, ZOO_CFG_EXTRA: 'autopurge.purgeInterval=3' },
    { purgeInterval: 3 },
  ],
  ['ignores 0 with ZK_REPLICAS', { ...setByUser, ZK_REPLICAS: '1' }, { purgeInterval: 1 }],
  ['ignores 0 with ZK_DIALECT=none', { ...setByUser, ZK_DIALECT: 'none' }, { purgeInterval: 1 }],
])('%s', (_, environment, values) => {
  expect(translateEnvironment(environment).settings.values).toMatchObject(values);
});

it("warns about the operator's 0, without failing ZK_STRICT", () => {
  const warnings = buildPlan(buildImageServer(setByUser)).problems.filter(
    ({ id }) => id === 'purging-disabled',
  );
  expect(warnings).toMatchObject([{ subject: 'ZOO_AUTOPURGE_PURGEINTERVAL' }]);
  expect(strictModeError(buildSettings({ ZK_STRICT: 'true' }), warnings)).toBeUndefined();
});
