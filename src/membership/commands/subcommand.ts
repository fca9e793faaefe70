// What a subcommand of zk-member consists of.
import type { Program, ProgramOption } from '../../settings/program.ts';
import type { OwnServer } from '../own-server.ts';

export interface Subcommand extends Pick<Program, 'examples'> {
  /** A sentence for the overview. */
  readonly about: string;
  /** More for its own help. */
  readonly details: string;
  readonly options: Readonly<Record<string, ProgramOption>>;
  /** @returns the status to end with */
  run(own: OwnServer, options: ReadonlyMap<string, string>): Promise<number>;
}
