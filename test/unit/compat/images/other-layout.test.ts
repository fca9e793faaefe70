import { describe, expect, it } from 'vitest';
import { defaultLayout, type Storage } from '../../../../src/compat/images/layout.ts';
import { findOtherLayout } from '../../../../src/compat/images/other-layout.ts';
import { buildStorage } from '../../../support/fixtures/dialects.ts';

type Paths = Parameters<typeof buildStorage>[0];

const bitnami = '/bitnami/zookeeper/data';
const { dataDir, dataLogDir } = defaultLayout;

function decide(storage: Storage, restoreFrom?: string): string {
  const other = findOtherLayout({ ...defaultLayout, restoreFrom }, storage);
  return other ? `${other.isAdopted ? 'adopts' : 'suggests'} ${other.layout.dataDir}` : 'keeps the default';
}

describe('findOtherLayout', () => {
  it.each<readonly [string, string, Paths & { readonly restoreFrom?: string }]>([
    ['adopts /data', 'it is the only volume', { explicit: ['/data'], anonymous: ['/var/lib/zookeeper'] }],
    [`adopts ${bitnami}`, 'a parent is mounted', { explicit: ['/bitnami'] }],
    [
      'adopts /data',
      'it already uses that volume',
      { explicit: ['/data', bitnami], managed: ['/data'], otherFiles: ['/data'] },
    ],
    [
      'adopts /data',
      'a backup is on the volume that it uses',
      { explicit: ['/data'], managed: ['/data'], restoreFrom: '/data/b.tar' },
    ],
    [
      'adopts /data',
      'the other volume is the restore source',
      { explicit: ['/data', '/bitnami'], restoreFrom: '/bitnami/b.tar' },
    ],
    [`suggests ${bitnami}`, 'two volumes are empty', { explicit: ['/data', bitnami] }],
    ['suggests /data', "it has another image's data", { explicit: ['/data', bitnami], data: ['/data'] }],
    ['suggests /data', "another image's logs are in /datalog", { explicit: ['/data'], data: ['/datalog'] }],
    [
      'keeps the default',
      'it has used two volumes',
      { explicit: ['/data', bitnami], managed: ['/data', bitnami] },
    ],
    ['keeps the default', 'that is mounted', { explicit: ['/data', '/var/lib/zookeeper'] }],
    ['keeps the default', 'that has snapshots', { explicit: ['/data'], data: [dataDir] }],
    ['keeps the default', 'that has logs', { explicit: ['/data'], data: [dataLogDir] }],
    ['keeps the default', 'the volume is anonymous', { anonymous: ['/data'] }],
    ['keeps the default', 'the volume has unrelated files', { explicit: ['/data'], otherFiles: ['/data'] }],
    ['keeps the default', 'the volume is for backups', { explicit: ['/data'], restoreFrom: '/data/backups' }],
    [
      'keeps the default',
      'the log volume is for backups',
      { explicit: ['/data', '/datalog'], restoreFrom: '/datalog/b.tar' },
    ],
    [
      'keeps the default',
      'it restores from an old volume',
      { explicit: ['/data'], managed: ['/data'], restoreFrom: '/data/' },
    ],
  ])('%s if %s', (expected, _condition, { restoreFrom, ...paths }) => {
    expect(decide(buildStorage(paths), restoreFrom)).toBe(expected);
  });

  it('keeps a default directory that has lost its data, so that startup reports the loss', () => {
    const storage = buildStorage({ explicit: ['/data'], managed: [dataDir] });
    expect(decide((path) => ({ ...storage(path), hasData: false }))).toBe('keeps the default');
  });

  it('ignores a tmpfs', () => {
    const storage = buildStorage({ explicit: ['/data'] });
    const tmpfs: Storage = (path) => ({
      ...storage(path),
      mount: { ...storage(path).mount, scratch: 'tmpfs' },
    });
    expect(decide(tmpfs)).toBe('keeps the default');
  });
});
