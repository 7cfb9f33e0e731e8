/** Tests the verdicts of live connection trials that need punctual timers. */
import { expect, test } from 'vitest';
import {
  HEALED_PHASE,
  HEARTBEAT_SETTINGS,
  HEARTBEAT_SOURCE,
  RESET_PHASES,
  runPhases,
  SILENT_PHASES,
  THREE_CLIENTS,
} from '../../../dev/testing/across-tiers/connection-phases.ts';

test('a healthy heartbeat detects dead peers, recovers, and drops a connection only in silence', async () => {
  const crash = { fault: 'crash', node: 'senders', exact: true };
  const { scenario, falsePositives, expectations } = await runPhases(HEARTBEAT_SOURCE, HEARTBEAT_SETTINGS, {
    silent: SILENT_PHASES,
    excused: SILENT_PHASES,
    reset: RESET_PHASES,
    crash: [{ name: 'down', for: '5s', faults: [crash] }, HEALED_PHASE],
    shutdown: [{ name: 'down', for: '5s', faults: [{ fault: 'shutdown', node: 'client' }] }, HEALED_PHASE],
    host: [{ name: 'down', for: '5s', faults: [{ ...crash, sockets: 'silent' }] }, HEALED_PHASE],
    frozen: [{ name: 'frozen', for: '5s', faults: [{ fault: 'pause', node: 'client' }] }, HEALED_PHASE],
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
  expect(scenario('crash').rows[0]!.figures.typical).toBeLessThan(scenario('host').rows[0]!.figures.typical!);
  expect(scenario('host').rows[0]!.figures.typical).toBeGreaterThan(1500);
});

test('a timer that outlives its connection is a false positive', async () => {
  const leak = await runPhases(HEARTBEAT_SOURCE, `${HEARTBEAT_SETTINGS},leaksTimer=true`, {
    excused: RESET_PHASES,
  });
  expect(leak.falsePositives('excused')[0]).toBeGreaterThan(0);
  expect(leak.exitCode).toBe(1);
});
/** Cuts off one client and then another, each of which reconnects. */
const SILENT_IN_TURN = [2, 3].flatMap((n) => [
  {
    name: `silent-${n}`,
    for: '4s',
    faults: [{ fault: 'partition', from: `client${n}`, to: 'server' }],
    expect: [{ suspected: { nodes: `client${n}` } }, { trusted: { nodes: ['client1', `client${5 - n}`] } }],
  },
  { ...HEALED_PHASE, name: `healed-${n}`, for: '2s' },
]);

test('the server has an opinion of each client, also after they reconnect', async () => {
  const excused = [RESET_PHASES[0]!, ...SILENT_IN_TURN];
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
    runPhases(THREE_CLIENTS, HEARTBEAT_SETTINGS, { excused }),
    runPhases(dropsAll, HEARTBEAT_SETTINGS, { excused }),
  ]);
  expect(healthy.expectations('excused')).toEqual(Array(6).fill('pass'));
  expect(healthy.falsePositives('excused')).toEqual([0]);
  expect(broken.falsePositives('excused')[0]).toBeGreaterThanOrEqual(2);
  expect([healthy.exitCode, broken.exitCode]).toEqual([0, 1]);
});
