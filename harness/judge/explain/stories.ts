/**
 * Builds peer histories (the heartbeats and faults of one incarnation of a peer) from a trace that does not
 * come from a run.
 */

import type { Ms } from '../../base/model/cluster.ts';
import type { HeartbeatObstacle } from '../../base/result/incident.ts';
import { findMax } from '../../base/stats/arrays.ts';
import type { IncarnationHeartbeats } from '../../candidates/replay/replay.ts';
import type { GroundTruthEvent, Observation, Trace, Trial } from '../../trace/trace.ts';
import { HeartbeatSlidingWindow } from '../scoring/margins/heartbeats.ts';
import type { PeerIncarnationHistory } from '../scoring/trial/incident.ts';
import type { ReplayablePeerHistory } from '../scoring/trial/stories.ts';
import { extractSenderLives } from '../tuning/lives.ts';
import { requireDownsamplingFactor } from '../tuning/thinning.ts';

/**
 * The number of initial heartbeats during which detectors are warming up, so that suspicions do not count as
 * false positives. The value is a judgement call: a larger value also ignores real false positives.
 */
const WARMUP_HEARTBEATS = 10;
/**
 * A peer counts as crashed if it has been silent for more than this many heartbeat intervals when the trace
 * ends. The value is a judgement call: a smaller value mistakes a late heartbeat for a crash.
 */
export const MISSED_INTERVALS_UNTIL_GONE = 2;

/**
 * Yields the heartbeat history of each incarnation of each peer in a trace. Throws if the system sends
 * heartbeats more often than the trace has them.
 * @param file The path of the trace, for error messages.
 * @param interval The system's heartbeat interval.
 */
export function* buildPeerHistoriesFromTrace(
  trace: Trace,
  file: string,
  interval: Ms,
): Generator<ReplayablePeerHistory> {
  const every = requireDownsamplingFactor(interval, trace.about.interval, file);
  let next = 0;
  for (const trial of trace.trials) {
    // Trials are laid end to end on one time axis.
    const start = next;
    const end = findMax([0, ...trial.observations.map(({ until }) => until)]);
    next += end;
    const time = (trialTime: Ms): Ms => start + trialTime;
    for (const observation of trial.observations) {
      const lives = unpackSenderLives(trace, trial, observation, every);
      for (const [i, life] of lives.entries()) {
        const { link, at, stalls } = life;
        const restart = lives[i + 1]?.at[0];
        const paused = stalls.map((stall): HeartbeatObstacle => ({ what: 'observer paused', ...stall }));
        yield {
          ...life,
          met: [...paused, ...findFaultsOnLink(trial.truth, link)].sort((a, b) => a.from - b.from),
          ...(restart !== undefined
            ? { ending: 'restarted', after: { what: 'heard again', until: time(restart) } }
            : end - at.at(-1)! > MISSED_INTERVALS_UNTIL_GONE * interval && {
                ending: 'gone',
                after: { what: 'recording ended', until: time(end) },
              }),
          time,
          ...createWarmupPredicates(at),
          adapt: (detector) => detector,
        };
      }
    }
  }
}

/**
 * Decompresses the heartbeats of a single observation, split by incarnation of the sender. The other
 * observations stay compressed, which saves memory.
 */
export function unpackSenderLives(
  trace: Trace,
  trial: Trial,
  observation: Observation,
  every: number,
): IncarnationHeartbeats[] {
  return extractSenderLives({ ...trace, trials: [{ ...trial, observations: [observation] }] }, every).map(
    (placed) => {
      const { link, until, stalls, heartbeats } = placed;
      const { at, seq, sentAt } = new HeartbeatSlidingWindow(placed).moveTo(0, heartbeats.count);
      return { link, at, seq, sentAt, until, stalls };
    },
  );
}

/**
 * Returns two predicates on the start of a suspicion: whether it counts as a false positive, and whether it
 * falls in the detector's warm-up.
 * @param before The number of heartbeats of earlier incarnations, which count towards the warm-up.
 */
export function createWarmupPredicates(
  at: Float64Array,
  before = 0,
): Required<Pick<ReplayablePeerHistory, 'isScored' | 'isEarly'>> {
  const learned = at[Math.max(0, WARMUP_HEARTBEATS - before)] ?? Number.POSITIVE_INFINITY;
  const last = at.at(-1)!;
  return {
    isScored: (from) => from > learned && from < last,
    isEarly: (from) => from > at[0]! && from < last && from <= learned,
  };
}

function findFaultsOnLink(
  truth: readonly GroundTruthEvent[],
  link: PeerIncarnationHistory['link'],
): HeartbeatObstacle[] {
  return truth.flatMap(({ cause, node, link: faultyLink, from, until }): HeartbeatObstacle[] => {
    if (cause === 'stall' && node === link.from) return [{ what: 'peer paused', from, until }];
    if (cause === 'stall' && node === link.to) return [{ what: 'observer paused', from, until }];
    const isPartitioned =
      cause === 'partition' && faultyLink?.from === link.from && faultyLink.to === link.to;
    return isPartitioned ? [{ what: 'link cut', from, until }] : [];
  });
}
