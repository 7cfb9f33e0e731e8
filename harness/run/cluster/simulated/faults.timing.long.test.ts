/** Tests the exact effects of the link faults that only simulated clusters can inject. */
import { describe, expect, test } from 'vitest';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import { dropStaleHeartbeats } from '../../../candidates/replay/fresh.ts';
import {
  arithmeticMean,
  getFirstLinkHeartbeats,
  kolmogorovSmirnovDistance,
  listHeartbeatDelays,
  simulateSingleSender,
  type TestFaultInput,
} from '../../../dev/testing/simulated.ts';
import { collectDeliveryChecks } from '../../../dev/testing/trials.ts';
import { collectSentHeartbeats } from '../../../trace/sent.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

describe('distributions of delay', () => {
  test.each([
    'lognormal:median=5ms,sigma=0.8',
    'pareto:scale=2ms,shape=1.5',
    'normal:mean=6ms,sd=2ms',
    'uniform:min=1ms,max=9ms',
    'empirical:p0=1ms,p50=2ms,p90=3ms,p99=40ms,p100=90ms',
  ])('%s: delays follow it, and the check of fault delivery accepts them', async (law) => {
    const trial = await simulateSingleSender([{ fault: 'latency', law, for: '15s' }]);
    const { at, sentAt } = getFirstLinkHeartbeats(trial);
    const delays = [...at]
      .map((time, i) => time - sentAt[i]!)
      .filter((_, i) => sentAt[i]! > 1000 && sentAt[i]! < 15_000);
    expect(delays.length).toBeGreaterThan(1300);
    // This is a Kolmogorov–Smirnov test. A correct sample exceeds the limit once in a thousand runs.
    expect(kolmogorovSmirnovDistance(delays, parseDistribution(law).tail)).toBeLessThan(
      1.95 / Math.sqrt(delays.length),
    );
    const [delivery] = collectDeliveryChecks(trial).listed;
    expect(delivery).toMatchObject({
      verdict: 'delivered',
      requestedDelay: parseDistribution(law).ofNormal(0),
    });
  });

  test('the check of fault delivery reports other delays', async () => {
    const trial = await simulateSingleSender([
      { fault: 'latency', law: 'uniform:min=10ms,max=30ms', for: '15s' },
    ]);
    // The delay of the link itself is known from unaffected heartbeats.
    const late = trial.observations.map((observation) => ({
      ...observation,
      heard: { ...observation.heard, at: observation.heard.at.map((at) => (at < 16_000 ? at + 9 : at)) },
    }));
    expect(collectDeliveryChecks({ ...trial, observations: late }).listed[0]!.missed).toEqual([
      expect.stringMatching(/^delay: 2\d\.\d ms added instead of 20 ms$/),
    ]);
  });

  test('two equal distributions on a link add up independently', async () => {
    const law = 'exponential:mean=4ms';
    const delays = listHeartbeatDelays(
      await simulateSingleSender([
        { fault: 'latency', law },
        { fault: 'latency', law },
      ]),
    );
    const mean = arithmeticMean(delays);
    expect(mean).toBeCloseTo(8, 0);
    // Each delay has a variance of 16, so the sum has 32. It would be 64 if both used the same random
    // numbers.
    expect(arithmeticMean(delays.map((delay) => (delay - mean) ** 2))).toBeGreaterThan(26);
    expect(arithmeticMean(delays.map((delay) => (delay - mean) ** 2))).toBeLessThan(40);
  });

  test('on transport stream, a late heartbeat delays those behind it', async () => {
    const law = 'exponential:mean=20ms';
    const [observation, stream] = await Promise.all([
      simulateSingleSender([{ fault: 'latency', law }]),
      simulateSingleSender([{ fault: 'latency', law }], {
        heartbeat: { interval: '10ms', transport: 'stream' },
      }),
    ]);
    const seqs = (trial: RecordedTrial) => [...getFirstLinkHeartbeats(trial).seq];
    expect(seqs(stream)).toEqual(seqs(stream).toSorted((a, b) => a - b));
    expect(seqs(observation)).not.toEqual(seqs(observation).toSorted((a, b) => a - b));
    // Over one connection, a heartbeat arrives no earlier than any heartbeat that was sent before it.
    const own = new Map(seqs(observation).map((seq, i) => [seq, getFirstLinkHeartbeats(observation).at[i]!]));
    let latest = 0;
    seqs(stream).forEach((seq, i) => {
      latest = Math.max(latest, own.get(seq) ?? latest);
      if (own.has(seq)) expect(getFirstLinkHeartbeats(stream).at[i]).toBe(latest);
    });
  });

  test('a heartbeat keeps its delay when the fault ends', async () => {
    const trial = await simulateSingleSender([{ fault: 'latency', law: '300ms', for: '5s' }]);
    const { at, sentAt } = getFirstLinkHeartbeats(trial);
    const struck = [...at].filter((_, i) => sentAt[i]! > 1000 && sentAt[i]! < 6000);
    expect(Math.max(...struck)).toBeGreaterThan(6290);
  });

  test('a distribution does not change the random numbers of other faults on the same link', async () => {
    const base: TestFaultInput[] = [
      { fault: 'loss', rate: '20%' },
      { fault: 'duplicate', rate: '30%', after: '2ms' },
      { fault: 'latency', law: 'exponential:mean=1ms' },
    ];
    const plain = await simulateSingleSender(base);
    const more = await simulateSingleSender([...base, { fault: 'latency', law: '3ms', at: '1s', for: '3s' }]);
    const delaysBySlot = (trial: RecordedTrial) => {
      const { at, seq, sentAt } = getFirstLinkHeartbeats(trial);
      const extra = (i: number) => (sentAt[i]! >= 2000 && sentAt[i]! < 5000 ? 3 : 0);
      return [...seq]
        .map((slot, i) => [slot, Math.round(1000 * (at[i]! - sentAt[i]! - (trial === more ? extra(i) : 0)))])
        .toSorted((a, b) => a[0]! - b[0]! || a[1]! - b[1]!);
    };
    expect(delaysBySlot(more)).toEqual(delaysBySlot(plain));
  });
});

