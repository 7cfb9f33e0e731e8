/** Finds settings that are on a cliff: slightly earlier or later deadlines change their false positives several-fold. */
import { type DetectorDefinition, movingDeadline } from '../../base/detector.ts';
import type { Candidate, TrialPlan } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { Stretch } from '../../base/stats/blocks.ts';
import { surelyAtMost } from '../../base/stats/intervals.ts';
import { rateEstimate } from '../../base/stats/rates.ts';
import { intersection, type Timeline } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { isProgram } from '../candidates/kinds.ts';
import { type OpinionSource, opinionTimeline, replayOpinions } from '../candidates/opinions.ts';
import { scoreObservation } from './observation.ts';
import type { Pair, PairOpinions } from './pairs.ts';
import { scopeOf, scoreScope, type TrialScope } from './scope.ts';
import { scoredPhases } from './truth.ts';

/** Deadlines move by this share of the time since the heartbeat arrived. */
export const MOVED_BY = 0.03;
/** Fewer false positives by this factor are a cliff. */
const FACTOR = 3;
/** Replaying more would take noticeable time. */
const MOST_HEARTBEATS = 10_000;

export interface Cliff {
  readonly label: string;
  readonly falsePositives: number;
  /** With deadlines that are later or earlier by `MOVED_BY`. */
  readonly moved: { readonly deadlines: 'later' | 'earlier'; readonly falsePositives: number };
  /** How many heartbeats were replayed; undefined if all were. */
  readonly sample: number | undefined;
}

/** Replays the first heartbeats of a scenario with moved deadlines. */
export class CliffSearch {
  readonly #replays: readonly (MovedReplay | undefined)[];
  #heartbeats = 0;
  #complete = true;

  /** @param sources of opinions that no deadline decides, by candidate */
  constructor(
    candidates: readonly Candidate[],
    definitions: readonly DetectorDefinition[],
    sources: readonly (OpinionSource | undefined)[],
  ) {
    this.#replays = candidates.map((candidate, i) =>
      sources[i] || isProgram(candidate.file) || candidate.pattern
        ? undefined
        : new MovedReplay(candidate, definitions[i]!),
    );
  }

  /** For trials that are not among the first. */
  leaveOut(): void {
    this.#complete = false;
  }

  /** @param see called only for the first trials */
  add(trial: RecordedTrial, see: () => PairOpinions): void {
    const most = shareOf(trial.plan);
    if (most === 0) {
      this.#complete = false;
      return;
    }
    const { pairs, opinionOf } = see();
    const sample = sampleOf(pairs, most);
    const isCut = sample[0] !== pairs[0];
    this.#complete &&= sample.length === pairs.length && !isCut;
    if (sample.length === 0) return;
    for (const { fresh } of sample) this.#heartbeats += fresh.at.length;
    const until = isCut ? sample[0]!.fresh.at.at(-1)! : trial.end.end;
    const scope = scopeOf(trial, sample, intersection(scoredPhases(trial), [{ from: 0, until }]));
    const uncut = pairs.slice(0, sample.length);
    this.#replays.forEach((replay, i) => {
      replay?.add(
        trial,
        sample,
        scope,
        uncut.flatMap((pair) => opinionOf(i, pair) ?? []),
      );
    });
  }

  cliffs(): Cliff[] {
    const sample = this.#complete ? undefined : this.#heartbeats;
    return this.#replays.flatMap((replay) => {
      const cliff = replay?.cliff();
      return cliff ? { ...cliff, sample } : [];
    });
  }
}

/** How many heartbeats to replay of a trial; 0: it is not among the first. It depends on nothing but the plan, so trials can be scored in any order. */
export function shareOf({ trialIndex, links, end, scenario }: TrialPlan): number {
  const planned = (links.length * end) / scenario.heartbeat.interval;
  return Math.max(0, Math.floor(MOST_HEARTBEATS - trialIndex * planned));
}

