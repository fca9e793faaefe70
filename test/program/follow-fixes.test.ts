// Carries out the fixes that affect data, as printed, on volumes that real servers wrote.

import { describe, expect, it } from 'vitest';
import { fixCases } from '../support/fixes/cases.ts';
import { Deployment } from '../support/fixes/deployment.ts';
import { alternative, findFix } from '../support/fixes/printed-fix.ts';
import { writtenPaths } from '../support/last-release/volumes.ts';
import { printedIds } from '../support/process/run.ts';

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0)('a printed fix', () => {
  for (const { id, title, arrange, command, follow, givesUp = [] } of fixCases)
    it(`for ${id} keeps the data ${title}`, async () => {
      using server = new Deployment();
      await arrange(server);
      const fix = findFix((await server.run(command ?? server.startCommand)).stderr, id);
      await (follow ? follow(fix, server) : server.follow(alternative(fix)));

      server.discardAnonymousVolumes();
      const { status, stdout, stderr } = await server.start();
      expect(status, `${fix}\n${stderr}`).toBe(0);
      expect(printedIds(stderr)).not.toContain(id);
      expect(writtenPaths.filter((path) => !stdout.includes(`"${path}"`))).toEqual(givesUp);
    });
});
