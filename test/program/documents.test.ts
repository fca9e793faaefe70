// Runs the zk-gen-config examples from the documentation and compares their output with the documented output.
import { writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { writeData } from '../support/data-files/data-directories.ts';
import { examplesRunBy, extractCommands } from '../support/documents/examples.ts';
import { launcherPath, temporaryDirectory } from '../support/process/run.ts';

const blocks = examplesRunBy('test/program/documents.test.ts');

/** The README's reader may already run ZooKeeper. A package keeps its data in the parent of the default data directory. */
function installOtherServer(path: string) {
  writeData({ dataDir: path, dataLogDir: path });
  writeFileSync(`${path}/zoo.cfg`, `dataDir=${path}\nclientPort=2181\n`);
  return { ZK_CONF_DIR: path, ZK_VERSION: '3.4.14' };
}

it.each(blocks)('runs the example in $page under "$heading"', async (block) => {
  using volume = temporaryDirectory();
  const { exitCode, all } = await execa('bash', ['-c', extractCommands(block)], {
    env: {
      // The README's reader has only a clone. The manual assumes that the commands are installed.
      PATH: block.page === 'README.md' ? process.env.PATH : `${launcherPath('')}:${process.env.PATH}`,
      ZK_DATA_DIR: `${volume.path}/data`,
      ZK_DATA_LOG_DIR: `${volume.path}/log`,
      ...(block.page === 'README.md' && installOtherServer(volume.path)),
    },
    extendEnv: false,
    reject: false,
    // Without this, stdin is a socket, which makes bash read ~/.bashrc.
    stdin: 'ignore',
    all: true,
  });
  if (block.language === 'console') {
    expect(`${all.replaceAll(volume.path, '/var/lib/zookeeper')}\n`).toBe(block.code.replace(/^\$ .*\n/, ''));
    expect(exitCode).toBe(block.code.includes('error[') ? 78 : 0);
  } else expect(exitCode, all).toBe(0);
});
