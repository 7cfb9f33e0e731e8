/** Tests how a live trial of a connection system starts, restarts a command, and becomes invalid. */
import { expect, test } from 'vitest';
import {
  HEALED_PHASE,
  HEARTBEAT_SETTINGS,
  HEARTBEAT_SOURCE,
  RESET_PHASES,
  runPhases,
  THREE_CLIENTS,
} from '../../../dev/testing/across-tiers/connection-phases.ts';

/** No timeout ends within a trial, however busy the host is. */
const PATIENT_SETTINGS = 'interval=500ms,timeout=20s';

test('a client that connects while a command is still starting again is not lost', async () => {
  const program = `require('net').createServer((socket) => {
    console.log('up');
    socket.on('error', () => {}).on('data', () => socket.write('hello\\n'));
  }).listen({port}, '{host}')`;
  const command = JSON.stringify([process.execPath, '-e', program]);
  const source = `${HEARTBEAT_SOURCE.replace('export async function server', 'async function unused')}
    export const server = { command: ${command}, up: /^up/, down: /^down/ };`;
  const crash = { fault: 'crash', node: 'server', exact: true };
  const { scenario, expectations } = await runPhases(source, PATIENT_SETTINGS, {
    it: [
      { name: 'down', for: '1s', faults: [crash] },
      { ...HEALED_PHASE, for: '10s' },
    ],
  });
  expect(expectations('it')).toEqual(['pass']);
  const { traffic, processes } = scenario('it').rows[0]!.figures;
  expect(traffic!.wireBytes).toBeGreaterThan(0);
  expect(processes!.megabytes).toBeGreaterThan(20);
});

test('late timers that break a check repeat a trial twice, and then make it invalid', async () => {
  const wait = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800)';
  const source = `${HEARTBEAT_SOURCE.replace('export function client', 'function connectClient')}
    export function client(context, options) {
      setTimeout(() => ${wait}, 1500);
      connectClient(context, options);
    }`;
  const { exitCode, stderr, scenario } = await runPhases(source, 'interval=100ms,timeout=300ms', {
    it: [{ name: 'idle', for: '4s', expect: [{ trusted: { nodes: 'all', within: '1ms' } }] }],
  });
  expect(stderr.match(/repeating a trial/g)).toHaveLength(2);
  expect(scenario('it').invalid).toEqual([expect.stringMatching(/^a busy host: timers were .* late/)]);
  expect(exitCode).toBe(3);
});

test('a client that never connects ends the run with an error', async () => {
  const source = HEARTBEAT_SOURCE.replace(
    'export function client(',
    'export function client() {}\nfunction unused(',
  );
  const { exitCode, stderr } = await runPhases(source, HEARTBEAT_SETTINGS, { it: RESET_PHASES });
  expect(stderr).toContain('the client did not connect within 15');
  expect(exitCode).toBe(64);
});

test('a scenario that needs a missing send function is skipped, not interrupted', async () => {
  const traffic = { fault: 'traffic', node: 'client', bytes: 20, perSecond: 8 };
  const { exitCode, stderr, scenario } = await runPhases(
    HEARTBEAT_SOURCE.replace('up(socket, send)', 'up(socket)'),
    PATIENT_SETTINGS,
    {
      sends: [{ name: 'sends', for: '1s', faults: [traffic] }],
      quiet: [{ name: 'quiet', for: '1s' }],
    },
  );
  expect(scenario('sends')).toBeUndefined();
  expect(scenario('quiet').state).toBe('complete');
  expect(stderr).not.toContain('✗');
  expect(exitCode).toBe(0);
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
    runPhases(withServer("socket.remoteAddress + ':' + socket.remotePort"), PATIENT_SETTINGS, { it }),
    runPhases(withServer('crypto.randomUUID()'), PATIENT_SETTINGS, { it }),
  ]);
  expect(byAddress.expectations('it')).toEqual(['pass', 'pass']);
  expect(byName.scenario('it').invalid).toContainEqual(
    expect.stringContaining('cannot tell the clients apart'),
  );
  expect(byName.exitCode).toBe(3);
});
