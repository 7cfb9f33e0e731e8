/** Tests what a run of a single scenario prints about a connection system. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const HEARTBEAT = readFileSync(new URL('../../dev/testing/subjects/heartbeat.js', import.meta.url), 'utf8');
/** A long timeout, so that the trials stay valid while other tests run. */
const SYSTEM = './heartbeat.mjs:interval=500ms,timeout=2s';
const SILENCE = `
hint: Look at the timer.
truth: { partitioned: suspect }
warmup: 1.25 interval
duration: 2 promise
faults: [{ fault: partition, kind: hold }]
`;
const DETECTS = `${SILENCE}expect: [{ suspected: { nodes: server, within: 2 promise } }]`;

/** Runs a scenario, and returns its report without the line breaks. */
async function runScenario(context: TestContext, scenario: string, system = SYSTEM, source = HEARTBEAT) {
  const cwd = createTestFolder(context);
  writeTestFiles(cwd, { 'heartbeat.mjs': source, 'mine.yaml': scenario });
  const run = await spawnFlatline(['run', './mine.yaml', '--system', system, '--name', 'one'], { cwd });
  return { ...run, cwd, report: run.stdout.replace(/\s+/g, ' ') };
}

test.concurrent('a pass comes with the detection times and the overhead', async (context) => {
  const source = HEARTBEAT.replace('timeout: 500', 'timeout: 2000');
  const { exitCode, report, stderr } = await runScenario(context, DETECTS, './heartbeat.mjs', source);
  expect(exitCode, stderr).toBe(0);
  expect(report).toMatch(
    /^1 scenario: 1 passed. PASS mine detection time \w+ [\d.]+ s, \w+ [\d.]+ s overhead/,
  );
  expect(report).toMatch(/\d B\/s .* \d+ MB/);
  expect(stderr).not.toContain('--settings');
});

test.concurrent('a missed detection names the end, and gives the hint', async (context) => {
  const { exitCode, report } = await runScenario(context, DETECTS, `${SYSTEM},neverChecks=true`);
  expect(exitCode).toBe(1);
  expect(report).toContain(
    'FAIL mine: the client did not detect within 5 s that the server was dead or silent',
  );
  expect(report).toContain('check the client did not detect a dead peer within 5 s');
  expect(report).not.toContain('detection time');
});

test.concurrent('a missed detection names a down() that matches no up()', async (context) => {
  const source = `${HEARTBEAT.replace('export function client', 'function connectClient')}
export function client(context, options) {
  connectClient({ ...context, down: () => context.down('other') }, options);
}`;
  const { exitCode, report } = await runScenario(context, DETECTS, SYSTEM, source);
  expect(exitCode).toBe(1);
  expect(report).toMatch(
    /within 5 s; after [\d.]+ s, it called down\(\) with a value that it never passed to up\(\)/,
  );
  expect(report).toContain('pass down() the same value as up()');
  expect(report).not.toContain('Look at the timer');
});

test.concurrent('a late detection has its time and its reason', async (context) => {
  const { report } = await runScenario(
    context,
    `${SILENCE}expect: [{ suspected: { nodes: client, within: 1s } }]`,
  );
  expect(report).toMatch(
    /the server did not detect a dead peer within 1 s; it dropped the connection after [\d.]+ s \("heartbeat timeout"\)/,
  );
});

test.concurrent('a false positive names the end that gave up first, with its reason as text', async (context) => {
  const source = `${HEARTBEAT.replace('export function client', 'function connectClient')}
export function client(context, options) {
  const up = (socket) => {
    context.up(socket);
    setTimeout(() => {
      context.down(socket, '<b>bored</b> of ws://me:hunter22@chat');
      socket.destroy();
    }, 2000);
  };
  connectClient({ ...context, up }, { ...options, neverReconnects: true });
}`;
  const scenario = `
warmup: 0.1 interval
duration: 2 promise
thresholds: { false_positives: <= 0 }
expect: [{ trusted: { nodes: server } }]
`;
  const { cwd, report } = await runScenario(context, scenario, SYSTEM, source);
  const drop = String.raw`the client dropped the connection at [\d.]+ m?s \("<b>bored</b> of ws://me:•••@chat"\)`;
  expect(report).toMatch(new RegExp(`FAIL mine: .* check false_positives <= 0: .*; ${drop}`));

  const folder = join(cwd, '.flatline/runs/one');
  const { scenarios } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'));
  expect(scenarios[0].checks[1].why).toMatch(new RegExp(`the client had no connection 5 s into .*; ${drop}`));
  const html = readFileSync(join(folder, 'report.html'), 'utf8');
  expect(html).toContain('bored');
  expect(html).not.toMatch(/<b>bored|hunter22/);
});

test.concurrent('a repeated trial is reported', async (context) => {
  const source = `${HEARTBEAT.replace('export function client', 'function connectClient')}
import { existsSync, writeFileSync } from 'node:fs';
export function client(context, options) {
  const marker = new URL('blocked', import.meta.url);
  if (!existsSync(marker)) {
    writeFileSync(marker, '');
    setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1200), 1500);
  }
  connectClient(context, options);
}`;
  const { exitCode, report } = await runScenario(context, DETECTS, SYSTEM, source);
  expect(exitCode).toBe(0);
  expect(report).toContain('Warning: 1 trial had to be repeated, because timers were');
});

test('--list --json has an entry for a skipped scenario', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'heartbeat.mjs': `${HEARTBEAT}export const watchers = ['server'];`,
    'mine.yaml': DETECTS,
  });
  const args = ['run', 'idle', './mine.yaml', '--system', './heartbeat.mjs', '--list', '--json'];
  const entries: { scenario: string }[] = JSON.parse((await flatline(args, { cwd })).stdout);
  expect(entries.find(({ scenario }) => scenario === 'idle')).not.toHaveProperty('skipped');
  expect(entries.find(({ scenario }) => scenario === 'mine')).toMatchObject({
    trials: 0,
    skipped: expect.stringContaining('watch'),
  });
});
