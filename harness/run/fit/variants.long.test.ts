import { expect, test } from 'vitest';
import { sumBy } from '../../base/stats/arrays.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { defineFault } from '../../catalogue/faults/define.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from '../scenario/load.ts';
import { planTuning } from './tuning-plan.ts';

async function planVariants(keys, detector = 'fixed') {
  const scenario = { name: 'network', heartbeat: { interval: '1s' }, warmup: '10s', ...keys };
  const flags = { fit: true, detectors: parseDetectorInputs([detector], '.') };
  const planned = await loadScenario(scenario, SIMULATED_CAPABILITIES, flags);
  const { tuning } = await planTuning([planned], 1);
  const findPlan = (wanted) => tuning.find(({ variant }) => variant === wanted)?.planOf(0);
  return {
    milder: planned.fitting.milder,
    written: findPlan(undefined),
    rarer: findPlan('rarer faults'),
    quiet: findPlan('quiet start'),
  };
}

/** A user's fault that delays by 500 ms for two seconds, with gaps that `drawGap` gives. */
const defineStutter = (drawGap) =>
  defineFault({
    name: 'stutter',
    description: 'delays heartbeats now and then',
    target: 'link',
    params: {},
    effects(_, { links, for: length, random }) {
      const effect = { kind: 'impairment', links, impairment: { delay: 500 } };
      const effects = [];
      for (let from = 0; from < length; from += 2000 + drawGap(random))
        effects.push({ from, until: from + 2000, effect });
      return effects;
    },
  });

test.each([
  ['random pauses', { fault: 'pause', node: 'senders', every: { mean: '20s' }, for: '300ms' }],
  ['periodic pauses', { fault: 'pause', node: 'senders', every: '20s', for: '300ms' }],
  ['repeated spells of loss', { fault: 'loss', rate: '30%', every: { mean: '20s' }, for: '1s' }],
  ['bursts', { fault: 'burst-loss', good: '20s', bad: '2s', lossBad: '30%' }],
  ['flaps', { fault: 'flapping', down: '1s', up: '6s' }],
  ['a user’s episodes', { fault: defineStutter((random) => random.exponential(20_000)) }],
])('%s become ten times rarer, and keep their size', async (_, fault) => {
  const { written, rarer } = await planVariants({ duration: '3h', faults: [fault] });
  const meanLength = ({ faultEvents, end }) =>
    sumBy(faultEvents, ({ from, until }) => Math.min(until, end) - from) / faultEvents.length;
  expect(Math.abs(rarer.faultEvents.length / written.faultEvents.length - 0.1)).toBeLessThan(0.025);
  expect(Math.abs(meanLength(rarer) / meanLength(written) - 1)).toBeLessThan(0.25);
  expect(rarer.faultEvents[0].effect.impairment).toEqual(written.faultEvents[0].effect.impairment);
});

const LAW = 'lognormal:median=80ms,sigma=0.5';
const MIXED = {
  background: [
    { fault: 'latency', delay: '20ms', jitter: '10ms' },
    { fault: 'latency', law: LAW },
    { fault: 'loss', rate: '10%' },
    { fault: 'reorder', rate: '20%', by: '2s' },
  ],
  phases: [
    { name: 'learning', for: '90s', score: false },
    { name: 'service', for: '1h', faults: [{ fault: 'pause', node: 'n1', at: '5s', for: '3s' }] },
  ],
};

test('probabilities fall to a tenth, while latency and a single event stay', async () => {
  const { rarer } = await planVariants(MIXED);
  expect(rarer.faultEvents.map(({ effect }) => effect.impairment ?? effect)).toMatchObject([
    { delay: 20, jitter: 10 },
    { draws: [{ share: 1, law: LAW }] },
    { loss: 0.01 },
    { draws: [{ share: 0.02 }] },
    { kind: 'paused' },
  ]);
});

test.each([
  ['phi', 1100],
  ['akka:window=5000', 5000],
])(
  'for %s, only latency acts during %i unscored heartbeats, with less jitter',
  async (detector, heartbeats) => {
    const { quiet } = await planVariants(MIXED, detector);
    const onset = 1000 * heartbeats;
    expect(quiet.phases).toEqual([{ name: 'service', from: onset, until: onset + 3_600_000, score: true }]);
    expect(quiet.faultEvents.map(({ fault, from }) => [fault, from - onset])).toEqual([
      ['latency', -onset],
      ['latency', -onset],
      ['latency', 0],
      ['latency', 0],
      ['loss', 0],
      ['reorder', 0],
      ['pause', 5000],
    ]);
    expect(quiet.faultEvents.slice(0, 2)).toMatchObject([
      { until: onset, effect: { impairment: { delay: 20, jitter: 2 } } },
      { until: onset, effect: { impairment: { draws: [{ law: expect.stringMatching(/^empirical:/) }] } } },
    ]);
  },
);

test('a random fault that never stops is named, because it cannot be made rarer', async () => {
  const fault = defineStutter((random) => -random.float());
  const { milder } = await planVariants({ duration: '10m', faults: [{ fault }] });
  expect(milder).toEqual({ kind: 'derived', variants: ['quiet start'], unchangedFaults: ['stutter'] });
});
