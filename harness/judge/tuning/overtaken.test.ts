/** Compares the detection times of a replay with those of a new detector for each crash. */
import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { Replay } from '../../candidates/replay/replay.ts';
import { arithmeticMean } from '../../dev/testing/simulated.ts';
import { buildSteadyHeartbeats, buildTestObservation, buildTestTrace } from '../../dev/testing/traces.ts';
import { SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import { TradeoffCurveAccumulator } from './curve.ts';
import { buildReplayInput } from './replay-input.ts';
import { runReplayTask } from './task.ts';

const INTERVAL = 1000;
const WARMUP = 50;
const MOMENTS_PER_INTERVAL = 10;

async function replay(heartbeats, { detector, params }, together) {
  const input = buildReplayInput(
    buildTestTrace([buildTestObservation(heartbeats.toSorted((a, b) => a.at - b.at))], {
      about: { interval: INTERVAL },
    }),
    'a.fltrace',
    { warmup: WARMUP },
  );
  const task = { detector, together, intervals: false, settings: [{ detector, spec: detector, params }] };
  const [{ detection }] = await runReplayTask(task, input, { Replay, TradeoffCurveAccumulator });
  return detection;
}

/** Returns when the last suspicion begins if nothing follows these heartbeats. */
function detectAfter(sent, detector) {
  let newest = -1;
  let suspectedAt = 0;
  for (const { at, seq, sentAt } of sent.toSorted((a, b) => a.at - b.at)) {
    if (seq < newest) {
      detector.overtaken?.(at, seq, sentAt);
      continue;
    }
    newest = seq;
    const deadline = detector.heartbeat(at, seq, sentAt);
    suspectedAt = deadline > at ? deadline : Math.min(suspectedAt, at);
  }
  return suspectedAt;
}

async function resolve(spec) {
  const { candidates } = await loadScenario({ duration: '1m', detectors: [spec] }, SIMULATED_CAPABILITIES);
  return candidates[0];
}

test.each([
  [4500, true],
  [4500, false],
  [45_000, true],
])('if one heartbeat in 20 is %i ms late, so is one detection in 20 (curve: %s)', async (delay, together) => {
  const heartbeats = buildSteadyHeartbeats(2000, INTERVAL, (seq) => (seq % 20 === 7 ? delay : 10));
  const { p99 } = await replay(heartbeats, await resolve('fixed:timeout=3500ms'), together);
  expect(p99 / (3500 + delay - 200)).toBeCloseTo(1, 2);
});

// About 1,400 heartbeats are overtaken, so only a sample of them is replayed.
const random = new Rng(1);
const reordered = buildSteadyHeartbeats(4000, INTERVAL, () => Math.round(random.exponential(1500)));

test.each(['fixed:timeout=3500ms', 'phi:window=20', 'chen:alpha=2s,window=20'])(
  '%s is within one percent of a replay of every crash',
  async (spec) => {
    const candidate = await resolve(spec);
    const definition = await loadDetector(candidate);
    const times = reordered.slice(WARMUP).flatMap(({ seq, sentAt }) => {
      const detector = definition.create(candidate.params, { interval: INTERVAL });
      const longest = detectAfter(reordered.slice(seq - WARMUP, seq + 1), detector) - sentAt;
      return Array.from({ length: MOMENTS_PER_INTERVAL }, (_, i) =>
        Math.max(0, longest - ((i + 0.5) * INTERVAL) / MOMENTS_PER_INTERVAL),
      );
    });
    const exactP99 = Float64Array.from(times).sort()[Math.floor(0.99 * times.length)];
    for (const together of [true, false]) {
      const { mean, p99 } = await replay(reordered, candidate, together);
      expect(Math.abs(p99 / exactP99 - 1)).toBeLessThan(0.01);
      expect(Math.abs(mean / arithmeticMean(times) - 1)).toBeLessThan(0.01);
    }
  },
);
