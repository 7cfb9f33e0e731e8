/** Each scenario for reconnects fails a subject with the bug that it is meant for, and passes without it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { defineReconnectBugTests, FLAGS, HEALTHY } from '../../dev/testing/across-tiers/reconnect-bugs.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

describe('planted bugs', () => defineReconnectBugTests('long'));

test.each([
  ['each client replaces the one before', 'for (const other of sockets) other.destroy();'],
  ['the server throws', "if (sockets.size > 4) throw new Error('too many');"],
])('many-clients is skipped if %s', async (_, line) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'one.mjs': HEALTHY.replace('sockets.add(socket);', `${line}\nsockets.add(socket);`),
  });
  const args = [
    'run',
    'idle',
    'many-clients',
    '--system',
    './one.mjs:interval=5s',
    ...FLAGS,
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const { exitCode } = await flatline(args, { cwd });
  expect(exitCode).toBe(0);
  expect(readLatestResult(cwd).skipped).toMatchObject([
    { name: 'many-clients', reason: expect.stringContaining('the server does not keep several copies') },
  ]);
});

test('a session that expires ten minutes after its connection is no leak', async () => {
  const cwd = createTestFolder();
  const expiry = 'sockets.delete(socket) && setTimeout(() => {}, 600_000)';
  writeTestFiles(cwd, { 'sessions.mjs': HEALTHY.replace('sockets.delete(socket)', expiry) });
  const args = [
    'run',
    'fifty-reconnects',
    '--system',
    './sessions.mjs:interval=5s',
    ...FLAGS,
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  expect((await flatline(args, { cwd })).exitCode).toBe(0);
  expect(readLatestResult(cwd).scenarios[0].heldRules.map(({ name }) => name)).toContain('no-leak');
});

test('a rule that was not judged is named, and fails no run', async () => {
  const cwd = createTestFolder();
  const resets = { fault: 'reset', for: '1ms', every: '4s', times: 5 };
  const phases = [
    { name: 'before', for: '10s' },
    { name: 'resets', for: '20s', faults: [resets] },
    { name: 'after', for: '15s', expect: [{ trusted: { nodes: 'all' } }] },
  ];
  writeTestFiles(cwd, {
    'leaky.mjs': HEALTHY.replace(
      'clearInterval(heartbeats);',
      'setInterval(() => {}, 1000); clearInterval(heartbeats);',
    ),
    'short.yaml': { stretch: false, warmup: '1s', phases },
  });
  const flags = ['--system', './leaky.mjs', ...FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode } = await flatline(['run', './short.yaml', ...flags], { cwd });
  expect(exitCode).toBe(0);
  const [{ heldRules, uncheckedRules }] = readLatestResult(cwd).scenarios;
  expect(heldRules.map(({ name }) => name)).not.toContain('no-leak');
  expect(uncheckedRules.find(({ name }) => name === 'no-leak')).toMatchObject({
    reason: 'ends-too-soon',
    remedy: 'run fifty-reconnects',
  });
});

test('a client that does not watch need not recover from silence', async () => {
  const cwd = createTestFolder();
  const source = HEALTHY.replace('if (isOverdue) socket', 'if (isOverdue && socket.server) socket');
  writeTestFiles(cwd, { 'deaf.mjs': `${source}export const watchers = ['server'];` });
  const args = [
    'run',
    'nat',
    'heartbeat-steps',
    '--system',
    './deaf.mjs:interval=10s',
    ...FLAGS,
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const { exitCode } = await flatline(args, { cwd });
  expect(readLatestResult(cwd).skipped).toMatchObject([
    { name: 'nat', reason: expect.stringContaining('the client is not among the watchers') },
  ]);
  expect(exitCode).toBe(0);
});

test('a pool that keeps the socket of an earlier answer has no leak', async () => {
  const cwd = createTestFolder();
  const pool = readFileSync(new URL('../../dev/testing/subjects/http-requests.js', import.meta.url), 'utf8');
  const link = { from: 'client', to: 'server', ways: 'both' };
  const scenario = {
    stretch: false,
    chaos: { kinds: [], search: 'chaos', trial: 106, system: './pool.mjs:maxSockets=5' },
    warmup: '5s',
    duration: '72s',
    faults: [
      { fault: 'reset', ...link, at: '1.8s', for: '1ms' },
      { fault: 'loss', ...link, to: 'all', rate: '60%', at: '1.9s', for: '30s' },
      { fault: 'partition', ...link, kind: 'hold', at: '11.8s', for: '700ms' },
    ],
  };
  writeTestFiles(cwd, { 'pool.mjs': pool, 'lossy.yaml': scenario });
  const args = ['run', './lossy.yaml', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  expect((await flatline(args, { cwd })).exitCode).toBe(0);
  // The trial is long enough to show a socket that was given up, but too short for the timers.
  expect(readLatestResult(cwd).scenarios[0].uncheckedRules).toContainEqual(
    expect.objectContaining({ name: 'no-leak', reason: 'ends-too-soon' }),
  );
});
