// Mutation testing: npm run mutate -- --mutate FILES
export default {
  testRunner: 'vitest',
  // Some tests change the umask, which worker threads cannot do.
  vitest: { configFile: 'test/mutation.config.ts', pool: 'forks' },
  // Stryker would parse tsconfig.json with an API that TypeScript 7 does not have.
  tsconfigFile: 'none',
  tempDirName: '.cache/stryker',
  ignorePatterns: ['.cache'],
  reporters: ['clear-text'],
  clearTextReporter: { reportTests: false, logTests: false },
};
