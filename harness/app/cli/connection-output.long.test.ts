/** Tests what a run of a single scenario prints about a connection system. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  DETECTS,
  HEARTBEAT,
  reportScenario,
  SILENCE,
  SYSTEM,
} from '../../dev/testing/across-tiers/connection-output.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test('a missed detection names the end, and gives the hint', async () => {
  const { exitCode, report } = await reportScenario('simulated', DETECTS, `${SYSTEM},neverChecks=true`);
  expect(exitCode).toBe(1);
  expect(report).toContain(
    'FAIL mine: the client did not detect within 5 s that the server was dead or silent',
  );
  expect(report).toContain('check the client did not detect a dead peer within 5 s');
  expect(report).not.toContain('detection time');
});

test('a missed detection names a down() that matches no up()', async () => {
  const source = `${HEARTBEAT.replace('export function client', 'function connectClient')}
export function client(context, options) {
  connectClient({ ...context, down: () => context.down('other') }, options);
}`;
  const { exitCode, report } = await reportScenario('simulated', DETECTS, SYSTEM, source);
  expect(exitCode).toBe(1);
  expect(report).toMatch(
    /within 5 s; after [\d.]+ s, it called down\(\) with a value that it never passed to up\(\)/,
  );
  expect(report).toContain('pass down() the same value as up()');
  expect(report).not.toContain('Look at the timer');
});

test('a late detection has its time and its reason', async () => {
  const { report } = await reportScenario(
    'simulated',
    `${SILENCE}expect: [{ suspected: { nodes: client, within: 1s } }]`,
  );
  expect(report).toMatch(
    /the server did not detect a dead peer within 1 s; it dropped the connection after [\d.]+ s \("heartbeat timeout"\)/,
  );
});

test('a false positive names the end that gave up first, with its reason as text', async () => {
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
  const { cwd, report } = await reportScenario('simulated', scenario, SYSTEM, source);
  const drop = String.raw`the client dropped the connection at [\d.]+ m?s \("<b>bored</b> of ws://me:•••@chat"\)`;
  expect(report).toMatch(new RegExp(`FAIL mine: .* check false_positives <= 0: .*; ${drop}`));

  const folder = join(cwd, '.flatline/runs/one');
  const { scenarios } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'));
  expect(scenarios[0].checks[1].why).toMatch(new RegExp(`the client had no connection 5 s into .*; ${drop}`));
  const html = readFileSync(join(folder, 'report.html'), 'utf8');
  expect(html).toContain('bored');
  expect(html).not.toMatch(/<b>bored|hunter22/);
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
