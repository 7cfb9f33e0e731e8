/** Records the situations of a test subject before and after an edit, and compares them. */
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

const FILE = fileURLToPath(new URL('./subjects/fleets.js', import.meta.url));

/** Runs the situations that match, for a configuration of the test subject. */
async function record(cwd: string, params: string, situation: string, flags: string[] = []): Promise<void> {
  const situations = { detectors: [`${FILE}:${params}`], interval: '1s', timeout: '4s' };
  const config = { projects: [{ name: 'simulated', situations }], thresholds: { false_positives: '<= 0' } };
  writeTestFiles(cwd, { 'flatline.config.json': JSON.stringify(config) });
  const args = ['run', '--grep', situation, ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS, ...flags];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);
}

/** `worse` has the labels of the figures that got worse. */
export async function compareSituationEdit(
  situation: string,
  before: string,
  after: string,
): Promise<{ cwd: string; exitCode: number; worse: string[] }> {
  const cwd = createTestFolder();
  await record(cwd, before, situation, ['--update-baseline']);
  await record(cwd, after, situation);
  const { exitCode, stdout } = await flatline(['compare', 'latest', '--baseline', '--json'], { cwd });
  const comparisons: { verdict: string; label: string }[] =
    JSON.parse(stdout).scenarios[0].rows[0].comparisons;
  const worse = comparisons.filter(({ verdict }) => verdict === 'worse').map(({ label }) => label);
  return { cwd, exitCode, worse };
}
