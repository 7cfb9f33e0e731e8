/** Plans the suite `cluster` for several kinds of system, without running it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { getPartitionedLinks } from '../../base/effects.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { addTcpBackoff } from '../../judge/scoring/programs/trust/calm.ts';
import { listUnconcernedSystems } from '../../judge/scoring/programs/watchers.ts';
import { REAL_SYSTEM_CAPABILITIES, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { findSuite } from './find.ts';
import { NeedsClusterError, NeedsLeaderOrStoreError } from './inapplicable.ts';
import { loadScenario } from './load.ts';
import { inlineRelativeDurations } from './relative-durations.ts';

const { scenarios } = await findSuite('cluster');
const LEASE = "members: 4, store: 'n1', leads: [/acquired/]";
const MEMBERSHIP = 'members: 3';
const LOG = "log: logLines({ suspicion: 'down', suspect: [/(?<peer>.+) down/] }),";

/** The system's allowance is 9 timeouts. */
function writeSystem(fields: string, timeout = '2s'): string {
  const path = join(createTestFolder(), 'system.mjs');
  writeFileSync(
    path,
    `import { defineSystem, logLines, setting } from 'flatline';
export default defineSystem({
  settings: { timeout: setting.duration('${timeout}', 'The timeout.') },
  ${fields === MEMBERSHIP ? LOG : ''}
  run: { ${fields}, start: () => [{ command: ['node', import.meta.filename], ready: /ready/ }] },
});`,
  );
  return path;
}

function plan(name: string, system: string): Promise<PlannedScenario> {
  return loadScenario(name, SIMULATED_CAPABILITIES, {
    systems: { written: [system], folder: '.', where: '' },
  });
}

test('a fixed time can be added to a relative duration', () => {
  const scenario = {
    duration: '2.5 allowance + 30s',
    thresholds: { detection_time: 'max < 1 allowance+5ms' },
  };
  expect(inlineRelativeDurations(scenario, { interval: 100, allowance: 2000 }).value).toMatchObject({
    duration: '35s',
    thresholds: { detection_time: 'max < 2.005s' },
  });
});

test.for([200, 60_000])('with a timeout of %i ms, every scenario leaves time to judge', async (timeout) => {
  const system = writeSystem(LEASE, `${timeout}ms`);
  const allowance = 9 * timeout;
  for (const name of scenarios) {
    const { faultEvents, end, scenario } = (await plan(name, system)).planOf(0);
    const ends = faultEvents
      .filter(({ until }) => Number.isFinite(until))
      // A delay loses no packets, so TCP does not back off.
      .map((event) => (event.fault === 'latency' ? event.until : addTcpBackoff(event, event.effect)));
    expect(scenario.warmup, name).toBeCloseTo(0.6 * allowance);
    expect(end - Math.max(scenario.warmup, ...ends), name).toBeGreaterThan(allowance);
    if (name !== 'lasting-isolation') continue;
    expect(faultEvents[0]!.until - faultEvents[0]!.from).toBeGreaterThan(30_000 + 10 * timeout);
  }
});

test('followers take turns, and are never stores', async () => {
  const { faultEvents } = (await plan('crashes-in-turn', writeSystem(LEASE))).planOf(0);
  expect(faultEvents.map(({ follower }) => follower)).toEqual(
    [0, 1, 2].map((turn) => ({ insteadOf: 'n4', among: ['n4', 'n3', 'n2'], turn })),
  );
});

test.for([
  { fields: 'members: 5, leads: [/elected/]', turns: [0, 1, 2, 3] },
  { fields: LEASE, turns: [0, 1] },
])(
  'a rolling restart of { $fields } covers each follower, and then the leader',
  async ({ fields, turns }) => {
    const { faultEvents } = (await plan('restart-in-turn', writeSystem(fields))).planOf(0);
    expect(faultEvents.map(({ follower }) => follower?.turn)).toEqual([...turns, undefined]);
    expect(faultEvents.at(-1)!.leaderInsteadOf).toBeDefined();
  },
);

test.for([
  { fields: MEMBERSHIP, half: ['n2'] },
  { fields: 'members: 5, leads: [/elected/]', half: ['n1', 'n2'] },
  { fields: LEASE, half: ['n2', 'n3'] },
])('a split of { $fields } separates $half, with the leader, from the rest', async ({ fields, half }) => {
  const { faultEvents, nodes } = (await plan('cluster-split', writeSystem(fields))).planOf(0);
  const [split] = faultEvents;
  const cutOff = getPartitionedLinks(split!.effect).filter(({ from }) => from === split!.leaderInsteadOf);
  expect(nodes.map(({ id }) => id).filter((id) => !cutOff.some(({ to }) => to === id))).toEqual(half);
});

test('scenarios and thresholds about a role need a system that has it', async () => {
  const system = writeSystem(MEMBERSHIP);
  for (const name of [
    'leader-crash',
    'slow-elections',
    'slow-then-cut',
    'lag-then-cut',
    'isolation-then-crash',
    'second-failover',
    'outage-then-crash',
    'store-outage',
    'store-restart',
    'store-clock-steps',
    'owner-cut-off',
  ])
    await expect(plan(name, system), name).rejects.toBeInstanceOf(NeedsLeaderOrStoreError);
  const listMetrics = async (file: string): Promise<string[]> =>
    (await plan('cluster-idle', file)).checks.thresholds.map(({ metric }) => metric);
  expect(await listMetrics(system)).toEqual(['false_positives']);
  expect(await listMetrics(writeSystem(LEASE))).toEqual(['needless_elections']);
});

test('faults on followers do not concern a system whose nodes monitor only their leader', async () => {
  const raft = writeSystem("members: 3, leads: [/elected/], judges: 'leader'");
  expect(listUnconcernedSystems(await plan('follower-crash', raft))).toHaveLength(1);
  expect(listUnconcernedSystems(await plan('clock-steps', raft))).toEqual([]);
  expect(listUnconcernedSystems(await plan('leader-crash', raft))).toEqual([]);
  expect(listUnconcernedSystems(await plan('follower-crash', writeSystem(MEMBERSHIP)))).toEqual([]);
});

test('the frozen coordinator is the store or the first node, and an elected one has its own scenario', async () => {
  const findFrozen = async (fields: string) =>
    (await plan('coordinator-freeze', writeSystem(fields))).planOf(0).faultEvents[0]!.effect;
  expect(await findFrozen(MEMBERSHIP)).toMatchObject({ node: 'n1' });
  expect(await findFrozen(LEASE.replace('n1', 'n3'))).toMatchObject({ node: 'n3' });
  await expect(findFrozen('members: 3, leads: [/elected/]')).rejects.toBeInstanceOf(NeedsLeaderOrStoreError);
});

test('only a built-in scenario in virtual time gets several trials by default', async () => {
  const systems = { written: [writeSystem(LEASE)], folder: '.', where: '' };
  const planned = [
    await loadScenario('leader-freeze', SIMULATED_CAPABILITIES, { systems }),
    await loadScenario('leader-freeze', SIMULATED_CAPABILITIES, { systems, trials: 2 }),
    await loadScenario('leader-freeze', REAL_SYSTEM_CAPABILITIES, { systems }),
    await loadScenario({ duration: '2 allowance' }, SIMULATED_CAPABILITIES, { systems }),
  ];
  expect(planned.map(({ trials }) => trials.length)).toEqual([3, 2, 1, 1]);
});

test('a scenario in allowances needs a cluster', async () => {
  await expect(loadScenario('cluster-idle', SIMULATED_CAPABILITIES)).rejects.toBeInstanceOf(
    NeedsClusterError,
  );
});
