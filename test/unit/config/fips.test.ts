// Tests FIPS mode with a user-supplied JAAS file or quorum stores: it is turned off, or its effect is reported.
import { expect, it } from 'vitest';
import { strictModeError } from '../../../src/server/report.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

const digest = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const kerberos = 'com.sun.security.auth.module.Krb5LoginModule';

it.each([
  { outcome: 'turns FIPS mode off', className: digest, version: '3.9.7', zooCfg: '' },
  { outcome: 'does nothing', className: kerberos, version: '3.9.7', zooCfg: '' },
  { outcome: 'does nothing', className: digest, version: '3.9.3', zooCfg: '' },
  { outcome: 'does nothing', className: digest, version: '3.8.6', zooCfg: '' },
  { outcome: 'warns', className: digest, version: '3.9.7', zooCfg: 'fips-mode=true' },
  { outcome: 'warns', className: digest, version: '3.9.7', zooCfg: 'ssl.trustStore.location=/ca.jks' },
])('$outcome for $className on $version with $zooCfg', ({ outcome, className, version, zooCfg }) => {
  const loginModules = [{ path: '/jaas.conf', section: 'Server', className, isRequired: true }];
  const environment = { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: zooCfg };
  const { plan, problems } = buildPlan(
    buildServer(environment, buildHost('zk-0'), { version, loginModules }),
  );
  expect(plan?.files[0]?.text.includes('fips-mode=false')).toBe(outcome === 'turns FIPS mode off');
  expect(problems.some(({ id }) => id === 'jaas-passwords-in-fips-mode')).toBe(outcome === 'warns');
});

it.each([
  ['3.9.5', '', undefined],
  ['3.9.6', '', 'clientHostnameVerification'],
  ['3.10.0', 'ssl.quorum.hostnameVerification=true', 'clientHostnameVerification'],
  ['3.9.7', 'fips-mode=false', undefined],
  ['3.9.7', 'ssl.quorum.hostnameVerification=false', undefined],
  ['3.9.7', 'ssl.quorum.clientHostnameVerification=true', undefined],
  ['3.8.6', 'fips-mode=true', undefined],
  ['3.8.7', '', undefined],
  ['3.8.7', 'fips-mode=true', 'hostnameVerification'],
])('advises on custom quorum stores on %s with "%s", and passes ZK_STRICT', (version, line, key) => {
  const environment = { ZK_REPLICAS: '3', ZK_STRICT: 'true', ZK_EXTRA_CONFIG: `sslQuorum=true\n${line}` };
  const server = buildServer(environment, buildHost('zk-0'), { version });
  const warnings = buildPlan(server).problems.filter(({ id }) => id === 'fips-mode-checks-addresses');
  expect(warnings.map(({ fix }) => /ssl\.quorum\.(\w+)=false/.exec(fix)?.[1])).toEqual(key ? [key] : []);
  expect(strictModeError(server.settings, warnings)).toBeUndefined();
});
