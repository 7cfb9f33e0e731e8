/** Keeps the latest result of each test file, so that one summary can cover several Vitest processes. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Plugin } from 'vitest/config';
import type { Reporter, TestModule } from 'vitest/node';
import { packageRoot } from '../../base/util/host.ts';

export interface TestFileResult {
  /** The path from the root of the repository, with forward slashes. */
  readonly path: string;
  /** The wall time of the file, including its imports and hooks. */
  readonly seconds: number;
  /** When the file ended, in milliseconds since the epoch. */
  readonly endedAt: number;
  readonly passed: number;
  readonly skipped: number;
  readonly failures: readonly TestFailure[];
}

interface TestFailure {
  /** The name of the test, or of the suite whose hook failed. Empty if the file itself failed. */
  readonly name: string;
  readonly message: string;
}

const ROOT = packageRoot();
/** `npm ci` empties this directory. */
const RESULTS_FOLDER = process.env['FLATLINE_TEST_RESULTS'] ?? join(ROOT, 'node_modules/.cache/test-results');

export function toRepositoryPath(path: string): string {
  return relative(ROOT, path).replaceAll('\\', '/');
}

export function readTestResults(): TestFileResult[] {
  if (!existsSync(RESULTS_FOLDER)) return [];
  return readdirSync(RESULTS_FOLDER).map(
    (name) => JSON.parse(readFileSync(join(RESULTS_FOLDER, name), 'utf8')) as TestFileResult,
  );
}

/** A Vitest plug-in that saves the results. Unlike a configured reporter, `--reporter` does not replace it. */
export function keepTestResults(): Plugin {
  return {
    name: 'keep-test-results',
    // Vitest calls this hook once for each project.
    configureVitest({ vitest: { config } }) {
      if (!config.reporters.some((reporter) => reporter instanceof TestResultsReporter))
        config.reporters.push(new TestResultsReporter());
    },
  };
}

class TestResultsReporter implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    const { prepareDuration, setupDuration, collectDuration, duration } = file.diagnostic();
    const result: TestFileResult = {
      path: toRepositoryPath(file.moduleId),
      seconds: (prepareDuration + setupDuration + collectDuration + duration) / 1000,
      endedAt: Date.now(),
      passed: [...file.children.allTests('passed')].length,
      skipped: [...file.children.allTests('skipped')].length,
      failures: listFailures(file),
    };
    mkdirSync(RESULTS_FOLDER, { recursive: true });
    writeFileSync(join(RESULTS_FOLDER, `${encodeURIComponent(result.path)}.json`), JSON.stringify(result));
  }
}

function listFailures(file: TestModule): TestFailure[] {
  const sources = [
    { name: '', errors: file.errors() },
    ...[...file.children.allSuites()].map((suite) => ({ name: suite.fullName, errors: suite.errors() })),
    ...[...file.children.allTests('failed')].map((test) => ({
      name: test.fullName,
      errors: test.result().errors ?? [],
    })),
  ];
  return sources
    .filter(({ errors }) => errors.length > 0)
    .map(({ name, errors }) => ({
      name,
      message: errors.map(({ stack, message }) => stack ?? message).join('\n'),
    }));
}
