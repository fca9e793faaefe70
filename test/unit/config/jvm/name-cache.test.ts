import { describe, expect, it } from 'vitest';
import { chooseDnsCache } from '../../../../src/config/jvm/default-flags.ts';
import type { JvmFlag } from '../../../../src/config/jvm/flags.ts';
import { buildSettings } from '../../../support/fixtures/settings.ts';

const buildCache = (environment: Readonly<Record<string, string>>, flags: readonly string[] = []) =>
  chooseDnsCache(
    buildSettings({ ZK_CONF_DIR: '/conf', ...environment }),
    flags.map((flag): JvmFlag => ({ flag, from: 'JVMFLAGS' })),
    {},
  );
const addressTtlFlag = '-Dsun.net.inetaddr.ttl=5';

describe('chooseDnsCache', () => {
  it('caches addresses for 5 seconds and failed lookups for 2', () => {
    const { flags, file, problems } = buildCache({});
    expect(flags).toEqual([addressTtlFlag, '-Djava.security.properties=/conf/java.security']);
    expect(file?.path).toBe('/conf/java.security');
    expect(file?.text).toMatch(/^networkaddress\.cache\.negative\.ttl=2$/m);
    expect(problems).toEqual([]);
  });

  it('follows ZK_NEGATIVE_NAME_TTL', () => {
    expect(buildCache({ ZK_NEGATIVE_NAME_TTL: '3' }).file?.text).toMatch(/negative\.ttl=3$/m);
  });

  it('keeps the JDK default if the setting is off', () => {
    expect(buildCache({ ZK_NEGATIVE_NAME_TTL: 'off' })).toEqual({
      flags: [addressTtlFlag],
      file: undefined,
      problems: [],
    });
  });

  it('does not override a custom address TTL flag', () => {
    expect(buildCache({}, ['-Dsun.net.inetaddr.ttl=60']).flags).toEqual([
      '-Djava.security.properties=/conf/java.security',
    ]);
  });

  it.each(['-Djava.security.properties=/own', '-Djava.security.properties==/own'])(
    'does not override %s, and notes that failed lookups are cached',
    (flag) => {
      expect(buildCache({}, [flag])).toMatchObject({
        flags: [addressTtlFlag],
        file: undefined,
        problems: [{ id: 'name-cache-not-set', subject: 'JVMFLAGS' }],
      });
    },
  );

  it('omits the note if the setting is off', () => {
    expect(buildCache({ ZK_NEGATIVE_NAME_TTL: 'off' }, ['-Djava.security.properties=/own']).problems).toEqual(
      [],
    );
  });
});
