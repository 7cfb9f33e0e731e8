/** Tests that every node trusts every other node again after any combination of faults has ended. */
import { describe, expect } from 'vitest';
import { runPatternTestTrial, TEST_HEARTBEAT_INTERVAL_MS } from '../../dev/testing/patterns.ts';
import { fc, planTestTrials, prop } from '../../dev/testing/scenarios.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';
import { patterns } from './index.ts';

const seconds = (min: number, max: number) => fc.integer({ min, max }).map((length) => `${length}s`);
const when = { at: seconds(20, 30), for: seconds(1, 40) };
const some = fc.constantFrom('n1', 'n2', ['n3', 'n4'], 'all');
const onLinks = { ...when, from: some, to: fc.constantFrom('all', 'n5') };
const onNodes = { ...when, node: some };
/** The latest time at which any generated fault ends, in heartbeat intervals. */
const LAST_FAULT_END = 71;
/**
 * The number of intervals after the last fault within which all nodes must trust each other. It is long
 * because SWIM pings a dead node only every 30 intervals.
 */
const MAX_HEALING_INTERVALS = 60;

const anyFault = fc.oneof(
  fc.record({
    ...onLinks,
    fault: fc.constant('partition'),
    kind: fc.constantFrom('drop', 'hold', 'refuse'),
  }),
  fc.record({ ...onLinks, fault: fc.constant('loss'), rate: fc.constantFrom('10%', '50%', '100%') }),
  fc.record({ ...onLinks, fault: fc.constant('latency'), delay: fc.constantFrom('300ms', '3s') }),
  fc.record({ ...onLinks, fault: fc.constant('duplicate'), rate: fc.constant('50%'), after: seconds(0, 2) }),
  fc.record({ ...onLinks, fault: fc.constant('reorder'), rate: fc.constant('30%'), by: seconds(1, 3) }),
  fc.record({ ...onNodes, fault: fc.constantFrom('crash', 'pause', 'stall') }),
  fc.record({
    ...onNodes,
    fault: fc.constant('slow'),
    work: fc.constantFrom('50ms', 'exponential:mean=200ms'),
  }),
  fc.record({
    ...onNodes,
    fault: fc.constant('clock-jump'),
    by: seconds(1, 20),
    direction: fc.constantFrom('forward', 'back'),
  }),
  fc.record({ ...when, fault: fc.constant('busy'), cores: fc.constant(4) }),
) as fc.Arbitrary<FaultInput>;

const anyFaults = fc.array(anyFault, { minLength: 1, maxLength: 4 }).filter(
  // Some faults cannot be combined, so combinations that the planner rejects are skipped.
  (faults) =>
    planTestTrials({
      topology: { shape: 'all-to-all', nodes: 5 },
      heartbeat: { interval: '1s' },
      phases: [{ name: 'only', for: '200s', faults }],
    }).problems.length === 0,
);

describe.each(Object.keys(patterns))('%s', (name) => {
  prop.prop([anyFaults, fc.nat()], { numRuns: 8 })('heals', async (faults, seed) => {
    const length = LAST_FAULT_END + MAX_HEALING_INTERVALS + 20;
    const { disagreeing } = await runPatternTestTrial(name, { nodes: 5, length, seed, faults });
    expect(
      disagreeing(
        'trust',
        (LAST_FAULT_END + MAX_HEALING_INTERVALS) * TEST_HEARTBEAT_INTERVAL_MS,
        length * TEST_HEARTBEAT_INTERVAL_MS,
      ),
    ).toEqual([]);
  });
});
