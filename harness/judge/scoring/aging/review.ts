/**
 * Judges a simulation's checks again for an old detector. Each trial starts new detectors, so no number of trials
 * shows a start-up grace that ends, or a timeout that grows for good.
 *
 * A few links show whether age changes the timeout at all. Only then do old detectors replay the trials.
 */

import { collectDeadlines, type Detector, type DetectorDefinition } from '../../../base/detector.ts';
import type { ScenarioChecks } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../../base/stats/random.ts';
import { UNREAD } from '../../../base/upcoming-heartbeats.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import { dropStaleHeartbeats, splitByIncarnation } from '../../../candidates/replay/fresh.ts';
import { createLinkDetectorFactory } from '../../../candidates/replay/opinions.ts';
import type { IncarnationHeartbeats } from '../../../candidates/replay/replay.ts';
import { meetsLimit } from '../checks/verdict.ts';
import { requireMetric } from '../totals/metrics.ts';
import { HEARTBEATS_UNTIL_SETTLED } from '../trial/settling.ts';
import { isCandidateInTrial } from '../trial.ts';
import { getAgeRecord, isDetectorError, OldAgeFailure, probeOldAge, requireNumbers } from './breakage.ts';
import { SteadyHeartbeats } from './heartbeats.ts';
import { OldDetector } from './old-detector.ts';
import {
  type AgedSubject,
  type Aging,
  type Direction,
  MIN_TIMEOUT_CHANGE,
  OLD_AGE_HEARTBEATS,
  type TimeoutChange,
} from './subject.ts';

/** The old detectors that screen for a change, and that replay trials. A program is far slower to age. */
const OLD_DETECTORS = {
  inProcess: { screening: 3, replaying: 12 },
  external: { screening: 1, replaying: 3 },
};
const SCREENED_TIMEOUTS_PER_LINK = 128;
const SCREENED_QUANTILES = [0.05, 0.5, 0.95];

/**
 * Returns the checks, with the verdict of an old detector wherever its age breaks a limit. Throws an
 * `OldAgeFailure` if the old detector does not work at all.
 * @param ofObserver how to age the subject, if it is an observer
 */
export async function judgeAtOldAge(
  young: readonly CheckResult[],
  subject: AgedSubject,
  ofObserver?: Aging,
): Promise<CheckResult[]> {
  const { candidate, definition, checks, interval } = subject;
  const threats = young.map((check) => findThreat(check, checks));
  const isBuiltInConstant = candidate.file === undefined && candidate.constantTimeout !== undefined;
  if (isBuiltInConstant) return [...young];
  if (!ofObserver && threats.every((threat) => threat === undefined)) {
    if (candidate.file !== undefined) probeOldAge(definition, candidate.params, interval, OLD_AGE_HEARTBEATS);
    return [...young];
  }
  const aging = ofObserver ?? new ReplayAging(subject);
  const changes = await aging.screen();
  const directions = new Set(threats.filter((threat) => threat !== undefined && changes.has(threat)));
  if (directions.size === 0) return [...young];
  const judged = await aging.replayTrials(directions.has('shorter'));
  return young.map((check, i) => {
    const direction = threats[i];
    const change = direction && changes.get(direction);
    const old = change && judged[direction].find((other) => isSameCheck(other, check));
    if (!old || !isBrokenByAge(check, old, checks)) return check;
    const heartbeats = `${aging.age.toLocaleString('en-US')} heartbeats (${formatDurationSpaced(aging.age * interval)})`;
    const age = `after ${heartbeats} under this scenario’s lasting faults`;
    const timeouts = `${formatTimeout(change.old)} instead of ${formatTimeout(change.young)}`;
    return {
      ...old,
      age: aging.age,
      why: `${age}, ${old.why}`,
      likely: `the detector’s age: ${age}, its timeout is ${timeouts}`,
    };
  });
}

/** Returns the change of the timeout that could break a check, unless it has failed already. */
function findThreat(check: CheckResult, { expectations }: ScenarioChecks): Direction | undefined {
  if (check.verdict === 'fail' || check.verdict === 'invalid' || check.level === 'warn') return undefined;
  if (check.metric === undefined)
    return expectations.some(({ text, opinion }) => text === check.condition && opinion === 'suspect')
      ? 'longer'
      : undefined;
  return requireMetric(check.metric).worseIfTimeout || undefined;
}

function isSameCheck(a: CheckResult, b: CheckResult): boolean {
  return a.condition === b.condition && a.phase === b.phase && a.level === b.level;
}

/** An undecided estimate within the limit breaks no pass, unless that was calculated for another timeout. */
function isBrokenByAge(young: CheckResult, old: CheckResult, { thresholds }: ScenarioChecks): boolean {
  if (old.verdict !== 'inconclusive') return old.verdict === 'fail';
  if (young.verdict !== 'pass') return false;
  const limit = thresholds.find(({ text }) => text === old.condition);
  const value = old.measured?.value ?? undefined;
  return (
    young.measured?.isCalculated ?? (limit !== undefined && value !== undefined && !meetsLimit(limit, value))
  );
}

function formatTimeout(timeout: Ms): string {
  return Number.isFinite(timeout) ? formatDurationSpaced(Math.max(0, timeout)) : 'infinite';
}

