import { expect, test } from 'vitest';
import { planRun } from '../../app/config/select.ts';
import { positiveRateSchema } from '../../base/util/rate.ts';
import { planDecidingRun } from './exposure.ts';
import { planTuning } from './tuning-plan.ts';
import { explainUnproven } from './unproven.ts';

// A trial observes one link-day, in 86,400 heartbeats.
const DAY = {
  name: 'day',
  heartbeat: { interval: '1s' },
  topology: { shape: 'star', senders: 12 },
  duration: '2h',
  faults: [{ fault: 'loss', rate: '1%' }],
};

async function planFit(scenario, budget, flags = {}) {
  const { scenarios } = await planRun(undefined, {
    named: [scenario],
    cluster: 'simulated',
    fit: true,
    budget: positiveRateSchema.parse(budget),
    ...flags,
  });
  return { ranking: scenarios[0], plan: await planTuning(scenarios, 1) };
}

test.each([
  ['a budget sets both lengths', '1/day', {}, {}, [50, 50]],
  ['a high budget still needs crashes', '10/h', {}, {}, [8, 8]],
  ['a flag sets only the ranking', '1/day', {}, { trials: 2 }, [50, 2]],
  ['so does the file', '1/day', { observe: '6h' }, {}, [50, 3]],
  ['a threshold on a count does not', '1/day', { thresholds: { missed: '<= 0' } }, {}, [50, 50]],
  ['a live run keeps its length', '1/day', {}, { cluster: 'live' }, [50, 1]],
  [
    'a stricter threshold needs more',
    '1/day',
    { thresholds: { false_positive_rate: '< 1/2d' } },
    {},
    [100, 100],
  ],
  ['tuning grows with a longer run', '1/day', {}, { trials: 100 }, [100, 100]],
  ['but not beyond need', '1/day', {}, { trials: 1000 }, [150, 1000]],
  ['unasked work has a limit', '1/year', {}, {}, [296, 309]],
  ['a length that the user gave lifts it', '1/year', {}, { trials: 600 }, [600, 600]],
])('%s', async (_, budget, keys, flags, expected) => {
  const { ranking, plan } = await planFit({ ...DAY, ...keys }, budget, flags);
  expect([plan.tuning[0].trials.length, ranking.trials.length]).toEqual(expected);
});

test('ranking, tuning and held-out trials have different seeds', async () => {
  const { ranking, plan } = await planFit(DAY, '10/h');
  expect(new Set([ranking, plan.tuning[1], plan.heldOut[0]].map(({ seed }) => seed)).size).toBe(3);
});

// Nine links need 50 / 9 times the budget's period for 50 false positives, and 2% more for their crashes.
test.each([
  ['1/2d', 'run steady-loss --seed 42 --simulate 272h --budget 0.5/day --fit'],
  ['1/month', 'run steady-loss --seed 42 --simulate 4066h --budget 1/month -d fixed:timeout=1s'],
  ['1/3650d', undefined],
])('a budget of %s that was not proven is decided by: %s', async (budget, expected) => {
  const { ranking, plan } = await planFit('steady-loss', budget, { trials: 1 });
  const setting = { argument: 'fixed:timeout=1s', outcome: { kind: 'not proven', provenPerHour: null } };
  const [{ outcome }] = explainUnproven([setting], plan, { perHour: ranking.budget, trialShare: 1 });
  expect(outcome.command?.replace(/^.*? (?=run steady)/, '')).toBe(expected);
});

test('no run is suggested that fits the limit on trials, but would take days', async () => {
  // 20 false positives at this budget need 365,000 trials, with over 30 billion heartbeats.
  const { plan } = await planFit(DAY, '1/50y', { trials: 1 });
  expect(planDecidingRun(plan.costs, 0)).toBeUndefined();
});
