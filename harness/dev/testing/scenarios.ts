/** Test helpers that build small scenarios and generate random scenarios. */
import { fc, test as prop } from '@fast-check/vitest';
import type { Scenario } from '../../base/model/scenario.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import type { UnsupportedCapabilityCheck } from '../../run/cluster/capabilities.ts';
import { planTrials } from '../../run/scenario/plan.ts';
import { type FaultInput, type ScenarioInput, scenarioSchema } from '../../run/scenario/schema.ts';

type ScenarioOverrides = Partial<ScenarioInput>;

const BASE_SCENARIO: ScenarioInput = {
  description: 'a test',
  topology: { shape: 'star', senders: 3 },
  heartbeat: { interval: '100ms' },
  warmup: '1s',
  phases: [{ name: 'only', for: '10s' }],
};

export function buildTestScenario(overrides: ScenarioOverrides = {}): Scenario {
  return { ...scenarioSchema.parse({ ...BASE_SCENARIO, ...overrides }), name: 'test', file: 'test.yaml' };
}

export function planTestTrials(
  overrides: ScenarioOverrides = {},
  seed = 42,
  refuses: UnsupportedCapabilityCheck = () => undefined,
) {
  const { problems, ...trials } = planTrials(buildTestScenario(overrides), seed, refuses);
  return { plans: buildAllTrialPlans(trials), problems };
}

/** Returns the plan of a scenario's first trial. Throws if the scenario has problems. */
export function planFirstTestTrial(overrides: ScenarioOverrides = {}, seed = 42) {
  const { plans, problems } = planTestTrials(overrides, seed);
  if (problems.length > 0) throw new Error(JSON.stringify(problems));
  return plans[0]!;
}

// Arbitraries for random simulated scenarios with any combination of faults.

const ms = (min: number, max: number) =>
  fc.integer({ min: min / 10, max: max / 10 }).map((tens) => `${10 * tens}ms`);
const once = fc.record({ at: ms(0, 2000), for: ms(50, 1500) });
const anyLinks = fc.constantFrom({ from: 'all', to: 'all' }, { from: 'n1', to: 'all' });
const anyNode = fc.constantFrom({ node: 'n1' }, { node: 'n2' }, { node: 'observers' }, { node: 'all' });
const anyPartitionKind = fc.constantFrom('drop', 'hold', 'refuse');
const anyDistribution = fc.constantFrom('exponential:mean=40ms', 'pareto:scale=5ms,shape=1.1', '120ms');

const faultOn = (place: fc.Arbitrary<object>, params: fc.Arbitrary<object>): fc.Arbitrary<FaultInput> =>
  fc.tuple(once, place, params).map((parts) => Object.assign({}, ...parts) as FaultInput);
const onLinks = (params: fc.Arbitrary<object>): fc.Arbitrary<FaultInput> => faultOn(anyLinks, params);
const onNode = (params: fc.Arbitrary<object>): fc.Arbitrary<FaultInput> => faultOn(anyNode, params);

const latency = fc
  .tuple(fc.integer({ min: 10, max: 300 }), fc.integer({ min: 0, max: 100 }))
  .map(([delay, jitterPercent]) => ({
    fault: 'latency',
    delay: `${delay}ms`,
    jitter: `${Math.floor((delay * jitterPercent) / 100)}ms`,
  }));

const anyFault: fc.Arbitrary<FaultInput> = fc.oneof(
  onLinks(latency),
  onLinks(anyDistribution.map((law) => ({ fault: 'latency', law }))),
  onLinks(fc.record({ fault: fc.constant('ramp'), start: ms(0, 200), end: ms(10, 600) })),
  onLinks(fc.record({ fault: fc.constant('spike'), peak: ms(10, 900) })),
  onLinks(fc.constantFrom('5%', '30%', '100%').map((rate) => ({ fault: 'loss', rate }))),
  onLinks(fc.record({ fault: fc.constant('burst-loss'), good: ms(20, 900), bad: ms(10, 500) })),
  onLinks(fc.record({ fault: fc.constant('partition'), kind: anyPartitionKind })),
  onLinks(
    fc.record({ fault: fc.constant('flapping'), kind: anyPartitionKind, down: ms(20, 400), up: ms(20, 400) }),
  ),
  onLinks(fc.constant({ fault: 'reset' })),
  onLinks(
    fc.constantFrom(1, 2, 20).map((kilobytesPerSecond) => ({ fault: 'bandwidth', kilobytesPerSecond })),
  ),
  onLinks(anyDistribution.map((after) => ({ fault: 'duplicate', rate: '40%', after }))),
  onLinks(anyDistribution.map((by) => ({ fault: 'reorder', rate: '20%', by }))),
  onNode(fc.constantFrom('pause', 'stall', 'crash').map((fault) => ({ fault }))),
  onNode(fc.constantFrom('30ms', 'exponential:mean=60ms').map((work) => ({ fault: 'slow', work }))),
  once.map((when) => ({ fault: 'busy', cores: 2, ...when }) as FaultInput),
);

const anyClock: fc.Arbitrary<FaultInput> = fc.oneof(
  onNode(fc.constantFrom(-100_000, -200, 50_000).map((ppm) => ({ fault: 'clock-drift', ppm }))),
  onNode(
    fc.record({
      fault: fc.constant('clock-jump'),
      by: ms(10, 900),
      direction: fc.constantFrom('forward', 'back'),
    }),
  ),
);

const anyFaults: fc.Arbitrary<FaultInput[]> = fc.array(
  fc.oneof({ arbitrary: anyFault, weight: 4 }, { arbitrary: anyClock, weight: 1 }),
  { maxLength: 5 },
);

const anyVirtual: fc.Arbitrary<NonNullable<ScenarioInput['simulated']>> = fc.record({
  delay: fc.constantFrom(
    '0ms',
    'exponential:mean=150us,shift=250us',
    'exponential:mean=10ms',
    '120ms',
    'lognormal:median=700ms,sigma=0.5',
    'pareto:scale=20ms,shape=0.7',
  ),
  lag: fc.constantFrom('0ms', '0ms', 'exponential:mean=5ms', '20ms'),
  restart: fc.constantFrom('0ms', '0ms', '300ms', 'exponential:mean=500ms'),
});

/** Generates six-second scenarios with random faults, none of them in the one-second warm-up. */
export function scenarioArbitrary(...intervals: string[]): fc.Arbitrary<Partial<ScenarioInput>> {
  return fc
    .record({
      topology: fc.constantFrom<ScenarioInput['topology'][]>(
        { shape: 'star', senders: 2 },
        { shape: 'all-to-all', nodes: 3 },
      ),
      interval: fc.constantFrom(...intervals),
      transport: fc.constantFrom<('oneshot' | 'stream')[]>('oneshot', 'stream'),
      simulated: anyVirtual,
      faults: anyFaults,
    })
    .map(({ interval, transport, faults, ...overrides }) => ({
      ...overrides,
      heartbeat: { interval, transport },
      warmup: '1s',
      phases: [{ name: 'any', for: '5s', faults }],
    }));
}

// Property tests use a fixed seed by default. Set FUZZ_SEED to `random` or to a number to try other cases.

const fuzzSeed = process.env['FUZZ_SEED'];
fc.configureGlobal({ seed: fuzzSeed === 'random' ? Date.now() : Number(fuzzSeed ?? 42) });

export { fc, prop };
