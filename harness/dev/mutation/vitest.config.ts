/**
 * The Vitest config that Stryker runs for each mutant. `main.ts` passes the test globs in an environment
 * variable.
 */
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { EXEC_ARGV, NATIVE_MODULES, SLOW_TESTS } from '../testing/vitest-settings.ts';

const config: ViteUserConfig = defineConfig({
  test: {
    include: JSON.parse(process.env['FLATLINE_MUTATION_TESTS']!) as string[],
    exclude: [...SLOW_TESTS],
    execArgv: [...EXEC_ARGV],
    experimental: NATIVE_MODULES,
    isolate: false,
    testTimeout: 300_000,
  },
});

export default config;
