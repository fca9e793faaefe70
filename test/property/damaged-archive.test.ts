// Corrupts a small backup at every byte, and truncates it at many lengths, to check that no damage goes unnoticed.
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { OperationalError } from '../../src/base/problem.ts';
import { ByteStream } from '../../src/tools/backup/archive/byte-stream.ts';
import { type Manifest, renderManifest } from '../../src/tools/backup/archive/manifest.ts';
import { readBackup } from '../../src/tools/backup/archive/read.ts';
import { tarEntries } from '../../src/tools/backup/archive/tar.ts';
import { collect } from '../../src/tools/backup/create/collect.ts';
import { writeArchive } from '../../src/tools/backup/create/write.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const manifest: Manifest = {
  format: 1,
  time: '2026-01-01T00:00:00.000Z',
  toolkit: '0.1.0',
  zookeeper: '3.9.4',
  host: 'zk-0.zk',
  id: '1',
  members: [],
  snapshot: 'snapshot.200000006',
  last: { zxid: '0x200000009', time: null },
};

const backup = await buildBackup();
const intactContent = await summarize(backup);

async function buildBackup(): Promise<Buffer> {
  using directory = temporaryDirectory();
  const dirs = { dataDir: join(directory.path, 'data'), dataLogDir: join(directory.path, 'log') };
  writeData(dirs);
  using collected = await collect(dirs, { includeOlder: false });
  const chunks: Buffer[] = [];
  const read = (path: string) => (path === 'myid' ? '1\n' : undefined);
  await writeArchive(collected.files, read, manifest, async (chunk) => void chunks.push(Buffer.from(chunk)));
  return Buffer.concat(chunks);
}

/** Returns a summary of the archive's manifest and files, or the problem ID if it is rejected. */
async function summarize(bytes: Buffer): Promise<string> {
  const source = (async function* () {
    for (let offset = 0; offset < bytes.length; offset += 1000) yield bytes.subarray(offset, offset + 1000);
  })();
  try {
    const { manifest, data } = await readBackup({
      path: 'FILE',
      entries: tarEntries(new ByteStream(source)),
    });
    const files = [
      ...data.snapshots.map((file) => `${file.path} ${data.readSnapshot(file).isValid}`),
      ...data.logs.map((file) => `${file.path} ${data.readLog(file).validBytes}`),
    ];
    return [manifest ? renderManifest(manifest) : 'no manifest', ...files].join('\n');
  } catch (error) {
    if (error instanceof OperationalError) return error.problems[0]?.id ?? '';
    throw error;
  }
}

// These tests read thousands of archives.
describe('readBackup', { timeout: 300_000 }, () => {
  it('reads the files and the manifest', () => {
    expect(intactContent).toContain('version-2/snapshot.200000006');
    expect(intactContent).not.toContain('snapshot.200000001');
    expect(intactContent.startsWith(renderManifest(manifest))).toBe(true);
  });

  it('rejects a flipped bit at any offset, unless the content is unaffected', async () => {
    let rejected = 0;
    for (let offset = 0; offset < backup.length; offset += 1) {
      const corrupt = Buffer.from(backup);
      corrupt[offset] = (corrupt[offset] ?? 0) ^ (1 << (offset % 8));
      const content = await summarize(corrupt);
      if (content === 'backup-damaged') rejected += 1;
      else expect(content, `byte ${offset}`).toBe(intactContent);
    }
    // The remaining offsets are in the padding and the end-of-archive blocks.
    expect(rejected / backup.length).toBeGreaterThan(0.6);
  });

  it('rejects an archive that is truncated before its end-of-archive blocks', async () => {
    for (let length = 0; length < backup.length - 1024; length += 7)
      expect(await summarize(backup.subarray(0, length)), `${length} bytes`).toBe('backup-damaged');
  });
});
