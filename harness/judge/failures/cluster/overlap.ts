/** Finds where in a trial a threshold on `leader_overlap` was exceeded. */
import type { Ms } from '../../../base/model.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { formatList } from '../../../base/util/text.ts';
import { intersectSpans } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { findOverlaps, findOwnTerms } from '../../scoring/leadership/terms.ts';
import { formatLength, formatTrialTime } from '../../scoring/trial-wording.ts';
import { getActualScoredSpans } from '../../scoring/truth.ts';

/** Returns the first overlap that reaches a limit. */
export function findLongOverlap(trial: RecordedTrial, limit: Ms): Symptom | undefined {
  const log = trial.product?.leadership;
  if (log?.stepDowns !== 'logged') return undefined;
  const terms = findOwnTerms(trial, log);
  const overlap = intersectSpans(findOverlaps(terms), getActualScoredSpans(trial)).find(
    ({ from, until }) => until - from >= limit,
  );
  if (!overlap) return undefined;
  const { from: since, until } = overlap;
  const leaders = terms.filter((term) => term.from <= since && since < term.until).map(({ node }) => node);
  const [node, peer] = leaders;
  if (node === undefined || peer === undefined) return undefined;
  const description = `${formatList(leaders)} led at once for ${formatLength(until - since)}, from ${formatTrialTime(since, trial.plan.scenario)}`;
  return { kind: 'defect', defect: 'several-leaders', description, node, peer, since, at: since + limit };
}
