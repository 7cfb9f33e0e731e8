/** Builds the timelines that explain the failed checks of a scenario. */
import type { Candidate } from '../../../../base/model/candidate.ts';
import type { CheckResult } from '../../../../base/result/checks.ts';
import type { Row } from '../../../../base/result/row.ts';
import type { CheckMoment, TrialTimeline } from '../../../../base/result/timeline.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { isCandidateInTrial, type TrialScorer } from '../../trial.ts';
import { findMoment, planMomentSearch } from './moments.ts';
import { scorePairs } from './scored-pairs.ts';
import { buildTrialTimeline, isDrawnWhole } from './trial-timeline.ts';

/** Each check replays a trial, and one threshold can fail for hundreds of configurations. */
const MAX_EXPLAINED_CHECKS = 4;
/** A search gives up after this many trials, as when the phase of its check has no such event. */
const MAX_SEARCHED_TRIALS = 20;

export function buildFailedCheckTimelines(
  { checks, rows }: { readonly checks: readonly CheckResult[]; readonly rows: readonly Row[] },
  candidates: readonly Candidate[],
  scorer: TrialScorer,
  readTrials: () => Iterable<RecordedTrial>,
): TrialTimeline[] {
  const searches = checks
    .toSorted((a, b) => Number(a.level === 'warn') - Number(b.level === 'warn'))
    .flatMap((check) => {
      const index = rows.findIndex(({ label }) => label === check.row);
      const search = index < 0 ? undefined : planMomentSearch(check, rows[index]!);
      return search ? [{ ...search, index, trialsLeft: MAX_SEARCHED_TRIALS }] : [];
    })
    .slice(0, MAX_EXPLAINED_CHECKS);
  if (searches.length === 0) return [];

  const timelines: TrialTimeline[] = [];
  for (const trial of readTrials()) {
    const due = searches.filter(
      ({ index, firstTrial, trialsLeft }) =>
        trialsLeft > 0 &&
        trial.plan.trialIndex >= firstTrial &&
        isCandidateInTrial(trial, candidates[index]!),
    );
    if (due.length === 0) continue;
    const scored = scorePairs(trial, scorer, candidates);
    const moments: CheckMoment[] = [];
    for (const search of due) {
      const moment = findMoment(search, scored, search.index);
      search.trialsLeft = moment ? 0 : search.trialsLeft - 1;
      if (moment) moments.push(moment);
    }
    const groups = Map.groupBy(moments, ({ row, from }) => (isDrawnWhole(trial) ? row : `${row} ${from}`));
    for (const group of groups.values()) timelines.push(buildTrialTimeline(scored, candidates, group));
    if (searches.every(({ trialsLeft }) => trialsLeft === 0)) break;
  }
  return timelines;
}