class ReplayAging implements Aging {
  readonly #subject: AgedSubject;
  readonly age: number;
  readonly #counts: (typeof OLD_DETECTORS)['inProcess'];
  readonly #steady: SteadyHeartbeats;

  constructor(subject: AgedSubject) {
    const { candidate, definition } = subject;
    // A built-in detector is held to the `memory` that it declares.
    const memory = candidate.file === undefined ? (definition.memory?.(candidate.params) ?? 0) : Infinity;
    this.#subject = subject;
    this.age = Math.min(OLD_AGE_HEARTBEATS, 2 * (memory + HEARTBEATS_UNTIL_SETTLED));
    this.#counts = OLD_DETECTORS[isExternalProgram(candidate.file) ? 'external' : 'inProcess'];
    this.#steady = new SteadyHeartbeats(subject.readTrials(), candidate, this.#counts.screening * this.age);
  }

  /** Compares the timeouts of new and old detectors on the first links, and returns the largest changes. */
  screen(): Map<Direction, TimeoutChange> {
    const { candidate, definition } = this.#subject;
    const changes = new Map<Direction, TimeoutChange>();
    const trial = Iterator.from(this.#subject.readTrials()).find((first) =>
      isCandidateInTrial(first, candidate),
    );
    if (!trial || this.#steady.count === 0) return changes;
    const { definition: aged } = this.#ageDefinition(this.#counts.screening);
    for (const observation of trial.observations.slice(0, this.#counts.screening)) {
      const [life] = splitByIncarnation(observation.link, dropStaleHeartbeats(observation), trial.end.end);
      if (!life) continue;
      const sample = (source: DetectorDefinition): Float64Array =>
        sampleTimeouts(
          createLinkDetectorFactory(trial, life.link, source, candidate.params),
          life,
          trial.plan.scenario.warmup,
          this.age,
        );
      const young = sample(definition);
      const old = sample(aged);
      getAgeRecord(definition, candidate.params, this.#subject.interval, this.age).works = true;
      for (const quantile of SCREENED_QUANTILES) {
        const rank = Math.floor(quantile * young.length);
        noteChange(changes, { young: young[rank]!, old: old[rank]! });
      }
    }
    return changes;
  }

  /**
   * A longer timeout is judged on the first trials, while each link has an old detector of its own. A rate needs all
   * trials, in which the old detectors take turns.
   */
  async replayTrials(needsAll: boolean): Promise<Record<Direction, CheckResult[]>> {
    const { candidate, createJudge, readTrials } = this.#subject;
    const { definition, countLives } = this.#ageDefinition(this.#counts.replaying);
    const judge = await createJudge(definition);
    let longer: CheckResult[] | undefined;
    for (const trial of readTrials()) {
      if (!isCandidateInTrial(trial, candidate)) continue;
      judge.add(trial);
      if (countLives() < this.#counts.replaying) continue;
      longer ??= judge.listChecks();
      if (!needsAll) return { longer, shorter: [] };
    }
    const shorter = judge.listChecks();
    return { longer: longer ?? shorter, shorter };
  }

  #ageDefinition(count: number): { definition: DetectorDefinition; countLives(): number } {
    const { definition } = this.#subject;
    const detectors: OldDetector[] = [];
    let lives = 0;
    const create: DetectorDefinition['create'] = (params, context) => {
      const turn = lives++ % count;
      const getPast = () => this.#steady.join(this.age, (turn * GOLDEN_RATIO_CONJUGATE) % 1);
      detectors[turn] ??= new OldDetector(definition.create(params, context), context.interval, getPast);
      return detectors[turn].resume();
    };
    return { definition: { ...definition, create }, countLives: () => lives };
  }
}

/** Returns some of a detector's timeouts after the warm-up, in ascending order. */
function sampleTimeouts(
  create: () => Detector,
  life: IncarnationHeartbeats,
  warmup: Ms,
  age: number,
): Float64Array {
  const { at } = life;
  const first = Math.min(lowerBound(at, warmup), at.length - 1);
  const stride = Math.ceil((at.length - first) / SCREENED_TIMEOUTS_PER_LINK);
  const isSampled = (row: number): boolean => row >= first && (row - first) % stride === 0;
  const horizonOf = (row: number): Ms => (isSampled(row) ? Number.POSITIVE_INFINITY : UNREAD);
  try {
    return requireNumbers(collectDeadlines(create(), { ...life, from: 0, to: at.length, horizonOf }))
      .map((deadline, row) => deadline - at[row]!)
      .filter((_, row) => isSampled(row))
      .sort();
  } catch (error) {
    if (isDetectorError(error)) throw new OldAgeFailure(error, age + at.length);
    // A monitor that cannot be replayed suspects nobody. The replay of the trials reports the refusal.
    return at.filter((_, row) => isSampled(row)).fill(Number.POSITIVE_INFINITY);
  }
}

function noteChange(changes: Map<Direction, TimeoutChange>, change: TimeoutChange): void {
  const size = ({ young, old }: TimeoutChange): number => Math.abs(old - young);
  if (!(size(change) > MIN_TIMEOUT_CHANGE * Math.min(change.young, change.old))) return;
  const direction = change.old > change.young ? 'longer' : 'shorter';
  const largest = changes.get(direction);
  if (!largest || size(change) > size(largest)) changes.set(direction, change);
}
