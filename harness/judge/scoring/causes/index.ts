/** Finds the likely cause of each failed or inconclusive check. To add a cause, add an entry to one of the lists. */
import type { Checks, Expectation, Threshold } from '../../../base/model.ts';
import type { Check } from '../../../base/result.ts';
import { greatest } from '../../../base/stats/arrays.ts';
import { metricNamed } from '../metrics.ts';
import type { Cause, FailureContext } from './context.ts';
import { FalsePositives, mechanisms, persistence, places } from './false-positives.ts';
import { detectionCauses, type SlowDetections } from './slow-detection.ts';

export function needsCause({ verdict }: Check): boolean {
  return verdict === 'fail' || verdict === 'inconclusive';
}

export function addCauses(
  checks: readonly Check[],
  { thresholds, expectations }: Checks,
  context: FailureContext,
): Check[] {
  return checks.map((check) => {
    if (!needsCause(check)) return check;
    const isSource = ({ text, where }: { text: string; where: string }): boolean =>
      text === check.condition && where === check.where;
    const threshold = thresholds.find(isSource);
    const expectation = expectations.find(isSource);
    const likely = threshold
      ? causeOfThreshold(threshold, context)
      : expectation && causeOfExpectation(expectation, context);
    return likely === undefined ? check : { ...check, likely };
  });
}

function causeOfThreshold({ metric, tags, value }: Threshold, context: FailureContext): string | undefined {
  const { explainedBy } = metricNamed(metric);
  if (!explainedBy) return undefined;
  switch (explainedBy) {
    case 'false positives':
    case 'time in suspicion': {
      const all = context.falsePositives.filter(
        ({ excused, phase, cause }) =>
          !excused && phase === (tags.phase ?? phase) && cause === (tags.cause ?? cause),
      );
      return causeOfFalsePositives(new FalsePositives(all, context, explainedBy === 'time in suspicion'));
    }
    case 'slow detections':
    case 'missed':
    case 'censored': {
      const all = context.crashes.filter(({ phase }) => phase === (tags.phase ?? phase));
      const limit = explainedBy === 'slow detections' ? value : undefined;
      const slow = all.filter(({ kind, time }) =>
        limit === undefined ? kind === explainedBy : kind !== 'detected' || time > limit,
      );
      return first(detectionCauses, { slow, all, limit, context });
    }
  }
}

function causeOfExpectation(
  { opinion, nodes, phase, from, until }: Expectation,
  context: FailureContext,
): string | undefined {
  if (opinion === 'trust') {
    const all = context.falsePositives.filter(
      (falsePositive) =>
        nodes.includes(falsePositive.sender) && falsePositive.until > from && falsePositive.at < until,
    );
    return causeOfFalsePositives(new FalsePositives(all, context, false));
  }
  const all = context.crashes.filter((crash) => nodes.includes(crash.sender) && crash.phase === phase);
  const slow = all.filter(({ kind, at, time }) => kind !== 'detected' || at + time > from);
  const limit = -greatest(slow.map(({ at }) => at - from));
  return first(detectionCauses, { slow, all, limit: Number.isFinite(limit) ? limit : undefined, context });
}

function causeOfFalsePositives(falsePositives: FalsePositives): string | undefined {
  if (falsePositives.all.length === 0) return undefined;
  const sentences = [
    persistence.sentence(falsePositives),
    first(mechanisms, falsePositives),
    first(places, falsePositives),
  ].filter((sentence) => sentence !== undefined);
  return sentences.length > 0 ? sentences.reduce(appendSentence) : undefined;
}

/** No cause starts with an identifier, so its first letter can be capitalised. */
function appendSentence(text: string, next: string): string {
  return `${text}. ${next[0]!.toUpperCase()}${next.slice(1)}`;
}

/** The sentence of the first cause that the figures show. */
function first<Of extends FalsePositives | SlowDetections>(
  causes: readonly Cause<Of>[],
  of: Of,
): string | undefined {
  for (const cause of causes) {
    const sentence = cause.sentence(of);
    if (sentence !== undefined) return sentence;
  }
  return undefined;
}
