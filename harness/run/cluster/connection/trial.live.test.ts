import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { ScenarioResult } from '../../../base/result.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../../dev/testing/cli.ts';

const HEARTBEAT = readFileSync(
  new URL('../../../dev/testing/subjects/heartbeat.js', import.meta.url),
  'utf8',
);
/** A long timeout, so that the trials stay valid while the tests of this file run side by side. */
const SETTINGS = 'interval=500ms,timeout=2s';

const root = mkdtempSync(join(tmpdir(), 'flatline-connection-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Runs scenarios, each given by its phases, with the threshold that allows no false positive. */
async function run(source: string, settings: string, phasesByName: Record<string, object[]>) {
  const cwd = mkdtempSync(join(root, 'run-'));
  writeFileSync(join(cwd, 'heartbeat.mjs'), source);
  const files = Object.entries(phasesByName).map(([name, phases]) => {
    const thresholds = { false_positives: '<= 0' };
    const truth = { partitioned: name === 'excused' ? 'suspect' : 'trust' };
    const scenario = {
      description: name,
      truth,
      stretch: false,
      warmup: '200ms',
      trials: 1,
      phases,
      thresholds,
    };
    writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify(scenario));
    return `./${name}.yaml`;
  });
  const flags = ['--system', `./heartbeat.mjs:${settings}`, '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await spawnFlatline(['run', ...files, ...flags], { cwd });
  const scenario = (name: string): ScenarioResult =>
    readLatestResult(cwd).scenarios.find((found) => found.name === name)!;
  const falsePositives = (name: string) => scenario(name).rows.map(({ figures }) => figures.falsePositives);
  const expectations = (name: string) =>
    scenario(name).checks.flatMap(({ kind, verdict }) => (kind === 'expectation' ? verdict : []));
  return { exitCode, stderr, scenario, falsePositives, expectations };
}

const SILENCE = { fault: 'partition', from: 'all', to: 'all' };
const SUSPECTED = [{ suspected: { nodes: 'all', within: '4s' } }];
const HEALED = { name: 'healed', for: '4s', expect: [{ trusted: { nodes: 'all' } }] };
const SILENT = [{ name: 'silent', for: '5s', faults: [SILENCE], expect: SUSPECTED }, HEALED];
const RESET = [{ name: 'reset', for: '1s', faults: [{ fault: 'reset', from: 'all', to: 'all' }] }, HEALED];

test.concurrent('a healthy heartbeat detects dead peers, recovers, and drops a connection only in silence', async () => {
  const crash = { fault: 'crash', node: 'senders', exact: true };
  const { scenario, falsePositives, expectations } = await run(HEARTBEAT, SETTINGS, {
    silent: SILENT,
    excused: SILENT,
    reset: RESET,
    crash: [{ name: 'down', for: '5s', faults: [crash] }, HEALED],
    shutdown: [{ name: 'down', for: '5s', faults: [{ fault: 'shutdown', node: 'client' }] }, HEALED],
    host: [{ name: 'down', for: '5s', faults: [{ ...crash, sockets: 'silent' }] }, HEALED],
    frozen: [{ name: 'frozen', for: '5s', faults: [{ fault: 'pause', node: 'client' }] }, HEALED],
    slow: [
      { name: 'slow', for: '9s', faults: [{ fault: 'latency', from: 'server', to: 'client', delay: '5s' }] },
    ],
  });
  for (const name of ['silent', 'excused', 'reset', 'crash', 'shutdown', 'host', 'frozen', 'slow'])
    expect(scenario(name).invalid, name).toEqual([]);
  expect(expectations('silent')).toEqual(['pass', 'pass']);
  // The default truth policy does not excuse a partition or a pause. Both ends report the one drop.
  expect(falsePositives('silent')).toEqual([1]);
  expect(falsePositives('frozen')).toEqual([1]);
  expect(falsePositives('slow')[0]).toBeGreaterThan(0);
  for (const name of ['excused', 'reset', 'crash', 'shutdown', 'host'])
    expect(falsePositives(name), name).toEqual([0]);
  for (const name of ['reset', 'frozen']) expect(expectations(name), name).toEqual(['pass']);
  const { processes } = scenario('reset').rows[0]!.figures;
  expect(processes!.megabytes).toBeGreaterThan(20);
  expect(processes!.cpuShare).toBeGreaterThan(0);
  expect(scenario('shutdown').rows[0]!.figures).toMatchObject({ crashes: 1, unnoticed: 0 });
  expect(scenario('crash').rows[0]!.figures.typical).toBeLessThan(1000);
  expect(scenario('host').rows[0]!.figures.typical).toBeGreaterThan(1500);
});

test.concurrent('a timer that outlives its connection is a false positive', async () => {
  const leak = await run(HEARTBEAT, `${SETTINGS},leaksTimer=true`, { excused: RESET });
  expect(leak.falsePositives('excused')[0]).toBeGreaterThan(0);
  expect(leak.exitCode).toBe(1);
});

test.concurrent('a client that connects while a command is still starting again is not lost', async () => {
  const program = `require('net').createServer((socket) => {
    console.log('up');
    socket.on('error', () => {}).on('data', () => socket.write('hello\\n'));
  }).listen({port}, '{host}')`;
  const command = JSON.stringify([process.execPath, '-e', program]);
  const source = `${HEARTBEAT.replace('export async function server', 'async function unused')}
    export const server = { command: ${command}, up: /^up/, down: /^down/ };`;
  const crash = { fault: 'crash', node: 'server', exact: true };
  const { scenario, expectations } = await run(source, SETTINGS, {
    it: [{ name: 'down', for: '1s', faults: [crash] }, HEALED],
  });
  expect(expectations('it')).toEqual(['pass']);
  const { traffic, processes } = scenario('it').rows[0]!.figures;
  expect(traffic!.wireBytes).toBeGreaterThan(0);
  expect(processes!.megabytes).toBeGreaterThan(20);
});

test.concurrent('only the watchers must detect silence', async () => {
  const blindServer = HEARTBEAT.replace(
    '(socket) => watch(socket, context, options)',
    '(socket) => watch(socket, context, { ...options, neverChecks: true })',
  );
  const [both, client] = await Promise.all([
    run(blindServer, SETTINGS, { it: SILENT }),
    run(`${blindServer}\nexport const watchers = ['client'];`, SETTINGS, { it: SILENT }),
  ]);
  expect(both.expectations('it')).toEqual(['fail', 'pass']);
  expect(client.expectations('it')).toEqual(['pass', 'pass']);
});

test.concurrent('late timers repeat a trial twice, and then make it invalid', async () => {
  const block = 'setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800), 300);';
  const source = HEARTBEAT.replace('isUp = true;', `isUp = true; ${block}`);
  const { exitCode, stderr, scenario } = await run(source, 'interval=100ms,timeout=300ms', {
    it: [{ name: 'idle', for: '2s' }],
  });
  expect(stderr.match(/repeating a trial/g)).toHaveLength(2);
  expect(scenario('it').invalid).toEqual([expect.stringContaining('the scenario tolerates 100ms')]);
  expect(exitCode).toBe(3);
});

test.concurrent('a client that never connects ends the run with an error', async () => {
  const source = HEARTBEAT.replace(
    'export function client(',
    'export function client() {}\nfunction unused(',
  );
  const { exitCode, stderr } = await run(source, SETTINGS, { it: RESET });
  expect(stderr).toContain('the client did not connect within 15');
  expect(exitCode).toBe(64);
});

test.concurrent('a scenario that needs a missing send function is skipped, not interrupted', async () => {
  const traffic = { fault: 'traffic', node: 'client', bytes: 20, perSecond: 8 };
  const { exitCode, stderr, scenario } = await run(
    HEARTBEAT.replace('up(socket, send)', 'up(socket)'),
    SETTINGS,
    {
      sends: [{ name: 'sends', for: '1s', faults: [traffic] }],
      quiet: [{ name: 'quiet', for: '1s' }],
    },
  );
  expect(scenario('sends')).toBeUndefined();
  expect(stderr).toContain('✓ quiet');
  expect(stderr).not.toContain('✗');
  expect(exitCode).toBe(0);
});

test.concurrent('a sweep delays and checks each configuration by its own timeout', async () => {
  const delay = { fault: 'latency', from: 'server', to: 'client', delay: '0.7 timeout' };
  const expected = [{ suspected: { nodes: 'all', within: '1.4 promise' } }];
  const { scenario, falsePositives, expectations } = await run(HEARTBEAT, 'interval=500ms,timeout=2s|5s', {
    slow: [{ name: 'slow', for: '1.5 promise', faults: [delay] }],
    excused: [{ name: 'silent', for: '1.5 promise', faults: [SILENCE], expect: expected }],
  });
  expect(falsePositives('slow')).toEqual([0, 0]);
  expect(expectations('excused')).toEqual(['pass', 'pass']);
  expect(
    scenario('excused').checks.flatMap(({ condition }) => /within (\S+)/.exec(condition)?.[1] ?? []),
  ).toEqual(['3.5s', '7.7s']);
  // Both ends observe for 1.5 promises.
  expect(scenario('slow').rows.map(({ figures }) => figures.observedTime)).toEqual([7500, 16_500]);
});

const THREE_CLIENTS = `${HEARTBEAT}\nexport const clients = 3;`;
/** Cuts off one client and then another, each of which reconnects. */
const SILENT_IN_TURN = [2, 3].flatMap((n) => [
  {
    name: `silent-${n}`,
    for: '4s',
    faults: [{ fault: 'partition', from: `client${n}`, to: 'server' }],
    expect: [{ suspected: { nodes: `client${n}` } }, { trusted: { nodes: ['client1', `client${5 - n}`] } }],
  },
  { ...HEALED, name: `healed-${n}`, for: '2s' },
]);

test('the server has an opinion of each client, also after they reconnect', async () => {
  const excused = [RESET[0]!, ...SILENT_IN_TURN];
  const dropsAll = THREE_CLIENTS.replace(
    '(socket) => watch(socket, context, options)',
    `(socket) => {
      (globalThis.all ??= []).push(socket);
      const down = (lost, reason) => {
        context.down(lost, reason);
        if (reason === 'heartbeat timeout') for (const other of all) other.destroy();
      };
      watch(socket, { ...context, down }, options);
    }`,
  );
  const [healthy, broken] = await Promise.all([
    run(THREE_CLIENTS, SETTINGS, { excused }),
    run(dropsAll, SETTINGS, { excused }),
  ]);
  expect(healthy.expectations('excused')).toEqual(Array(6).fill('pass'));
  expect(healthy.falsePositives('excused')).toEqual([0]);
  expect(broken.falsePositives('excused')[0]).toBeGreaterThanOrEqual(2);
  expect([healthy.exitCode, broken.exitCode]).toEqual([0, 1]);
});

test('a command names its clients by their addresses, and any other name makes the trial invalid', async () => {
  const withServer = (name: string): string => {
    const program = `require('net').createServer((socket) => {
      const name = ${name};
      console.log('up ' + name);
      socket.on('error', () => {}).on('close', () => console.log('down ' + name));
      socket.on('data', () => socket.write('hello\\n'));
    }).listen({port}, '{host}')`;
    const command = JSON.stringify([process.execPath, '-e', program]);
    return `${THREE_CLIENTS.replace('export async function server', 'async function unused')}
      export const server = { command: ${command}, up: /^up (?<peer>.+)/, down: /^down (?<peer>.+)/ };`;
  };
  const it = [
    {
      name: 'down',
      for: '2s',
      faults: [{ fault: 'crash', node: 'client2', exact: true }],
      expect: [{ suspected: { nodes: 'client2' } }, { trusted: { nodes: ['client1', 'client3'] } }],
    },
  ];
  const [byAddress, byName] = await Promise.all([
    run(withServer("socket.remoteAddress + ':' + socket.remotePort"), SETTINGS, { it }),
    run(withServer('crypto.randomUUID()'), SETTINGS, { it }),
  ]);
  expect(byAddress.expectations('it')).toEqual(['pass', 'pass']);
  expect(byName.scenario('it').invalid).toContainEqual(
    expect.stringContaining('cannot tell the clients apart'),
  );
  expect(byName.exitCode).toBe(3);
});
