/** Settings that `vitest.config.ts` shares with mutation testing. */

/** The globs of all tests that are not unit tests. */
export const SLOW_TEST_GLOBS: readonly string[] = ['**/*.live.test.ts', '**/*.long.test.ts'];

/**
 * Works around a crash in Node 24, which strips types with WebAssembly. When several threads strip types,
 * V8 can free a compiled import wrapper twice. With a budget this high, V8 never compiles such a wrapper.
 */
export const WASM_WRAPPER_FLAG = '--wasm-wrapper-tiering-budget=1000000000';

export const TEST_WORKER_NODE_FLAGS: readonly string[] = [
  // Resolve `import … from 'flatline'` to the sources.
  '--conditions=flatline-source',
  // Tests allocate many short-lived objects, and a larger young generation halves the GC time.
  '--max-semi-space-size=64',
  WASM_WRAPPER_FLAG,
];

/**
 * Makes Node load TypeScript natively, as it does for users, which takes less CPU time than Vite's module
 * runner.
 */
export const NATIVE_MODULE_LOADING_OPTIONS = { viteModuleRunner: false, nodeLoader: false } as const;
