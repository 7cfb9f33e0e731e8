/** A project records its situations, and `compare` names those that an edit makes worse. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const FILE = fileURLToPath(new URL('../../dev/testing/subjects/fleets.js', import.meta.url));

/** Runs the situations that match, for a configuration of the test subject. */
async function record(cwd, params, situation, flags = []) {
  const situations = { detectors: [`${FILE}:${params}`], interval: '1s', timeout: '4s' };
  const config = { projects: [{ name: 'simulated', situations }], thresholds: { false_positives: '<= 0' } };
  writeTestFiles(cwd, { 'flatline.config.json': JSON.stringify(config) });
  const args = ['run', '--grep', situation, ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS, ...flags];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);
}

async function compareEdit(situation, before, after) {
  const cwd = createTestFolder();
  await record(cwd, before, situation, ['--update-baseline']);
  await record(cwd, after, situation);
  const { exitCode, stdout } = await flatline(['compare', 'latest', '--baseline', '--json'], { cwd });
  const { comparisons } = JSON.parse(stdout).scenarios[0].rows[0];
  const worse = comparisons.filter(({ verdict }) => verdict === 'worse').map(({ label }) => label);
  return { cwd, exitCode, worse };
}

test.each([
  ['observer', 'variant=plain', 'variant=unguarded', 'observer pauses: false positives'],
  [
    'observer',
    'variant=plain',
    'variant=wall-clock',
    'crash as clock steps back: time to detect a crash, p50',
  ],
  ['outages', 'variant=plain', 'variant=slow-to-trust', 'short outage: time until trusted again, p50'],
  ['outages', 'variant=plain', 'variant=hides', 'long outage: time to detect an outage, p50 (now never)'],
  ['crashes', 'variant=plain', 'variant=hides', 'many crashes: missed crashes'],
  [
    'delays',
    'design=prober',
    'design=prober,variant=one-at-once',
    'crash beside late peers: time to detect a crash, p50',
  ],
])('in the situation of %s, an edit from %s to %s is worse', async (situation, before, after, label) => {
  const { exitCode, worse } = await compareEdit(`situation-${situation}`, before, after);
  expect(exitCode).toBe(1);
  expect(worse).toContain(label);
});

test('a harmless edit and a fix pass, and no run has a check or a warning', async () => {
  const { cwd, exitCode, worse } = await compareEdit('observer', 'variant=plain', 'variant=self-preserving');
  expect([exitCode, worse]).toEqual([0, []]);
  const fixed = await compareEdit('observer', 'variant=unguarded', 'variant=plain');
  expect([fixed.exitCode, fixed.worse]).toEqual([0, []]);
  const { scenarios } = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8'));
  expect(scenarios).toMatchObject([{ checks: [], warnings: [] }]);
});