/** The first pairs with at most so many heartbeats; if there are too many in the first pair, its first ones. */
function sampleOf(pairs: readonly Pair[], most: number): Pair[] {
  let heartbeats = 0;
  const sample = pairs.filter(({ fresh }) => {
    heartbeats += fresh.at.length;
    return heartbeats <= most;
  });
  const [first] = pairs;
  return sample.length > 0 || !first ? sample : [firstOf(first, most)];
}

function firstOf({ fresh, ...pair }: Pair, count: number): Pair {
  const { at, seq, sentAt, starts, stalls } = fresh;
  const until = at[count - 1]!;
  return {
    ...pair,
    fresh: {
      at: at.subarray(0, count),
      seq: seq.subarray(0, count),
      sentAt: sentAt.subarray(0, count),
      starts: starts.filter((row) => row < count),
      stalls: stalls.filter((stall) => stall.until <= until),
    },
  };
}

/** One candidate as it is, and with earlier and later deadlines. */
class MovedReplay {
  readonly #candidate: Candidate;
  readonly #earlier: DetectorDefinition;
  readonly #later: DetectorDefinition;
  readonly #stretches = { asIs: [] as Stretch[], earlier: [] as Stretch[], later: [] as Stretch[] };
  #failed = false;

  constructor(candidate: Candidate, definition: DetectorDefinition) {
    this.#candidate = candidate;
    this.#earlier = withMovedDeadlines(definition, 1 - MOVED_BY);
    this.#later = withMovedDeadlines(definition, 1 + MOVED_BY);
  }

  add(trial: RecordedTrial, pairs: readonly Pair[], scope: TrialScope, opinions: readonly Timeline[]): void {
    if (this.#failed) return;
    const replay = (definition: DetectorDefinition): readonly Stretch[] => {
      const moved = pairs.map(({ observation, fresh }) =>
        opinionTimeline(
          replayOpinions(trial, observation, fresh, definition, this.#candidate),
          trial.end.end,
        ),
      );
      return stretchesOf(scope, moved);
    };
    const { asIs, earlier, later } = this.#stretches;
    const now = stretchesOf(scope, opinions);
    try {
      asIs.push(...now);
      earlier.push(...replay(this.#earlier));
      // later deadlines cannot avoid what did not happen
      later.push(...(countOf(now) === 0 ? now : replay(this.#later)));
    } catch {
      // the row of the detector reports that it throws
      this.#failed = true;
    }
  }

  cliff(): Omit<Cliff, 'sample'> | undefined {
    if (this.#failed) return undefined;
    const { asIs, earlier, later } = this.#stretches;
    const { label } = this.#candidate;
    const falsePositives = countOf(asIs);
    if (isCliff(asIs, later))
      return { label, falsePositives, moved: { deadlines: 'later', falsePositives: countOf(later) } };
    if (isCliff(earlier, asIs))
      return { label, falsePositives, moved: { deadlines: 'earlier', falsePositives: countOf(earlier) } };
    return undefined;
  }
}

function withMovedDeadlines(definition: DetectorDefinition, factor: number): DetectorDefinition {
  return {
    ...definition,
    create: (params, context) =>
      movingDeadline(definition.create(params, context), (deadline, at) => at + factor * (deadline - at)),
  };
}

function stretchesOf(scope: TrialScope, opinions: readonly Timeline[]): readonly Stretch[] {
  const scores = scope.views.map((view, i) => scoreObservation(view, opinions[i]!));
  return scoreScope(scope, scores).stretches;
}

function countOf(stretches: readonly Stretch[]): number {
  return sum(stretches.map(({ count }) => sum(count)));
}

/**
 * Later deadlines avoid some false positives and keep the others. So those that remain are a proportion, and it must surely be small.
 * @param more stretches with earlier deadlines than `fewer`
 */
function isCliff(more: readonly Stretch[], fewer: readonly Stretch[]): boolean {
  const count = countOf(more);
  const kept = countOf(fewer);
  if (count <= FACTOR * kept) return false;
  const { clustering } = rateEstimate(more);
  return clustering !== null && surelyAtMost(1 / FACTOR, kept / count, count / clustering);
}
