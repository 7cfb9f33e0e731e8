/** Settings that `vitest.config.ts` shares with mutation testing. */

export const LIVE_TESTS = '**/*.live.test.ts';
export const LONG_TESTS = '**/*.long.test.ts';
/** Everything that is not a unit test. */
export const SLOW_TESTS: readonly string[] = [LIVE_TESTS, LONG_TESTS];

export const EXEC_ARGV: readonly string[] = [
  // `import … from 'flatline'` resolves to the sources
  '--conditions=flatline-source',
  // tests allocate short-lived objects quickly; a larger young generation halves the GC time
  '--max-semi-space-size=64',
  // Node 24 strips types with WebAssembly, and its V8 can free a compiled import wrapper twice when several
  // threads do that. With this budget it never compiles one.
  '--wasm-wrapper-tiering-budget=1000000000',
];

/** Node loads the TypeScript itself, as it does for users. That takes less CPU time than Vite's module runner. */
export const NATIVE_MODULES = { viteModuleRunner: false, nodeLoader: false } as const;
