// Writes the members for the next start on the volume of a server that does not serve, where an operator decides them.
import { chownSync, rmSync, statSync } from 'node:fs';
import { readText, writeFile } from '../../system/files.ts';
import { fileOfVersion, renderServers, type Servers } from '../configuration.ts';
import { confFolder, proposalCopyPath, proposalPath, zooCfgPath } from './conf-folder.ts';

/**
 * The server takes over no other members up to this version. A change that is not settled is given up.
 * @param version not below that of any change which the volume has, also in its transaction log
 */
export function writeMembers(version: bigint, servers: Servers, dataDir: string): void {
  const path = `${confFolder(dataDir)}/${fileOfVersion(version)}`;
  writeFile(path, renderServers(servers));
  const zooCfg = zooCfgPath(dataDir);
  const text = readText(zooCfg).replace(/^dynamicConfigFile=.*$/m, () => `dynamicConfigFile=${path}`);
  // It has a secret and belongs to the user of the server, who need not be that of this program.
  const { uid, gid } = statSync(zooCfg);
  writeFile(zooCfg, text);
  chownSync(zooCfg, uid, gid);
  for (const pending of [proposalPath(dataDir), proposalCopyPath(dataDir)]) rmSync(pending, { force: true });
}
