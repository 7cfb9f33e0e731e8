import { expect, test } from 'vitest';
import type { Ms } from '../../base/model/cluster.ts';
import { planTestTrials } from '../../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../../dev/testing/simulated.ts';
import { createInMemoryTrialSource } from '../../dev/testing/trials.ts';
import { scoreScenario } from '../../judge/scoring/score.ts';
import type { OpinionChange } from '../../trace/trace.ts';
import { createLinkDetectorFactory, type OpinionSource } from './opinions.ts';

const change = (state: OpinionChange['state'], at: Ms): OpinionChange => ({ state, at, exact: at, late: 0 });

test('scores opinions from any source, by the state that counts', async () => {
  const faults = [{ fault: 'crash', node: 'n1', at: '4s' }] as const;
  const { plans } = planTestTrials({
    topology: { shape: 'star', senders: 2 },
    trials: 2,
    phases: [{ name: 'only', for: '10s', faults: [...faults] }],
  });
  const trials = await Promise.all(plans.map(simulateTestTrial));
  /**
   * Returns scripted opinions that declare n1 dead 700 ms after its crash. They also declare n2 dead for 400
   * ms, although n2 is up.
   */
  const invented = (counts: OpinionSource['counts']): OpinionSource => ({
    counts,
    opinionsIn({ plan }, { link }) {
      const crash = plan.faultEvents[0]!.from;
      return link.from === 'n1'
        ? [change('trust', 500), change('suspect', crash + 200), change('dead', crash + 700)]
        : [
            change('trust', 500),
            change('suspect', 3000),
            change('trust', 3100),
            change('suspect', 6000),
            change('dead', 6500),
            change('trust', 6900),
          ];
    },
  });
  const scored = async (counts: OpinionSource['counts']) => {
    const candidates = [{ label: 'invented', detector: 'fixed', params: { timeout: 100 } }];
    const scenario = buildTestPlannedScenario(plans, candidates);
    const { result } = (await scoreScenario(scenario, () => createInMemoryTrialSource(trials), {
      sources: [invented(counts)],
    }))!;
    expect([result.invalid, result.rows.length]).toEqual([[], 1]);
    return result.rows[0]!;
  };
  const dead = await scored('dead');
  expect(dead).toMatchObject({
    label: 'invented',
    crashes: 2,
    metrics: { false_positives: { value: 2 }, already_suspected: { value: 0 }, missed: { value: 0 } },
  });
  expect(dead.metrics['detection_time_mean']!.value).toBeCloseTo(700, 6);
  expect(dead.trials!.suspected.map((blocks) => blocks.reduce((a, b) => a + b, 0))).toEqual([400, 400]);
  // A peer that is declared dead also counts as suspected.
  const suspect = await scored('suspect');
  expect(suspect.metrics['false_positives']!.value).toBe(4);
  expect(suspect.metrics['detection_time_mean']!.value).toBeCloseTo(200, 6);
  expect(suspect.trials!.suspected.map((blocks) => blocks.reduce((a, b) => a + b, 0))).toEqual([1000, 1000]);
});

test('a detector that changes its context does not change that of another', async () => {
  const { plans } = planTestTrials({ phases: [{ name: 'a', for: '1s' }], trials: 1 });
  const trial = await simulateTestTrial(plans[0]);
  const intervals = [];
  const tripling = {
    create(_, context) {
      intervals.push(context.interval);
      context.interval *= 3;
    },
  };
  for (let i = 0; i < 2; i++) createLinkDetectorFactory(trial, trial.plan.links[0], tripling, {})();
  expect(intervals).toEqual([100, 100]);
});
