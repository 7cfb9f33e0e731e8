/** No scenario, rule or search may fail a correct connection system. */
import { cpSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../testing/cli.ts';
import { CORRECT_STYLES } from '../testing/correct-styles.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { createTestFolder, writeTestFiles } from '../testing/projects.ts';
import { defineShortStyleTests } from '../testing/short-style-runs.ts';

const MAX_TIME_MS = 900_000;

test.each(drawNightlySample('correct-styles', CORRECT_STYLES))(
  '$name passes the suite and 500 chaos trials',
  async ({ system }) => {
    const cwd = createTestFolder();
    cpSync(new URL('../testing/subjects', import.meta.url), cwd, { recursive: true });
    const projects = [
      { name: 'suite', system: `./${system}`, suite: 'connection' },
      { name: 'search', system: `./${system}`, scenarios: ['chaos'], trials: 500 },
    ];
    writeTestFiles(cwd, {
      'package.json': { type: 'module' },
      'flatline.config.ts': `export default ${JSON.stringify({ projects })};`,
    });
    const args = ['run', '--simulate', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
    const { exitCode, stderr } = await spawnFlatline(args, { cwd, timeout: MAX_TIME_MS });
    const { failures = [] } = readLatestResult(cwd);
    const failed = failures.filter(({ level }) => level === 'fail');
    expect(failed.map(({ scenario, headline }) => `${scenario}: ${headline}`)).toEqual([]);
    expect(exitCode, stderr).toBe(0);
  },
  MAX_TIME_MS,
);

describe('a short run', () => defineShortStyleTests('nightly'));