test('burst loss has the expected share and mean length of bursts', async () => {
  const trial = await simulateSingleSender([{ fault: 'burst-loss', good: '400ms', bad: '100ms' }], {
    phases: [{ name: 'a', for: '1h', faults: [{ fault: 'burst-loss', good: '400ms', bad: '100ms' }] }],
  });
  const { seq } = getFirstLinkHeartbeats(trial);
  const gaps = [...seq].slice(1).map((slot, i) => slot - seq[i]! - 1);
  const lost = gaps.reduce((a, b) => a + b, 0);
  expect(lost / seq.at(-1)!).toBeCloseTo(0.2, 1);
  // This is the mean number of consecutive losses, given that a lossy period covers at least one heartbeat.
  const expected = 1 / (1 - Math.exp(-0.1));
  expect(arithmeticMean(gaps.filter((gap) => gap > 0))).toBeCloseTo(expected, 0);
});

test('duplicates arrive later, and do not count as sent, lost or new', async () => {
  const faults: TestFaultInput[] = [
    { fault: 'duplicate', rate: '30%', after: 'uniform:min=1ms,max=25ms' },
    { fault: 'loss', rate: '10%' },
  ];
  const trial = await simulateSingleSender(faults);
  const { at, seq, sentAt } = getFirstLinkHeartbeats(trial);
  const times = Map.groupBy([...at.keys()], (i) => seq[i]!);
  const twice = [...times.values()].filter((rows) => rows.length === 2);
  expect([...times.values()].every((rows) => rows.length <= 2)).toBe(true);
  expect(twice.length / [...sentAt].filter((sent) => sent >= 1000).length).toBeCloseTo(0.3 / 1.3, 1);
  const later = twice.map(([first, second]) => at[second!]! - at[first!]!);
  expect(kolmogorovSmirnovDistance(later, parseDistribution('uniform:min=1ms,max=25ms').tail)).toBeLessThan(
    1.95 / Math.sqrt(later.length),
  );
  // Some copies arrive after the next heartbeat.
  expect([...seq].some((slot, i) => i > 0 && slot < seq[i - 1]!)).toBe(true);
  expect(dropStaleHeartbeats(trial.observations[0]!).at.length).toBe(times.size);
  const sent = collectSentHeartbeats(trial, { from: 'n1', to: 'observer' });
  expect([...sent.seq]).toEqual([...sent.seq.keys()]);
  expect(collectDeliveryChecks(trial).listed[0]).toMatchObject({ verdict: 'delivered' });
});

test('reorder delays the expected share, and later heartbeats overtake them', async () => {
  const trial = await simulateSingleSender([{ fault: 'reorder', rate: '20%', by: '35ms' }]);
  const delays = listHeartbeatDelays(trial);
  expect(new Set(delays.map((delay) => Math.round(1000 * delay)))).toEqual(new Set([0, 35_000]));
  expect(delays.filter((delay) => delay > 1).length / delays.length).toBeCloseTo(0.2, 1);
  const { seq } = getFirstLinkHeartbeats(trial);
  const overtaken = seq.length - dropStaleHeartbeats(trial.observations[0]!).at.length;
  // A delayed heartbeat is reordered unless the next three are all delayed as well.
  expect(overtaken / delays.length).toBeCloseTo(0.2 * (1 - 0.2 ** 3), 1);
});
