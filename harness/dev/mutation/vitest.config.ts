/**
 * The Vitest config that Stryker runs for each mutant. `main.ts` passes the test globs in an environment
 * variable.
 */
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { NATIVE_MODULE_LOADING_OPTIONS, TEST_WORKER_NODE_FLAGS } from '../testing/vitest-settings.ts';
import { readRecordedTimes } from '../tiers/recorded-times.ts';

/** Every mutant runs its tests again, so slower files are left out. */
const MAX_FILE_SECONDS = 10;
const tooSlow = Object.entries(readRecordedTimes())
  .filter(([, seconds]) => seconds > MAX_FILE_SECONDS)
  .map(([path]) => path);

const config: ViteUserConfig = defineConfig({
  test: {
    include: JSON.parse(process.env['FLATLINE_MUTATION_TESTS']!) as string[],
    exclude: ['**/*.live.test.ts', '**/*.nightly.*', ...tooSlow],
    execArgv: [...TEST_WORKER_NODE_FLAGS],
    experimental: NATIVE_MODULE_LOADING_OPTIONS,
    isolate: false,
    testTimeout: 300_000,
  },
});

export default config;
