/**
 * Tests that the fast path for independent senders gives exactly the same results as running all events in
 * global order.
 */
import { describe, expect, test } from 'vitest';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import {
  fc,
  planFirstTestTrial,
  planTestTrials,
  prop,
  scenarioArbitrary,
} from '../../../dev/testing/scenarios.ts';
import type { TestFaultInput } from '../../../dev/testing/simulated.ts';
import { findIndependentSenders } from './independent.ts';
import type { ObserverTestHooks } from './push-node.ts';
import { simulateTrial } from './simulate.ts';

const undisturbed = { stopped: () => false, reached: () => undefined };
const idle: ObserverTestHooks = {
  heard: () => undefined,
  froze: () => undefined,
  awake: () => undefined,
  gone: () => undefined,
};

async function expectSameTrial(given: TrialPlan): Promise<void> {
  const usual = await simulateTrial(given, undisturbed);
  // Test hooks (`witness`) turn the fast path off, so all events run in global order.
  const inOrder = await simulateTrial(given, { ...undisturbed, witness: () => idle });
  expect(usual).toEqual(inOrder);
}

prop.prop([scenarioArbitrary('100ms', '30ms'), fc.nat({ max: 1000 })], { numRuns: 40 })(
  'records the same as all events in order',
  async (given, seed) => {
    const { plans, problems } = planTestTrials(given, seed);
    // Some faults cannot be combined.
    fc.pre(problems.length === 0 && findIndependentSenders(plans[0]!).size > 1);
    await expectSameTrial(plans[0]!);
  },
);

test('only senders whose observers may have to put messages in order are not independent', () => {
  const independent = (fault: TestFaultInput): string[] => [
    ...findIndependentSenders(
      planFirstTestTrial({
        topology: { shape: 'star', senders: 3 },
        phases: [{ name: 'a', for: '5s', faults: [fault] }],
      }),
    ),
  ];
  const all = ['observer', 'n1', 'n2', 'n3'];
  expect(independent({ fault: 'crash', node: 'all', for: '1s' })).toEqual(all);
  expect(independent({ fault: 'partition', kind: 'hold', for: '1s' })).toEqual(all);
  expect(independent({ fault: 'pause', node: 'n1', for: '1s' })).toEqual(['observer', 'n1', 'n2', 'n3']);
  expect(independent({ fault: 'slow', node: 'observer', work: '1ms' })).toEqual([]);
  expect(independent({ fault: 'busy', cores: 1 })).toEqual([]);
});

// Batches begin after 1,024 heartbeats, which few drawn scenarios reach.
describe.each(['oneshot', 'stream'])(
  'a long trial over %s records the same as all events in order',
  (transport) => {
    const atRandom = { every: { mean: '15s' }, for: { mean: '1s' } };
    test.each([
      [
        'pauses and crashes',
        [
          { fault: 'pause', node: 'n1', ...atRandom },
          { fault: 'crash', node: 'n2', ...atRandom },
        ],
      ],
      ['pauses on the schedule', [{ fault: 'pause', node: 'senders', every: '7s', for: '300ms' }]],
      ['a crashed observer', [{ fault: 'crash', node: 'observer', ...atRandom }]],
      [
        'loss and jitter',
        [
          { fault: 'loss', rate: '10%' },
          { fault: 'latency', delay: '200ms', jitter: '150ms' },
        ],
      ],
      ['a delay law', [{ fault: 'latency', law: 'lognormal:median=80ms,sigma=1', ...atRandom }]],
      ['reordering', [{ fault: 'reorder', rate: '10%', by: '250ms' }]],
      ['duplicates', [{ fault: 'duplicate', rate: '10%', ...atRandom }]],
      ['partitions', ['drop', 'hold', 'refuse'].map((kind) => ({ fault: 'partition', kind, ...atRandom }))],
      ['a drifting clock', [{ fault: 'clock-drift', node: 'n1', ppm: 500 }]],
    ])('with %s', async (_, faults) => {
      for (const lag of ['0ms', 'uniform:min=0ms,max=1ms', 'exponential:mean=20ms']) {
        const phases = [{ name: 'long', for: '3m', faults }];
        const topology = { shape: 'star', senders: 2 };
        await expectSameTrial(
          planFirstTestTrial({ topology, heartbeat: { transport }, simulated: { lag }, phases }),
        );
      }
    });
  },
);
