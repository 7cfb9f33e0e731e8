/** Searches the steps of the subject `stale-timers.js`. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from './cli.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

const SUBJECT = readFileSync(new URL('subjects/stale-timers.js', import.meta.url), 'utf8');
const FLAGS = ['--simulate', '--trials', '1', '--jobs', '1', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
export const PLACES = [
  { place: 'handshake', staleIn: 1 },
  { place: 'heartbeat', staleIn: 2 },
  { place: 'reconnect', staleIn: 3 },
];

export async function simulateStaleTimer(scenarios: readonly string[], settings: string, files = {}) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'subject.mjs': SUBJECT, ...files });
  const system = ['--system', `./subject.mjs:${settings}`];
  const { exitCode } = await flatline(['run', ...scenarios, ...system, ...FLAGS], { cwd });
  const result = readLatestResult(cwd);
  return {
    exitCode,
    diagnoses: (result.failures ?? []).map(({ diagnosis }) => diagnosis?.rule),
    warnings: result.scenarios.flatMap(({ warnings }) => warnings).filter(({ id }) => id === 'unfired-timer'),
  };
}

export async function expectTimerFound(
  { place, staleIn }: (typeof PLACES)[number],
  limit: number,
): Promise<void> {
  expect(await simulateStaleTimer([`${place}-steps`], `staleIn=${staleIn},limit=${limit}`)).toEqual({
    exitCode: 1,
    diagnoses: ['stale-timer'],
    warnings: [],
  });
}

export async function expectHourNotJudged({ place, staleIn }: (typeof PLACES)[number]): Promise<void> {
  const { exitCode, warnings } = await simulateStaleTimer(
    [`${place}-steps`],
    `staleIn=${staleIn},limit=3600000`,
  );
  expect(exitCode).toBe(0);
  expect(warnings).toHaveLength(1);
  expect(warnings[0]!.message).toContain('the effect of a timer of 1 h was not judged: the client set it');
}
