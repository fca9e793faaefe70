// The table of all problems, by id. An id is never used again for another problem.
import { backup } from './backup.ts';
import { bootstrap } from './bootstrap.ts';
import { commandLine } from './command-line.ts';
import { config } from './config.ts';
import { dialects } from './dialects.ts';
import { ensemble } from './ensemble.ts';
import { extraConfig } from './extra-config.ts';
import { generate } from './generate.ts';
import { heap } from './heap.ts';
import { local } from './local.ts';
import { membership } from './membership.ts';
import type { ProblemPage } from './page.ts';
import { probe } from './probe.ts';
import { repair } from './repair.ts';
import { settings } from './settings.ts';
import { startup } from './startup.ts';
import { system } from './system.ts';
import { tls } from './tls.ts';
import { volume } from './volume.ts';

/** The pages by area, in the order of docs/problems.md. */
export const problemAreas = {
  Volumes: volume,
  'Corrupt and full volumes': repair,
  'Server identity': ensemble,
  'Bootstrap and peer checks': bootstrap,
  'Dynamic membership': membership,
  Settings: settings,
  'Conflicting settings': config,
  Heap: heap,
  'Extra zoo.cfg entries': extraConfig,
  'Other images and user-supplied zoo.cfg': dialects,
  'TLS and authentication': tls,
  'Files, users and commands': system,
  'Installation and volume preparation': generate,
  'Java and JVM flags': startup,
  'Command lines': commandLine,
  'Probe failures': probe,
  'Backup and restore': backup,
  'zk-local': local,
} as const;

type Areas = typeof problemAreas;

export type ProblemId = { [Area in keyof Areas]: keyof Areas[Area] }[keyof Areas];

export const problemPages = Object.assign({}, ...Object.values(problemAreas)) as Readonly<
  Record<ProblemId, ProblemPage>
>;
