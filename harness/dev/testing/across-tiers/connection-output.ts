/** Runs a single scenario on a connection system, for tests of what the run prints. */

import { readFileSync } from 'node:fs';
import { flatline, SINGLE_JOB_FLAGS } from '../cli.ts';
import { createTestFolder, writeTestFiles } from '../projects.ts';

export const HEARTBEAT = readFileSync(new URL('../subjects/heartbeat.js', import.meta.url), 'utf8');
/** A long timeout, so that the trials stay valid while other tests run. */
export const SYSTEM = './heartbeat.mjs:interval=500ms,timeout=2s';
export const SILENCE = `
hint: Look at the timer.
truth: { partitioned: suspect }
warmup: 1.25 interval
duration: 2 promise
faults: [{ fault: partition, kind: hold }]
`;
export const DETECTS = `${SILENCE}expect: [{ suspected: { nodes: server, within: 2 promise } }]`;

/** Runs a scenario, and returns its report without the line breaks. */
export async function reportScenario(
  mode: 'simulated' | 'live',
  scenario: string,
  system = SYSTEM,
  source = HEARTBEAT,
) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'heartbeat.mjs': source, 'mine.yaml': scenario });
  const flags = mode === 'live' ? [] : ['--simulate', '--trials', '1', ...SINGLE_JOB_FLAGS];
  const run = await flatline(['run', './mine.yaml', '--system', system, '--name', 'one', ...flags], { cwd });
  return { exitCode: run.exitCode, stderr: run.stderr, cwd, report: run.stdout.replace(/\s+/g, ' ') };
}
