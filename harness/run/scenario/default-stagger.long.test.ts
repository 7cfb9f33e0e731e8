import { expect, test } from 'vitest';
import type { FaultEvent } from '../../base/model/fault.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';
import type { FaultInput, ScenarioInput } from './schema.ts';

const PAUSES = { fault: 'pause', node: 'senders', for: '2s', every: '10s' } as const;
const FLAPPING = { fault: 'flapping', down: '2s', up: '8s' } as const;

function buildScenario(...faults: FaultInput[]): ScenarioInput {
  return {
    heartbeat: { interval: '1s' },
    topology: { shape: 'star', senders: 2 },
    warmup: '10s',
    duration: '1h',
    faults,
  };
}

async function planEvents(...faults: FaultInput[]): Promise<readonly FaultEvent[]> {
  return (await loadScenario(buildScenario(...faults), SIMULATED_CAPABILITIES)).planOf(0).faultEvents;
}

/** Returns the distinct start times of a fault, counted from the end of the warm-up. */
async function planStarts(fault: FaultInput): Promise<number[]> {
  return [...new Set((await planEvents(fault)).map(({ from }) => from - 10_000))];
}

test.each<FaultInput>([PAUSES, FLAPPING, { fault: 'loss', rate: '50%', for: '2s', every: '10s' }])(
  'a repeated $fault hits its targets together, at every point between two heartbeats',
  async (fault) => {
    const delays = (await planStarts(fault)).map((start, i) => start - 10_000 * i);
    expect(delays).toHaveLength(360);
    const fifths = Map.groupBy(delays, (delay) => Math.floor(delay / 200));
    expect([...fifths.keys()].sort()).toEqual([0, 1, 2, 3, 4]);
    for (const { length } of fifths.values()) expect(length).toBeGreaterThan(45);
    for (const { from, until } of await planEvents(fault)) expect(until - from).toBeCloseTo(2000, 2);
  },
);

test.each<FaultInput>([
  { ...PAUSES, at: '0s' },
  { ...PAUSES, times: 360 },
  { ...PAUSES, staggered: false },
  { ...FLAPPING, staggered: false },
  { ...PAUSES, fault: 'crash', exact: true },
])('%j keeps its exact times', async (fault) => {
  expect(await planStarts(fault)).toEqual(Array.from({ length: 360 }, (_, i) => 10_000 * i));
});

test('`staggered: true` gives each target its own times', async () => {
  expect((await planStarts({ ...PAUSES, staggered: true })).length).toBeGreaterThan(700);
});

test('pauses of random length never overlap', async () => {
  const pauses = await planEvents({ ...PAUSES, node: 'n1', for: { mean: '4s' } });
  expect(pauses.filter(({ from }, i) => i > 0 && from <= pauses[i - 1]!.until)).toEqual([]);
});

test('two entries that alternate on a node keep all their occurrences', async () => {
  const stalls = { ...PAUSES, fault: 'stall' } as const;
  expect(await planEvents(stalls, { ...stalls, at: '5s' })).toHaveLength(2 * 2 * 360);
});

test.each([42, 1, 2])('a pause in step with the heartbeat proves no rate, with the seed %d', async (seed) => {
  // A pause of 2 s trips a timeout of 2.8 s if it begins in the last fifth of an interval: 72 times an hour.
  const { rows, checks } = await scoreSimulatedScenario({
    ...buildScenario(PAUSES),
    seed,
    trials: 2,
    detectors: ['fixed:timeout=2800ms|3500ms'],
    thresholds: { false_positive_rate: '< 2/h' },
  });
  expect(checks.map(({ verdict }) => verdict)).toEqual(['fail', 'pass']);
  expect(rows[0]!.figures.perHour.value).toBeGreaterThan(55);
  expect(rows[0]!.figures.perHour.value).toBeLessThan(90);
});
