import { expect, test } from 'vitest';
import type { Detector } from '../../../base/detector.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { writeScriptedTrial } from '../../../dev/testing/trials.ts';
import { readLiveTrial } from '../../../trace/live-trial.ts';
import { buildObserverPeerPairs } from './pairs.ts';
import { buildScoringScope } from './scope.ts';
import { getPlannedScoredSpans } from './truth.ts';
import { findScoringSelfCheckProblem } from './validity.ts';

/**
 * Builds a trial with many faults. Returns a function that runs the scoring self-check on that trial with the
 * given control detectors.
 */
async function faultyTrial(): Promise<(never?: Detector, always?: Detector) => string | undefined> {
  const faults = [{ fault: 'crash', node: 'senders', at: '2s', every: '4s', for: '1s' } as const];
  const planned = planFirstTestTrial({ phases: [{ name: 'only', for: '20s', faults }] });
  const folder = await writeScriptedTrial(createTestFolder(), {
    plan: planned,
    // This network reorders and loses heartbeats. It also loses all heartbeats of n3 in the first 5 s.
    network: ({ from }, at, seq) =>
      seq % 7 === 3 || (from === 'n3' && at < 5000) ? undefined : at + 40 * (seq % 5),
  });
  const trial = readLiveTrial(folder);
  const scope = buildScoringScope(trial, buildObserverPeerPairs(trial), getPlannedScoredSpans(trial));
  return (never, always) => findScoringSelfCheckProblem(trial, scope, never, always);
}

test('controls get the expected results in spite of faults', async () => {
  expect((await faultyTrial())()).toBeUndefined();
});

test('reports any other result of a control', async () => {
  const nearly = (timeout: number): Detector => ({ heartbeat: (at) => at + timeout });
  const problem = await faultyTrial();
  expect(problem(nearly(700))).toBe(
    'self-check failed in trial 1, n1 → observer: a detector that never suspects detected a crash',
  );
  expect(problem(nearly(120))).toBe(
    'self-check failed in trial 1, n1 → observer: a detector that never suspects got a false positive',
  );
  expect(problem(undefined, nearly(1))).toBe(
    'self-check failed in trial 1, n1 → observer: a detector that always suspects trusted a peer',
  );
});
