import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { writeTestFiles } from '../../dev/testing/projects.ts';

/** A pause of 4 s exceeds the default timeout of 3.6 s, but not the 6.6 s of `advert_int=2`. */
const SCENARIO = `
heartbeat: { interval: 1s }
duration: 5m
faults:
  - { fault: pause, node: n1, every: 60s, for: 4s }
  - { fault: crash, node: n2, every: 60s, for: 40s }
`;
const MODELS = [
  'system:keepalived',
  'system:keepalived:advert_int=2',
  'system:keepalived:advert_int=0.1,down_timer_adverts=30',
];

const cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const getResultPath = (name: string): string => join(cwd, '.flatline', 'runs', name, 'result.json');
const readResult = (name: string): Result => JSON.parse(readFileSync(getResultPath(name), 'utf8'));

/** Runs a command, and returns its output without line breaks. */
async function run(...args: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);
  return stdout.replace(/\s+/g, ' ');
}

function simulate(name: string, ...flags: string[]): Promise<string> {
  return run('run', './mine.yaml', '--simulate', '--name', name, ...flags);
}

let report: string;
beforeAll(async () => {
  writeTestFiles(cwd, { 'mine.yaml': SCENARIO });
  report = await simulate('own', '-d', ...MODELS);
});

test('each row has the false positives, detection time and traffic of its own interval', () => {
  const { rows } = readResult('own').scenarios[0]!;
  expect(rows.map(({ interval }) => interval)).toEqual([1000, 2000, 100]);
  expect(rows.map(({ figures }) => figures.falsePositives)).toEqual([5, 0, 5]);
  expect(rows[2]!.figures.typical! / 1000).toBeCloseTo(3.56, 1);
  const perInterval = rows.map(({ figures, interval }) => (figures.traffic!.messages * interval!) / 1000);
  for (const heartbeats of perInterval) expect(heartbeats).toBeCloseTo(1, 1);
  expect(report).toMatch(/advert_int=2 [^:]* 2 s 24\d B\/s/);
  expect(report).not.toContain('ran with one every');
});

test('explain finds the trials of a model in the stored trace', async () => {
  expect(await run('explain', 'own', '-d', MODELS[0]!)).toContain('The effective timeout was 3.6 s');
  expect(await run('explain', 'own', '-d', MODELS[1]!)).toContain('(advert_int 2) was 6.6 s');
});

test('tune says that it replays one interval only, and that it scaled a model', async () => {
  const output = await run('tune', 'own', '-d', MODELS[1]!);
  expect(output).toContain('use only those at 1s');
  expect(output).toContain('sends a heartbeat every 2s, but ran with one every 1s');
});

test('a run warns if it cannot keep the interval, even without a fault that would show it', async () => {
  const output = await run('run', 'steady', '--simulate', '--trials', '1', '-p', 'push', '-d', MODELS[1]!);
  expect(output).toContain('sends a heartbeat every 2s, but ran with one every 100ms');
});
