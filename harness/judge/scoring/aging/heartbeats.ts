/** Joins the links of a scenario's trials into the long past of one peer. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { sumScoredTime } from '../../../base/result/values.ts';
import { findLastStartedSpanIndex, unique } from '../../../base/stats/arrays.ts';
import type { UpcomingHeartbeats } from '../../../base/upcoming-heartbeats.ts';
import { dropStaleHeartbeats, splitByIncarnation } from '../../../candidates/replay/fresh.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { isCandidateInTrial } from '../trial.ts';

/** A fault that covers this share of the scored time is a property of the network. A judgement call. */
const MIN_LASTING_SHARE = 0.9;
/** A fault that starts this often in a trial recurs, as a flapping link does without `every`. */
const MIN_RECURRENCES = 10;

/** The steps from one heartbeat to the next under the faults that last or recur. */
export class SteadyHeartbeats {
  readonly #seqSteps: number[] = [];
  readonly #sendGaps: Ms[] = [];
  readonly #delays: Ms[] = [];

  /** Reads trials until it has `count` heartbeats. */
  constructor(trials: Iterable<RecordedTrial>, candidate: Candidate, count: number) {
    for (const trial of trials) {
      if (isCandidateInTrial(trial, candidate)) this.#add(trial);
      if (this.count >= count) break;
    }
  }

  get count(): number {
    return this.#delays.length;
  }

  #add({ plan, observations, end }: RecordedTrial): void {
    const episodes = listOneOffFaults(plan);
    for (const observation of observations) {
      const lives = splitByIncarnation(observation.link, dropStaleHeartbeats(observation), end.end);
      for (const { at, seq, sentAt } of lives) {
        for (let row = 1; row < at.length; row++) {
          const episode = episodes[findLastStartedSpanIndex(episodes, at[row]!)];
          if (episode && sentAt[row - 1]! <= episode.until) continue;
          this.#seqSteps.push(seq[row]! - seq[row - 1]!);
          this.#sendGaps.push(sentAt[row]! - sentAt[row - 1]!);
          this.#delays.push(at[row]! - sentAt[row]!);
        }
      }
    }
  }

  /**
   * Returns `count` heartbeats, for which the steps repeat if they are too few.
   * @param start where among the steps to begin, from 0 to 1
   */
  join(count: number, start: number): UpcomingHeartbeats {
    const at = new Float64Array(count);
    const seq = new Uint32Array(count);
    const sentAt = new Float64Array(count);
    const first = Math.floor(start * this.count);
    at[0] = this.#delays[first]!;
    for (let row = 1; row < count; row++) {
      const step = (first + row) % this.count;
      seq[row] = seq[row - 1]! + this.#seqSteps[step]!;
      sentAt[row] = sentAt[row - 1]! + this.#sendGaps[step]!;
      at[row] = Math.max(at[row - 1]!, sentAt[row]! + this.#delays[step]!);
    }
    return { at, seq, sentAt, from: 0, to: count };
  }
}

/** A script's single outage says nothing about how often outages come, so it must not age a detector. */
function listOneOffFaults({ scenario, faultEvents, phases, end }: TrialPlan): TimeSpan[] {
  const recurring = scenario.phases.flatMap(({ faults }) =>
    faults.filter(({ every }) => every !== undefined),
  );
  const steady = new Set([...scenario.background, ...recurring].map(({ fault }) => fault));
  for (const [fault, events] of Map.groupBy(faultEvents, (event) => event.fault))
    if (unique(events.map(({ from }) => from)).length >= MIN_RECURRENCES) steady.add(fault);
  const minLasting = MIN_LASTING_SHARE * sumScoredTime(phases);
  return mergeSpans(
    faultEvents.filter(
      ({ fault, from, until }) => !steady.has(fault) && Math.min(until, end) - from < minLasting,
    ),
  );
}
