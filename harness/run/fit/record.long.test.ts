import { expect, test } from 'vitest';
import { sum } from '../../base/stats/arrays.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { CloseCallFinder } from '../../judge/scoring/margins/close-calls.ts';
import { countScoreFalsePositives } from '../../judge/scoring/margins/score.ts';
import { sumSuspicionCounts } from '../../judge/scoring/totals/estimates.ts';
import { buildScoringPlan, TrialScorer } from '../../judge/scoring/trial.ts';
import { SettingReplayer } from '../../judge/tuning/search/replayer.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { simulateTrial } from '../cluster/simulated/simulate.ts';
import { loadScenario } from '../scenario/load.ts';
import { FitPool } from './pool.ts';
import { joinTuningTrials, recordScenarios } from './record.ts';

const detectors = parseDetectorInputs(
  [
    'fixed:timeout=250ms|5s',
    'chen:alpha=150ms',
    'phi:threshold=3,minStd=5ms,maxTimeout=320ms',
    'phi:minStd=10ms,samples=skip-if-suspected',
    'akka:minStd=10ms,pause=50ms,firstEstimate=100ms',
    'fixed:timeout=250ms,pauseGuard=200ms',
  ],
  '.',
);
const acceptAll = { prefers: 'faster', cliffScale: 1, isTooFast: () => false, isTooSlow: () => false };

test.each([
  'lossy-link',
  'gc-pause',
  'crash-after-heal',
  'restart-storm',
  'partition-hold',
  'datagrams',
  'sick-observer',
  'clock-jump',
])('the search scores %s as a run does', async (name) => {
  const loaded = await loadScenario(name, SIMULATED_CAPABILITIES, { detectors, trials: 2 });
  const planned = { ...loaded, scenario: { ...loaded.scenario, assumeCrashes: false } };
  const recording = joinTuningTrials(
    await recordScenarios([planned], new FitPool(1, 0, new AbortController().signal)),
    100,
  );
  const scorer = await TrialScorer.create(buildScoringPlan(planned));
  const trials = [];
  for (const index of planned.trials)
    trials.push(
      scorer.score(await simulateTrial(planned.planOf(index), { stopped: () => false, reached() {} })),
    );

  for (const [i, { label, params }] of planned.candidates.entries()) {
    const scored = trials.map(({ candidates }) => candidates[i].whole);
    const replayer = new SettingReplayer(scorer.definitions[i], recording, CloseCallFinder);
    const searched = replayer.measure(params, acceptAll);
    const isPersistent = scored.some(({ persistent }) => persistent.count > 0);
    expect(searched.hasPersistentSuspicion, label).toBe(isPersistent);
    // A persistent suspicion rules a setting out, whatever its counts are.
    if (isPersistent) continue;
    expect(sum(recording.scenarios[0].observedTime)).toBeCloseTo(
      sum(scored.map(({ observedTime }) => observedTime)),
    );
    expect(countScoreFalsePositives(searched), label).toBe(
      sum(scored.map(({ falsePositives }) => sumSuspicionCounts(falsePositives))),
    );
    const times = scored.flatMap(({ crashes }) =>
      crashes.map(({ kind, time }) => (kind === 'detected' ? expect.closeTo(time) : Infinity)),
    );
    expect(searched.detectionTimes, label).toEqual(times);
  }
});
