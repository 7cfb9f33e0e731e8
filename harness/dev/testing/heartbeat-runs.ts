/** Simulates the subject `heartbeat.js` through the command line. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { findSuite } from '../../run/scenario/find.ts';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder } from './projects.ts';

export const HEARTBEAT = readFileSync(new URL('subjects/heartbeat.js', import.meta.url), 'utf8');
/** A slow heartbeat makes the phases that last minutes cheap to simulate. */
export const SUITE_SETTINGS = 'interval=5s,timeout=5s';
export const FLAGS = ['--simulate', '--out', 'out', '--reporter', 'json,csv'];

export function createProject(files: Record<string, string | object>): string {
  const cwd = createTestFolder();
  for (const [name, content] of Object.entries({ 'heartbeat.mjs': HEARTBEAT, ...files }))
    writeFileSync(join(cwd, name), typeof content === 'string' ? content : JSON.stringify(content));
  return cwd;
}

export async function simulate(cwd: string, args: readonly string[], system = './heartbeat.mjs') {
  const jobs = args.includes('--jobs') ? [] : SINGLE_JOB_FLAGS;
  const printed = await flatline(['run', ...args, '--system', system, ...FLAGS, ...jobs], { cwd });
  return { ...printed, readScenarios: () => readLatestResult(cwd).scenarios };
}

/** The scenarios that need a page, a stream, close() or an offered function, none of which the subject has. */
const INAPPLICABLE = /^(hidden|page-|offline|half-event|call-|close-|(client|server)-close)/;

/** Runs the suite `connection` without the scenarios in `leftOut`. */
export async function expectHealthyPassesSuite(leftOut: readonly string[]): Promise<void> {
  const args = ['--suite', 'connection', '--grep-invert', `^(${leftOut.join('|')})$`];
  const system = `./heartbeat.mjs:${SUITE_SETTINGS}`;
  const { exitCode, stderr, readScenarios } = await simulate(createProject({}), args, system);
  expect(exitCode, stderr).toBe(0);
  const { scenarios } = await findSuite('connection');
  const expected = scenarios.filter((name) => !leftOut.includes(name) && !INAPPLICABLE.test(name));
  expect(readScenarios().map(({ name, state }) => [name, state])).toEqual(
    expected.map((name) => [name, 'complete']),
  );
  // The subject retries after a fixed delay.
  const violated = readScenarios().flatMap(({ checks }) =>
    checks.filter(({ verdict }) => verdict !== 'pass'),
  );
  expect(violated).toMatchObject([{ rule: { name: 'retry-jitter' }, level: 'warn' }]);
}

const HEALED = { name: 'healed', for: '6s', expect: [{ trusted: { nodes: 'all' } }] };

export function buildScenario(fault: object, expectations: object[] = []): object {
  const phases = [{ name: 'fault', for: '5s', faults: [fault], expect: expectations }, HEALED];
  return { description: 'One fault.', stretch: false, warmup: '1s', trials: 1, phases };
}
