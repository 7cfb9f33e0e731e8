/** Runs connection systems in virtual time, through the command line. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ScenarioResult } from '../../../base/result.ts';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import {
  buildScenario,
  createProject,
  FLAGS,
  HEARTBEAT,
  SUITE_SETTINGS,
  simulate,
} from '../../../dev/testing/heartbeat-runs.ts';

function hasFailed({ checks }: ScenarioResult): boolean {
  return checks.some(({ verdict }) => verdict === 'fail');
}

test('each planted bug fails its scenario, which the healthy heartbeat passes', async () => {
  const scenarioByBug = {
    neverChecks: 'silent',
    sendingPostpones: 'silent-sending',
    onlyPongsCount: 'slow-upload',
    checksBeforeReading: 'client-stall',
    usesWallClock: 'clock-back',
    neverReconnects: 'reconnect',
    checksOnce: 'reconnect',
    sharesLastHeard: 'frozen',
  };
  const projects = Object.entries(scenarioByBug).map(([bug, scenario]) => ({
    name: bug.toLowerCase(),
    system: `./${bug === 'sharesLastHeard' ? 'two-clients' : 'heartbeat'}.mjs:${SUITE_SETTINGS},${bug}=true`,
    scenarios: [scenario],
  }));
  const healthy = {
    name: 'healthy',
    system: `./heartbeat.mjs:${SUITE_SETTINGS}`,
    scenarios: [...new Set(Object.values(scenarioByBug))],
  };
  const cwd = createProject({
    'two-clients.mjs': `${HEARTBEAT}\nexport const clients = 2;`,
    'bugs.config.mjs': `export default ${JSON.stringify({ projects: [healthy, ...projects] })};`,
  });
  const { exitCode, stderr } = await flatline(['run', '--config', 'bugs.config.mjs', ...FLAGS], { cwd });
  expect(exitCode, stderr).toBe(1);
  const failed = readLatestResult(cwd).scenarios.filter(hasFailed);
  expect(failed.map(({ project }) => project)).toEqual(projects.map(({ name }) => name));
  const passed = readLatestResult(cwd).scenarios.filter(({ checks }) =>
    checks.every(({ verdict }) => verdict === 'pass'),
  );
  expect(passed.map(({ name }) => name)).toEqual(healthy.scenarios);
});

test('a closed socket reveals a crash at once, and a host failure only after the timeout', async () => {
  const crash = { fault: 'crash', node: 'server', exact: true };
  const cwd = createProject({
    'closed.yaml': buildScenario(crash),
    'host.yaml': buildScenario({ ...crash, sockets: 'silent' }),
    'graceful.yaml': buildScenario({ fault: 'shutdown', node: 'client' }),
  });
  const { exitCode, stderr, readScenarios } = await simulate(cwd, [
    './closed.yaml',
    './host.yaml',
    './graceful.yaml',
  ]);
  expect(exitCode, stderr).toBe(0);
  const [closed, host, graceful] = readScenarios().map(({ rows }) => rows[0]!.figures);
  for (const figures of [closed, host, graceful])
    expect(figures).toMatchObject({ crashes: 1, unnoticed: 0, falsePositives: 0 });
  expect(closed!.typical).toBeLessThan(5);
  // The last ping came up to an interval before the crash, and the silence is checked every 50 ms.
  expect(host!.typical).toBeGreaterThan(500);
  expect(host!.typical).toBeLessThan(1060);
  expect(closed!.processes).toBeUndefined();
});

test('TCP hides the loss, reordering and duplication of packets', async () => {
  const faults = [
    { fault: 'loss', rate: '5%' },
    { fault: 'reorder', rate: '10%', by: '50ms' },
    { fault: 'duplicate', rate: '10%' },
  ];
  const scenario = {
    description: 'Lossy.',
    duration: '1m',
    trials: 1,
    faults,
    thresholds: { false_positives: '<= 0' },
  };
  const cwd = createProject({
    'lossy.yaml': scenario,
    'lost.yaml': { ...scenario, faults: [{ fault: 'loss', rate: '80%' }] },
  });
  const { stderr, readScenarios } = await simulate(
    cwd,
    ['./lossy.yaml', './lost.yaml'],
    './heartbeat.mjs:timeout=3s',
  );
  expect(readScenarios().map(hasFailed), stderr).toEqual([false, true]);
});

test('a warning of the runtime reaches the result, and the cost of a new process is named once', async () => {
  const cwd = createProject({
    'shares.mjs': `${HEARTBEAT}\nconsole.count();`,
  });
  const { readScenarios, stderr } = await simulate(cwd, ['idle', 'silent'], './shares.mjs');
  expect(stderr.match(/console.count .*shares.mjs.* needs a new process, which takes \d/g)).toHaveLength(1);
  const warning = { id: 'inexact-simulation', message: expect.stringContaining('uses console.count') };
  for (const { warnings } of readScenarios())
    expect(warnings).toContainEqual(expect.objectContaining(warning));
});

const CLIENT_PROGRAM = `
import { readFileSync } from 'node:fs';
import { client, settings } from './heartbeat.mjs';
const [host, port, onDown] = process.argv.slice(2);
readFileSync('client.mjs');
const up = () => console.log('connected');
const down = () => (onDown === 'exit' ? process.exit(1) : console.error('lost'));
client({ host, port: Number(port), up, down }, settings);
`;

function withClientCommand(command: string, down: string): string {
  return `export { server, settings } from './heartbeat.mjs';
export const client = { command: '${command}', up: /^connected/, down: ${down} };`;
}

test.each([
  ['prints', '/^lost/'],
  ['exit', "'exit'"],
])('a client that is a command of Node.js can be stalled (on a loss: %s)', async (onDown, down) => {
  const cwd = createProject({
    'client.mjs': CLIENT_PROGRAM,
    'command.mjs': withClientCommand(`node client.mjs {host} {port} ${onDown}`, down),
  });
  const scenarios = ['reconnect', 'client-stall', 'only-sends'];
  const { exitCode, stderr, readScenarios } = await simulate(cwd, scenarios, './command.mjs');
  expect(exitCode, stderr).toBe(0);
  expect(readScenarios().map(({ name, state }) => [name, state])).toEqual([
    ['reconnect', 'complete'],
    ['client-stall', 'complete'],
  ]);
  expect(readScenarios()[0]!.rows[0]!.metrics['bytes_sent']!.value).toBeGreaterThan(0);
});

function withClientThatConnectsTo(destination: string): string {
  return `import { connect } from 'node:net';
export { server, settings } from './heartbeat.mjs';
export const client = ({ port }) => void connect(${destination});`;
}

test.each([
  {
    problem: 'another command',
    source: withClientCommand('python3 client.py', '/^lost/'),
    expected: /the client cannot run in virtual time: its command is python3.*run it live/s,
  },
  {
    problem: 'a server that does not listen',
    source: `export { client, settings } from './heartbeat.mjs';\nexport function server() {}`,
    expected: /the server did not listen on 10\.0\.0\.1:4000 within 30/,
  },
  {
    problem: "the server's port on localhost",
    source: withClientThatConnectsTo("port, 'localhost'"),
    expected:
      /TCP port 4000 of localhost, but the server.*broken\.mjs:3\n.*fix: connect to the `host` and `port`/s,
  },
  {
    problem: 'another port on localhost',
    source: withClientThatConnectsTo("port + 1, 'localhost'"),
    expected:
      /TCP port 4001 of localhost, which belongs to another program.*fix: replace.*stub.*run it live/s,
  },
])('$problem ends the run with an explanation', async ({ source, expected }) => {
  const { exitCode, stderr } = await simulate(
    createProject({ 'broken.mjs': source }),
    ['silent'],
    './broken.mjs',
  );
  expect(stderr).toMatch(expected);
  expect(exitCode).toBe(64);
});

test('logs are kept after an error or with --keep-logs, but not after a failed check', async () => {
  const cwd = createProject({
    'prints.mjs': `${HEARTBEAT}\nconsole.log('loaded');`,
    'throws.mjs': `export { server, settings } from './prints.mjs';\nexport const client = () => null.ping();`,
  });
  const log = join(cwd, 'out', 'latest', 'traces', 'silent.1', 'client.log');
  expect((await simulate(cwd, ['silent'], './prints.mjs:neverChecks=true')).exitCode).toBe(1);
  expect(existsSync(log)).toBe(false);
  await simulate(cwd, ['silent', '--keep-logs'], './prints.mjs:neverChecks=true');
  expect(readFileSync(log, 'utf8')).toContain('loaded');
  expect((await simulate(cwd, ['silent'], './throws.mjs')).exitCode).toBe(64);
  expect(readFileSync(log, 'utf8')).toContain('loaded');
});

test('a server that binds only a UDP port counts as listening', async () => {
  const cwd = createProject({
    'udp.mjs': `
      import { createSocket } from 'node:dgram';
      export const settings = { interval: 1000, timeout: 1000 };
      export const watchers = ['client'];
      export function server({ host, port }) {
        const socket = createSocket('udp4').bind(port, host);
        socket.on('message', (data, sender) => socket.send(data, sender.port, sender.address));
      }
      export function client({ host, port, up }) {
        const socket = createSocket('udp4').once('message', () => up(socket));
        setInterval(() => socket.send('ping', port, host), 1000);
      }`,
    'quiet.json': { description: 'No faults.', warmup: '1s', duration: '10s' },
  });
  const { exitCode, stderr, readScenarios } = await simulate(cwd, ['./quiet.json'], './udp.mjs');
  expect(exitCode, stderr).toBe(0);
  expect(readScenarios().map(({ state }) => state)).toEqual(['complete']);
});
