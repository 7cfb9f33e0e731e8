/** The longest false positive of a candidate, with the heartbeats before it. */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate, Ms } from '../../base/model.ts';
import type { Incident, Row } from '../../base/result.ts';
import { wholeMicroseconds } from '../../base/util/units.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { isProgram } from '../candidates/kinds.ts';
import { type CountedFalsePositive, countedFalsePositives } from './counted-false-positives.ts';
import { incidentOfFalsePositive, judgeLife } from './incident.ts';
import type { PairScore } from './observation.ts';
import { pairOf } from './pairs.ts';
import { type PeerStory, storiesOf, storyAt } from './stories.ts';

/** A false positive in a trial. */
export interface LongestMistake extends CountedFalsePositive {
  /** Index of the observation. */
  readonly pair: number;
}

/** The longest of all pairs so far, with one more. */
export function longerMistake(
  before: LongestMistake | undefined,
  score: PairScore,
  pair: number,
): LongestMistake | undefined {
  let longest = before;
  for (const one of countedFalsePositives(score))
    if (one.until - one.at > (longest ? longest.until - longest.at : 0)) longest = { ...one, pair };
  return longest;
}

interface LongestParts {
  readonly lasted: Ms;
  readonly longest: Row['longest'];
}

/** Over all trials. Looks at heartbeats only when a longer one comes, which is rare after the first trials. */
export class LongestTally {
  readonly #candidate: Candidate;
  readonly #definition: DetectorDefinition;
  #lasted: Ms = 0;
  longest: Row['longest'];

  constructor(candidate: Candidate, definition: DetectorDefinition) {
    this.#candidate = candidate;
    this.#definition = definition;
  }

  add(trial: RecordedTrial, mistake: LongestMistake | undefined): void {
    // a program would take too long
    if (!mistake || mistake.until - mistake.at <= this.#lasted || isProgram(this.#candidate.file)) return;
    this.#lasted = mistake.until - mistake.at;
    const story = storyAt(storiesOf(trial, pairOf(trial, trial.observations[mistake.pair]!)), mistake.at);
    this.longest = {
      trial: trial.plan.trialIndex,
      lasted: wholeMicroseconds(this.#lasted),
      incident: this.#incident(story, mistake, trial.plan.scenario.heartbeat.interval),
    };
  }

  get parts(): LongestParts {
    return { lasted: this.#lasted, longest: this.longest };
  }

  /** @param parts of later trials */
  join({ lasted, longest }: LongestParts): void {
    if (lasted > this.#lasted) {
      this.#lasted = lasted;
      this.longest = longest ?? this.longest;
    }
  }

  #incident(story: PeerStory, mistake: LongestMistake, interval: Ms): Incident {
    if (story.isImplied) return incidentOfFalsePositive(story, { deadlines: story.at }, mistake, interval);
    const row = story.at.findLastIndex((one) => one <= mistake.at);
    const detector = this.#definition.create(this.#candidate.params, {
      interval,
      ...(story.phase !== undefined && { phase: story.phase }),
    });
    const judged = judgeLife(upTo(story, row + 2), story.adapt(detector));
    return incidentOfFalsePositive(story, judged, mistake, interval);
  }
}

/** What comes later does not matter, and may be long. */
function upTo(story: PeerStory, rows: number): PeerStory {
  const { at, seq, sentAt } = story;
  return {
    ...story,
    at: at.subarray(0, rows),
    seq: seq.subarray(0, rows),
    sentAt: sentAt.subarray(0, rows),
  };
}
