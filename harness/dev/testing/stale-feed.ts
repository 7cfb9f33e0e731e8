/** The client of the debugging guide, whose deadline outlives its connection. */
import { expect } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from './cli.ts';
import { extractGuideExampleFiles } from './guides.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

const STALE = extractGuideExampleFiles('docs/debug.md')['feed.mjs']!;
export const FIXED = STALE.replace('clearInterval(pings);', 'clearInterval(pings);\nclearTimeout(deadline);');
export const FLAGS = ['--simulate', '--jobs', '1', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];

export async function expectStaleTimerFound(interval: string): Promise<void> {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'feed.mjs': STALE });
  const system = ['--system', `./feed.mjs:interval=${interval}`];
  // The first trial has the resets.
  const { exitCode } = await flatline(['run', 'heartbeat-steps', '--trials', '1', ...system, ...FLAGS], {
    cwd,
  });
  expect(exitCode).toBe(1);
  const { failures, shrunk } = readLatestResult(cwd);
  expect(failures!.map(({ diagnosis }) => diagnosis?.rule)).toEqual(['stale-timer']);
  expect(shrunk![0]!.faults).toMatchObject([{ fault: 'reset' }]);

  const replay = ['run', shrunk![0]!.file!, ...system, ...FLAGS];
  expect((await flatline(replay, { cwd })).exitCode).toBe(1);
  writeTestFiles(cwd, { 'feed.mjs': FIXED });
  expect((await flatline(replay, { cwd })).exitCode).toBe(0);
}
