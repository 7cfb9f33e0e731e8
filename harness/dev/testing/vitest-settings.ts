/** Settings that `vitest.config.ts` shares with mutation testing. */

/** The globs of all tests that are not unit tests. */
export const SLOW_TEST_GLOBS: readonly string[] = ['**/*.live.test.ts', '**/*.long.test.ts'];

export const TEST_WORKER_NODE_FLAGS: readonly string[] = [
  // Resolve `import … from 'flatline'` to the sources.
  '--conditions=flatline-source',
  // Tests allocate many short-lived objects, and a larger young generation halves the GC time.
  '--max-semi-space-size=64',
];

/**
 * Makes Node load TypeScript natively, as it does for users, which takes less CPU time than Vite's module
 * runner.
 */
export const NATIVE_MODULE_LOADING_OPTIONS = { viteModuleRunner: false, nodeLoader: false } as const;
