/** Each scenario for reconnects fails a subject with the bug that it is meant for, and passes without it. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ScenarioResult } from '../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestConfigFile, writeTestFiles } from '../../dev/testing/projects.ts';

const HEALTHY = readFileSync(new URL('../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
const ON_CLOSE = "socket.on('close', scheduleRetry);";
const BEATS = "const heartbeats = setInterval(() => socket.write('heartbeat\\n'), interval);";
const WATCH = '  startHeartbeat(socket, settings);';
const ON_ERROR = "socket.on('error', (error) => down(socket, error.message));";
const FLAGS = ['--simulate', '--out', 'out'];

const BUGS = [
  {
    scenario: 'server-restart',
    bug: 'a refused attempt is the last',
    edits: [[ON_CLOSE, `socket.on('connect', () => ${ON_CLOSE.slice(0, -1)});`]],
    reason: 'had no connection',
  },
  {
    scenario: 'long-outage',
    bug: 'a limit of 100 attempts',
    edits: [
      ['let retry;', 'let retry;\nlet attempts = 0;'],
      [ON_CLOSE, `if (++attempts <= 100) ${ON_CLOSE}`],
    ],
    reason: 'had no connection',
  },
  {
    scenario: 'no-answer',
    bug: 'a handshake without a time limit',
    edits: [[WATCH, `socket.once('data', () => {${WATCH}});`]],
    reason: 'had no connection',
  },
  {
    scenario: 'accept-and-close',
    bug: 'a FIN before the first answer is not retried',
    edits: [
      [
        ON_CLOSE,
        `${ON_CLOSE}\nsocket.on('end', () => socket.bytesRead || socket.off('close', scheduleRetry));`,
      ],
    ],
    reason: 'had no connection',
  },
  {
    scenario: 'nat',
    bug: 'no heartbeats and no deadline',
    edits: [[WATCH, '']],
    reason: 'went silent',
  },
  {
    scenario: 'nat',
    bug: 'a socket that stays open among thousands of short connections',
    edits: [
      [
        "socket.destroy(new Error('heartbeat timeout'));",
        "socket.server ? socket.destroy() : socket.emit('close');",
      ],
      [
        '  open();\n',
        "  open();\nsetInterval(() => connect(context.port, context.host).on('error', () => {}).resume().end(), 250);\n",
      ],
    ],
    reason: 'its socket was still open',
  },
  {
    scenario: 'many-clients',
    bug: 'a timeout of one client that drops all',
    edits: [
      [
        'sockets.add(socket);',
        "sockets.add(socket);\nsocket.on('error', ({ code }) => code || sockets.forEach((other) => other.destroy()));",
      ],
    ],
    reason: 'only other clients had faults',
  },
  {
    scenario: 'handshake-steps',
    bug: 'only a client that has been connected retries',
    edits: [
      ['let retry;', 'let retry;\nlet wasUp = false;'],
      [
        ON_CLOSE,
        "socket.on('data', () => (wasUp = true));\nsocket.on('close', () => wasUp && scheduleRetry());",
      ],
    ],
    reason: 'had no connection',
  },
  {
    scenario: 'server-restart',
    bug: 'a reconnect loop that never returns to the event loop',
    edits: [
      [
        ON_CLOSE,
        `${ON_CLOSE}\nsocket.on('error', function spin() { connect(context.port, context.host).on('error', spin).destroy(new Error('again')); });`,
      ],
    ],
    reason: 'endless loop',
  },
  {
    scenario: 'close-steps',
    bug: 'a graceful close whose heartbeat reconnects on a dead link',
    edits: [
      [
        "socket.off('close', scheduleRetry).destroy();",
        "socket.off('close', scheduleRetry);\nif (socket.bytesRead === 0) return socket.destroy();\nsocket.on('error', ({ message }) => message === 'heartbeat timeout' && open()).write('bye\\n');",
      ],
      [ON_ERROR, `${ON_ERROR}\nsocket.on('data', (data) => data.includes('bye') && socket.end());`],
    ],
    reason: 'after close()',
  },
  {
    scenario: 'fifty-reconnects',
    bug: 'a server that keeps the sockets that its peer has closed',
    edits: [
      ['createServer((socket)', 'createServer({ allowHalfOpen: true }, (socket)'],
      [
        "socket.on('close', () => {\n    clearInterval(heartbeats);",
        "socket.on('end', () => socket.server && [clearInterval(heartbeats), clearTimeout(deadline)]);\nsocket.on('close', () => {\n    clearInterval(heartbeats);",
      ],
    ],
    reason: 'sockets that its peer had closed',
  },
  {
    scenario: 'fifty-reconnects',
    bug: 'one more heartbeat for each reconnect',
    edits: [
      [ON_ERROR, `${ON_ERROR}\nglobalThis.sessions = (globalThis.sessions ?? 0) + Number(!socket.server);`],
      [
        BEATS,
        "const heartbeats = setInterval(() => socket.write('heartbeat\\n'), interval / Math.min(4, sessions || 1));",
      ],
    ],
    reason: 'messages per interval after',
  },
];

function applyEdits(edits) {
  let source = HEALTHY;
  for (const [healthy, edited] of edits) {
    expect(source).toContain(healthy);
    source = source.replace(healthy, () => edited);
  }
  return source;
}

describe('planted bugs', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-suite-'));
  const cases = BUGS.map((bug, index) => ({ ...bug, project: `broken-${index}` }));
  let results: readonly ScenarioResult[];

  // One run starts one child process, and tests the healthy subject once in each scenario.
  beforeAll(async () => {
    const healthyScenarios = [...new Set(BUGS.map(({ scenario }) => scenario))];
    const projects = [{ name: 'healthy', system: './healthy.mjs:interval=2s', scenarios: healthyScenarios }];
    for (const { project, scenario, edits } of cases) {
      writeTestFiles(cwd, { [`${project}.mjs`]: applyEdits(edits) });
      projects.push({ name: project, system: `./${project}.mjs:interval=2s`, scenarios: [scenario] });
    }
    writeTestFiles(cwd, { 'healthy.mjs': HEALTHY });
    writeTestConfigFile(cwd, { projects });
    await flatline(['run', ...FLAGS, ...JSON_REPORTER_ONLY_FLAGS], { cwd });
    results = readLatestResult(cwd).scenarios;
  }, 900_000);
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));

  test.each(cases)('$scenario finds $bug', ({ project, scenario, reason }) => {
    const findChecks = (wanted) =>
      results.find((result) => result.project === wanted && result.name === scenario).checks;
    expect(new Set(findChecks('healthy').map(({ verdict }) => verdict))).toEqual(new Set(['pass']));
    expect(findChecks(project)).toContainEqual(
      expect.objectContaining({ verdict: 'fail', why: expect.stringContaining(reason) }),
    );
  });
});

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
    './one.mjs',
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
    './sessions.mjs:interval=2s',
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
  const flags = ['--system', './leaky.mjs', '--inconclusive', 'fail', ...FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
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
