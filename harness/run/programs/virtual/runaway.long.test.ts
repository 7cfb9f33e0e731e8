/** Programs that run away in virtual time fail their trial, with their line. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { planRun } from '../../../app/config/select.ts';
import { normalizeRequestedSystems } from '../../../candidates/programs/real-systems.ts';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { judgeEventRule } from '../../../dev/testing/rules.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { VirtualTrialPool } from './pool.ts';

const HEARTBEAT = readFileSync(
  new URL('../../../dev/testing/subjects/heartbeat.js', import.meta.url),
  'utf8',
);
const FIRST_LINE = expect.stringContaining('it.mjs:1:');

let pool: VirtualTrialPool;

beforeAll(async () => {
  // A small heap lowers the limit on its growth, and so keeps the tests short.
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=150');
  pool = await VirtualTrialPool.open({ jobs: 1 });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await pool.close();
});

/** Writes the heartbeat with a first line of code, which the client runs whenever a socket has closed. */
function writeSubject(onClose: string): string {
  const folder = createTestFolder();
  const connect = 'const socket = connect(context.port, context.host);';
  const source = HEARTBEAT.replace(connect, `${connect} socket.on('close', onClose);`);
  writeFileSync(join(folder, 'it.mjs'), `const kept = []; function onClose() { ${onClose} }\n${source}`);
  return folder;
}

async function simulate(onClose: string, scenario = 'server-restart'): Promise<RecordedTrial> {
  const folder = writeSubject(onClose);
  const systems = normalizeRequestedSystems({ written: './it.mjs', folder, where: 'test' });
  const { scenarios } = await planRun(undefined, { named: [scenario], systems, cluster: 'simulated' });
  return pool.simulateTrial(scenarios[0]!.planOf(0));
}

test('timers that double violate no-leak', async () => {
  const trial = await simulate('setTimeout(onClose, 50).unref(); setTimeout(onClose, 50).unref();');
  expect(judgeEventRule({ name: 'no-leak' }, trial)).toMatchObject({
    symptom: { defect: 'timer-flood', node: 'client' },
  });
});

test('a forgotten interval ends a long outage within a minute, and violates no-leak', async () => {
  const trial = await simulate('setInterval(() => {}, 5000);', 'long-outage');
  expect(trial.end.end).toBeLessThan(60_000);
  expect(judgeEventRule({ name: 'no-leak' }, trial)).toMatchObject({
    symptom: { defect: 'growing-timers', node: 'client' },
  });
});

test('many request deadlines and much garbage are no runaway', async () => {
  const deadlines = 'for (let i = 0; i < 30_000; i++) setTimeout(() => {}, 2000);';
  const garbage = 'for (let i = 0; i < 500; i++) kept[0] = [Buffer.alloc(2e6), new Array(5e4).fill(0.5)];';
  const { end } = await simulate(`if (kept.length > 0) return; ${deadlines} ${garbage}`);
  expect([end.how, end.early]).toEqual(['complete', undefined]);
});

test.each([
  ['memory', 'for (;;) kept.push(new Array(1000).fill(0.5));'],
  ['cpu-time', 'for (;;);'],
])('a loop crashes at the limit on %s', async (limit, code) => {
  const { early } = (await simulate(code)).end;
  expect(early).toMatchObject({
    kind: 'crash',
    node: 'client',
    limit,
    stack: expect.arrayContaining([FIRST_LINE]),
  });
});

test('a leak of Buffers is reported with its line, and the next scenario runs', async () => {
  const cwd = writeSubject('setInterval(() => kept.push(Buffer.alloc(2e6)), 1);');
  const flags = ['--system', './it.mjs', '--simulate', '--jobs', '1', '--out', 'out', '--reporter', 'json'];
  const { exitCode } = await flatline(['run', 'server-restart', 'idle', ...flags], { cwd });
  expect(exitCode).toBe(1);
  const { scenarios, failures } = readLatestResult(cwd);
  expect(scenarios.map(({ state }) => state)).toEqual(['complete', 'complete']);
  expect(failures).toMatchObject([
    { end: 'client', crashReason: expect.stringMatching(/^out of memory/), location: { line: 1 } },
  ]);
});
