/** Each observer with each of its peers: what it heard, and what was true. */
import type { Ms } from '../../base/model.ts';
import { lookups } from '../../trace/lookups.ts';
import { intersection, type Span, type Timeline } from '../../trace/timeline.ts';
import type { Observation, RecordedTrial } from '../../trace/trace.ts';
import { dropStale, type Fresh } from '../candidates/fresh.ts';
import { observedTimeOf, type PairView } from './observation.ts';
import { shouldDetect } from './real-systems/watchers.ts';
import { type PairTruth, restartsIn, rewarmOf, truthOf } from './truth.ts';

/** One observer and one of its peers, in one trial. */
export interface Pair {
  readonly observation: Observation;
  readonly fresh: Fresh;
  readonly truth: PairTruth;
}

/** What candidates thought of each pair in a trial. */
export interface PairOpinions {
  readonly pairs: readonly Pair[];
  /** Replays that pair. undefined for a candidate with another heartbeat pattern. */
  opinionOf(candidate: number, pair: Pair): Timeline | undefined;
}

export function pairsOf(trial: RecordedTrial): Pair[] {
  return trial.observations.map((observation) => pairOf(trial, observation));
}

export function pairOf(trial: RecordedTrial, observation: Observation): Pair {
  return {
    observation,
    fresh: trial.plan.pattern?.counts ? impliedHeartbeats(trial, observation) : dropStale(observation),
    truth: truthOf(trial, observation),
  };
}

/** How long before a protocol changes its opinion the reason may lie, in intervals. */
const REASON = 5;

/**
 * A protocol that decides by itself does not say what it heard. It must have heard of a peer at the start of its life, and some time
 * before it suspected it.
 */
function impliedHeartbeats(trial: RecordedTrial, { link, from, until, opinions }: Observation): Fresh {
  // a crash is scored only for observers that heard of that life
  const lives = lookups(trial)
    .node(link.from)
    .lives.filter((life) => !life.crashed || shouldDetect(trial, link, life));
  const before = REASON * trial.plan.scenario.heartbeat.interval;
  const changes = opinions[0]!;
  const suspected = changes.flatMap(({ state, at }, i) =>
    state !== 'trust' && changes[i - 1]?.state === 'trust' ? [at - before] : [],
  );
  const beats = lives
    .filter((life) => life.from < until && life.until > from)
    .map((life) => {
      const start = Math.max(from, life.from);
      return [start, ...suspected.filter((at) => at > start && at < life.until)];
    });
  const at = Float64Array.from(beats.flat());
  let row = 0;
  const starts = beats.map(({ length }) => {
    row += length;
    return row - length;
  });
  return { at, seq: Uint32Array.from(at, (_, i) => i), sentAt: at, starts, stalls: [] };
}

/** Real systems need seconds to detect a crash, so its instant may be uncertain by this much. */
export const WIDEST_PRODUCT_BRACKET: Ms = 50;

export function viewOf(trial: RecordedTrial, { fresh, truth }: Pair, scored: readonly Span[]): PairView {
  const { plan, end } = trial;
  const view = {
    truth,
    fresh,
    scored: truth.watched ? intersection(scored, truth.watched) : scored,
    policy: plan.scenario.truth,
    rewarm: rewarmOf(trial),
    interval: plan.scenario.heartbeat.interval,
    end: end.end,
    stopped: end.how !== 'complete',
    ...(plan.pattern?.isProduct && { widestBracket: WIDEST_PRODUCT_BRACKET, restarts: restartsIn(trial) }),
  };
  return { ...view, time: observedTimeOf(view) };
}
