/**
 * Finds the likely cause of each failed or inconclusive check. To add a cause, add an entry to a list in
 * `false-positives.ts` or `slow-detection.ts`.
 */
import type { Expectation, ScenarioChecks, Threshold } from '../../../base/model/checks.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { requireMetric } from '../totals/metrics.ts';
import type { FailedCheckCause, FailedCheckContext } from './context.ts';
import {
  falsePositiveConcentrationCauses,
  falsePositiveTriggerCauses,
  persistentSuspicionCause,
  WeightedFalsePositiveSet,
} from './false-positives.ts';
import { type SlowDetections, slowDetectionCauses } from './slow-detection.ts';

export function isFailedOrInconclusive({ verdict }: CheckResult): boolean {
  return verdict === 'fail' || verdict === 'inconclusive';
}

/**
 * Returns the checks with a `likely` cause added to each failed or inconclusive check for which the data
 * shows a cause.
 */
export function addLikelyCausesToChecks(
  checks: readonly CheckResult[],
  { thresholds, expectations }: ScenarioChecks,
  context: FailedCheckContext,
): CheckResult[] {
  return checks.map((check) => {
    if (!isFailedOrInconclusive(check)) return check;
    const isSource = ({
      text,
      where,
      configuration = check.row,
    }: ScenarioChecks['thresholds' | 'expectations'][number]): boolean =>
      text === check.condition && where === check.where && configuration === check.row;
    const threshold = thresholds.find(isSource);
    const expectation = expectations.find(isSource);
    const likely = threshold
      ? explainThreshold(threshold, context)
      : expectation && !expectation.rule
        ? explainExpectation(expectation, context)
        : undefined;
    return likely === undefined ? check : { ...check, likely };
  });
}

function explainThreshold(
  { metric, tags, value }: Threshold,
  context: FailedCheckContext,
): string | undefined {
  const { explainedBy } = requireMetric(metric);
  if (!explainedBy) return undefined;
  switch (explainedBy) {
    case 'false positives':
    case 'time in suspicion': {
      const relevant = context.falsePositives.filter(
        ({ excused, phase, cause }) =>
          !excused && phase === (tags.phase ?? phase) && cause === (tags.cause ?? cause),
      );
      return explainFalsePositives(
        new WeightedFalsePositiveSet(relevant, context, explainedBy === 'time in suspicion'),
      );
    }
    case 'slow detections':
    case 'missed':
    case 'censored': {
      const all = context.crashes.filter(({ phase }) => phase === (tags.phase ?? phase));
      const limit = explainedBy === 'slow detections' ? value : undefined;
      const slow = all.filter(({ kind, time }) =>
        limit === undefined ? kind === explainedBy : kind !== 'detected' || time > limit,
      );
      return explainWithFirstCause(slowDetectionCauses, { slow, all, limit, context });
    }
  }
}

function explainExpectation(
  { opinion, nodes, phase, from, until }: Expectation,
  context: FailedCheckContext,
): string | undefined {
  if (opinion === 'trust') {
    const relevant = context.falsePositives.filter(
      (falsePositive) =>
        nodes.includes(falsePositive.sender) && falsePositive.until > from && falsePositive.at < until,
    );
    return explainFalsePositives(new WeightedFalsePositiveSet(relevant, context, false));
  }
  const all = context.crashes.filter((crash) => nodes.includes(crash.sender) && crash.phase === phase);
  const slow = all.filter(({ kind, at, time }) => kind !== 'detected' || at + time > from);
  const limit = -findMax(slow.map(({ at }) => at - from));
  return explainWithFirstCause(slowDetectionCauses, {
    slow,
    all,
    limit: Number.isFinite(limit) ? limit : undefined,
    context,
  });
}

function explainFalsePositives(falsePositives: WeightedFalsePositiveSet): string | undefined {
  if (falsePositives.all.length === 0) return undefined;
  const sentences = [
    persistentSuspicionCause.sentence(falsePositives),
    explainWithFirstCause(falsePositiveTriggerCauses, falsePositives),
    explainWithFirstCause(falsePositiveConcentrationCauses, falsePositives),
  ].filter((sentence) => sentence !== undefined);
  return sentences.length > 0 ? sentences.reduce(appendSentence) : undefined;
}

/**
 * Appends a sentence and capitalises its first letter. That is safe because no cause starts with an
 * identifier.
 */
function appendSentence(text: string, next: string): string {
  return `${text}. ${next[0]!.toUpperCase()}${next.slice(1)}`;
}

/** Returns the explanation of the first cause that the data supports. */
function explainWithFirstCause<Events extends WeightedFalsePositiveSet | SlowDetections>(
  causes: readonly FailedCheckCause<Events>[],
  events: Events,
): string | undefined {
  for (const cause of causes) {
    const sentence = cause.sentence(events);
    if (sentence !== undefined) return sentence;
  }
  return undefined;
}
