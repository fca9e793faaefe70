// Lists the modules that decide which data is served, set aside or deleted, with the quick tests that protect them.

export interface SafetyModule {
  /** Glob patterns of the files to mutate. A pattern that starts with `!` excludes files. */
  readonly sources: readonly string[];
  /** Glob patterns of the test files. */
  readonly tests: readonly string[];
}

export const safetyModules: Readonly<Record<string, SafetyModule>> = {
  decision: {
    // blocker.ts only chooses the text of a message.
    sources: ['src/startup/decision/*.ts', '!src/startup/decision/blocker.ts'],
    tests: ['test/unit/startup/decision/*.test.ts'],
  },

  repair: {
    sources: ['src/startup/choose-repair.ts', 'src/volume/problems.ts'],
    tests: ['test/unit/startup/choose-repair.test.ts', 'test/unit/volume/problems.test.ts'],
  },

  damage: {
    sources: ['src/volume/checks/damage/*.ts'],
    tests: ['test/unit/volume/checks/damage/*.test.ts'],
  },

  'recorded-logs': {
    sources: ['src/volume/records/recorded-logs.ts'],
    tests: ['test/unit/volume/records/recorded-logs.test.ts'],
  },

  'next-state': {
    sources: ['src/volume/changes/next-state.ts'],
    tests: ['test/unit/volume/changes/next-state.test.ts'],
  },

  expiry: {
    sources: ['src/volume/records/expiry.ts'],
    tests: ['test/unit/volume/records/expiry.test.ts'],
  },

  gaps: {
    sources: ['src/zookeeper/data/{files,hole,state,zxid}.ts'],
    tests: [
      'test/unit/zookeeper/data/{files,state,zxid}.test.ts',
      'test/unit/volume/checks/damage/zxid-gaps.test.ts',
    ],
  },

  logs: {
    sources: ['src/zookeeper/data/log.ts'],
    tests: ['test/unit/zookeeper/data/{log,large-records}.test.ts'],
  },

  snapshots: {
    sources: ['src/zookeeper/data/snapshot.ts'],
    tests: ['test/unit/zookeeper/data/{snapshot,large-records}.test.ts'],
  },

  backups: {
    sources: ['src/tools/backup/create/retention.ts', 'src/tools/backup/store/{entry,lineage,select}.ts'],
    tests: ['test/unit/tools/backup/{retention,select}.test.ts'],
  },

  undelete: {
    sources: ['src/tools/backup/undelete/{plan,provenance}.ts'],
    tests: ['test/unit/tools/backup/undelete/{plan,provenance}.test.ts'],
  },

  replicas: {
    sources: ['src/health/ensemble/{compare-replicas,replicas}.ts'],
    tests: ['test/unit/health/ensemble/*replicas.test.ts'],
  },
};
