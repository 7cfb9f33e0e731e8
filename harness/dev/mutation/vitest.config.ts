/**
 * The Vitest config that Stryker runs for each mutant. `main.ts` passes the test globs in an environment
 * variable.
 */
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import {
  NATIVE_MODULE_LOADING_OPTIONS,
  SLOW_TEST_GLOBS,
  TEST_WORKER_NODE_FLAGS,
} from '../testing/vitest-settings.ts';

const config: ViteUserConfig = defineConfig({
  test: {
    include: JSON.parse(process.env['FLATLINE_MUTATION_TESTS']!) as string[],
    exclude: [...SLOW_TEST_GLOBS],
    execArgv: [...TEST_WORKER_NODE_FLAGS],
    experimental: NATIVE_MODULE_LOADING_OPTIONS,
    isolate: false,
    testTimeout: 300_000,
  },
});

export default config;
