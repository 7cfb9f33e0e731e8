/** Tests the choice of the best configuration on results drawn from known true values, and on short runs. */
import { expect, test } from 'vitest';
import type { ScenarioResult } from '../../../base/result.ts';
import { poissonInterval } from '../../../base/stats/intervals.ts';
import { Rng } from '../../../base/stats/random.ts';
import { replaceRowCrashes, SAMPLE_RUN_RESULT } from '../../../dev/testing/results.ts';
import { run } from '../../../index.ts';
import { groupScenarios } from '../totals/summary.ts';
import { chooseBestConfiguration } from './choice.ts';

/**
 * The true false positives per hour and mean detection time in ms of each configuration, from the fastest to
 * the most accurate.
 */
const truth = {
  a: [40, 200],
  b: [3, 300],
  c: [0.8, 400],
  d: [0.1, 500],
  e: [0.1, 510],
  f: [0, 900],
} as const;

type Truth = Readonly<Record<string, readonly [rate: number, time: number]>>;

function runOf(seed: number, hours: number, crashes: number, of: Truth = truth): ScenarioResult {
  const random = new Rng(seed);
  const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
  const phase = 50 * random.float();
  const rows = Object.entries(of).map(([label, [rate, time]]) => {
    const count = eventsIn(hours * rate, random);
    const { low, high } = poissonInterval(count);
    const metrics = {
      false_positives: { value: count },
      false_positive_rate: { value: count / hours, low: low / hours, high: high / hours },
      observed_time: { value: hours },
    };
    const times = Array.from({ length: crashes }, () => [time + phase + 100 * random.normal()]);
    return replaceRowCrashes({ ...scenario.rows[0]!, label, metrics }, times);
  });
  return { ...scenario, invalid: [], warnings: [], rows };
}

function eventsIn(mean: number, random: Rng): number {
  let count = 0;
  for (let at = random.exponential(1); at < mean; at += random.exponential(1)) count++;
  return count;
}

function choose(seed: number, hours: number, crashes: number, of?: Truth) {
  return chooseBestConfiguration(groupScenarios([runOf(seed, hours, crashes, of)])[0]!.configurations);
}

const SEEDS = Array.from({ length: 100 }, (_, seed) => seed);

test('short runs name no winner', () => {
  const kinds = SEEDS.map((seed) => choose(seed, 0.05, 9).kind);
  expect(new Set(kinds)).toEqual(new Set(['too short']));
});

test('every seed names the true winner, as the best or as faster but undecided', () => {
  for (const seed of SEEDS) {
    const { kind, configurations, undecided } = choose(seed, 24, 100);
    expect(kind).toBe('chosen');
    // The false-positive rate of configuration c is just within the budget. Configurations d and e are about
    // equally fast, and 25% slower than c.
    expect(undecided ?? configurations).toMatchObject([{ label: 'c' }]);
    if (undecided)
      expect(['d', 'e']).toEqual(expect.arrayContaining(configurations.map(({ label }) => label)));
  }
});

test('where every setting is often wrong, the one with the fewest false positives wins, or nobody yet', () => {
  const noisy = { a: [400, 200], b: [60, 300], c: [58, 500], d: [40, 900] } as const;
  const chosen = (hours: number): string[] =>
    SEEDS.flatMap((seed) => {
      const choice = choose(seed, hours, 50, noisy);
      return choice.kind === 'chosen' ? choice.configurations.map(({ label }) => label) : [];
    });
  expect(chosen(0.05)).toEqual([]);
  expect(new Set(chosen(3))).toEqual(new Set(['d']));
  expect(chosen(24)).toEqual(SEEDS.map(() => 'd'));
});

const OUTAGE = {
  heartbeat: { interval: '50ms' },
  phases: [
    {
      name: 'cut',
      for: '10s',
      faults: [{ fault: 'partition', from: 'senders', to: 'observers', at: '3.5s', for: '2.5s' }],
    },
    { name: 'crashes', for: '20s', faults: [{ fault: 'crash', node: 'senders' }] },
  ],
};

test.each([
  // The longer timeout wins, because it outlasts most bursts of packet loss.
  ['bursty-loss', 'bursty-loss', '30m', 'fixed timeout=1s'],
  // Both timeouts are shorter than the outage and have the same false positives, so the faster timeout wins.
  ['an outage', OUTAGE, '30m', 'fixed timeout=300ms'],
])('%s: false positives decide, also while the link is silent', async (_, scenario, simulate, best) => {
  const detectors = ['fixed:timeout=300ms', 'fixed:timeout=1s'];
  const { json } = await run({ scenario, detectors, simulate });
  const { metrics } = json.scenarios[0]!.rows.find(({ label }) => label === best)!;
  const falsePositives = metrics['false_positives']!.value!;
  expect(falsePositives).toBeGreaterThan(100);
  const [answer] = json.findings;
  expect(answer).toMatchObject({ kind: 'nobody without false positives', candidate: best, falsePositives });
});

test('says who would be the best if suspicions that the truth policy allows counted', async () => {
  const cut = { fault: 'partition', at: '2s', for: '4s' } as const;
  const phases = [
    { name: 'cut', for: '10s', faults: [cut] },
    { name: 'crash', for: '10s', faults: [{ fault: 'crash', node: 'senders', at: '1s' }] },
  ] as const;
  const { json } = await run({
    scenario: { name: 'cuts', truth: { partitioned: 'suspect' }, phases },
    detectors: ['fixed:timeout=1s', 'fixed:timeout=5s'],
    simulate: '1h',
    budget: '10/h',
  });
  expect(json.findings[0]).toMatchObject({
    kind: 'fastest without false positives',
    candidate: 'fixed timeout=1s',
    ifCounted: { allowed: ['partitioned'], candidates: ['fixed timeout=5s'] },
  });
});

test('many short scenarios rule out together what none does alone, but not one of two equal settings', () => {
  const left = (seed: number, of: Truth): string[] => {
    const short = Array.from({ length: 100 }, (_, i) => ({
      ...runOf(100 * seed + i, 0.03, 1, of),
      id: `t${i}`,
    }));
    const choice = chooseBestConfiguration(groupScenarios(short)[0]!.configurations);
    return choice.kind === 'nobody' ? [] : choice.configurations.map(({ label }) => label).sort();
  };
  for (const seed of SEEDS.slice(0, 10)) {
    expect(left(seed, { noisy: [8, 200], quiet: [0, 900] })).toEqual(['quiet']);
    expect(left(seed, { a: [0.5, 200], b: [0.5, 200] })).toEqual(['a', 'b']);
  }
});
