/**
 * Tests that a suspicion caused only by floating-point rounding is not a false positive. All three code paths
 * that count false positives are checked.
 */
import { expect, test } from 'vitest';
import type { Ms } from '../../base/model/cluster.ts';
import { planFirstTestTrial } from '../../dev/testing/scenarios.ts';
import { replayCandidateOpinions, simulateTestTrial } from '../../dev/testing/simulated.ts';
import { TradeoffCurveAccumulator } from '../../judge/tuning/curve.ts';
import { resolveCandidates } from '../loading/resolve.ts';
import { dropStaleHeartbeats, replaySuspicionSpans } from './fresh.ts';
import { buildOpinionTimeline, suspicionsToOpinionChanges } from './opinions.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from './replay.ts';

/**
 * Counts the false positives for six heartbeats, 100 ms apart, one hour into a trace.
 * @param early for the heartbeats that it lists, how long before the next heartbeat the deadline falls. All
 * other heartbeats get a later deadline.
 */
function falsePositivesWith(early: Record<number, Ms>) {
  const seq = Uint32Array.from({ length: 6 }, (_, k) => k);
  const at = Float64Array.from(seq, (k) => 3_600_000 + 100 * k);
  const life: IncarnationHeartbeats = {
    link: { from: 'a', to: 'b' },
    at,
    seq,
    sentAt: at,
    until: at.at(-1)! + 50,
    stalls: [],
  };
  const deadline = (k: number): Ms => at[k]! + 100 - (early[k] ?? -100);
  const detector = () => ({ heartbeat: (_: Ms, k: number) => deadline(k) });
  const tally = createReplayTotals();
  new Replay(detector(), life).replay(0, at.length, tally);
  const curve = new TradeoffCurveAccumulator(Float64Array.of(0), 1);
  const state = {
    centre: 0,
    spread: 0,
    heartbeat(_: Ms, k: number) {
      state.centre = deadline(k);
    },
  };
  curve.begin();
  curve.replay(state, life, 0, at.length, 0);
  const fresh = dropStaleHeartbeats({ heard: { at, seq, sentAt: at }, stalls: [] });
  const changes = suspicionsToOpinionChanges(
    replaySuspicionSpans(life.link, fresh, detector, life.until),
    fresh,
    life.until,
  );
  const spans = buildOpinionTimeline(changes, life.until).spans('suspect', at[0]!, life.until);
  return [tally.falsePositives, curve.falsePositives[0], spans.length];
}

test('ignores suspicions of up to a nanosecond and counts those of a microsecond', () => {
  expect(falsePositivesWith({ 2: 0 })).toEqual([0, 0, 0]);
  expect(falsePositivesWith({ 2: 4.7e-10, 4: 1e-6 })).toEqual([0, 0, 0]);
  expect(falsePositivesWith({ 2: 0.001 })).toEqual([1, 1, 1]);
  expect(falsePositivesWith({ 2: 20, 4: 0.001 })).toEqual([2, 2, 2]);
});

test('counts a suspicion that lasts over several heartbeats once', () => {
  expect(falsePositivesWith({ 2: 4.7e-10, 3: 150 })).toEqual([1, 1, 1]);
  expect(falsePositivesWith({ 1: 30, 2: 150, 3: 100 })).toEqual([1, 1, 1]);
});

test('counts no false positives for φ with perfectly regular heartbeats and no minimum deviation', async () => {
  const trial = await simulateTestTrial(
    planFirstTestTrial({ simulated: { delay: '5ms', lag: '5ms' }, phases: [{ name: 'a', for: '60s' }] }),
  );
  const { candidates } = await resolveCandidates(
    [{ use: 'phi', with: { minStd: '0ms' }, grid: {} }],
    100,
    '.',
  );
  const { end } = trial.end;
  const opinions = await replayCandidateOpinions(trial, candidates);
  const suspicions = opinions.flatMap(([changes]) =>
    buildOpinionTimeline(changes!, end).spans('suspect', 2000, end),
  );
  expect(suspicions).toEqual([]);
});
