/** `run --fit` for a scenario that replays a whole recording. It finds the settings that `tune` finds. */
import { availableParallelism } from 'node:os';
import type { BudgetFit, FitOutcome, UnmetThreshold } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import { doesThresholdApplyToRow } from '../../judge/scoring/checks/checks.ts';
import { DEFAULT_BUDGET_PER_LINK_HOUR } from '../../judge/scoring/totals/budget.ts';
import { findBestSettings } from '../../judge/tuning/best-settings.ts';
import { evaluateAgainstTargets, isProven, isUsable } from '../../judge/tuning/evaluate.ts';
import type { Recording } from '../../judge/tuning/recording.ts';
import { sumReplayObservedTime } from '../../judge/tuning/replay-input.ts';
import { leaveUnfitted } from '../../judge/tuning/search/fit-detector.ts';
import type { RecordingSearchAnswer } from '../../judge/tuning/search/recording-search.ts';
import { parseTarget, type TuneTarget } from '../../judge/tuning/targets.ts';
import { openRecording, type PlannedTraceReplay } from '../recorded.ts';
import {
  applyFit,
  type FittedCandidate,
  findReasonNotToFit,
  listRowsOfFit,
  omitDuplicates,
} from './candidates.ts';
import type { FitControl } from './fit-run.ts';

export async function fitRecording(
  { fitting, ...planned }: PlannedTraceReplay,
  { stop }: FitControl,
): Promise<PlannedTraceReplay> {
  const { budget = DEFAULT_BUDGET_PER_LINK_HOUR, clusterLinks = 1 } = planned;
  const recording = openRecording(planned);
  const observedTime = sumReplayObservedTime(recording.input());
  const references = await Promise.all(
    fitting!.references.map((reference) => applyFit(reference, leaveUnfitted('reference'))),
  );
  const candidates: Candidate[] = [];
  const fitTo = async (perHour: number): Promise<Pick<BudgetFit, 'budget' | 'observedTime' | 'settings'>> => {
    const fitted = [...(await fitToBudget(planned, recording, perHour, stop)), ...references];
    candidates.push(...fitted.flatMap(listRowsOfFit));
    return { budget: perHour, observedTime, settings: omitDuplicates(fitted.map(({ setting }) => setting)) };
  };
  const strictest = await fitTo(budget);
  const otherBudgets: BudgetFit[] = [];
  for (const { perHour, unit } of fitting!.budgets?.slice(1) ?? [])
    otherBudgets.push({ ...(await fitTo(perHour / clusterLinks)), rateUnit: unit });
  const fit = { ...strictest, command: planned.again, milder: fitting!.milder };
  return {
    ...planned,
    candidates: omitDuplicates(candidates),
    fit: otherBudgets.length > 0 ? { ...fit, otherBudgets } : fit,
  };
}

async function fitToBudget(
  { candidates, thresholds, name, jobs = availableParallelism() }: PlannedTraceReplay,
  recording: Recording,
  perHour: number,
  stop: AbortSignal,
): Promise<FittedCandidate[]> {
  const budget = { ...parseTarget('false_positive_rate < 1/h'), value: perHour };
  const listTargets = (candidate: Candidate): TuneTarget[] => [
    budget,
    ...thresholds.filter((threshold) => doesThresholdApplyToRow(threshold, candidate)),
  ];
  const reasons = await Promise.all(
    candidates.map((candidate) => findReasonNotToFit(candidate, recording.input(candidate).interval)),
  );
  const subjects = candidates.map((candidate, i) => ({ candidate, reason: reasons[i] }));
  const tunable = subjects.filter(({ reason }) => !reason);
  const answers = new Map<(typeof subjects)[number], RecordingSearchAnswer>();
  const pool = { jobs, stop, cache: undefined, progress: () => undefined };
  for (const alike of Map.groupBy(tunable, ({ candidate }) =>
    JSON.stringify(listTargets(candidate)),
  ).values()) {
    const targets = listTargets(alike[0]!.candidate);
    const question = {
      ...pool,
      recording,
      targets,
      minimises: 'detection time',
      measuresCliff: true,
    } as const;
    for (const [subject, answer] of await findBestSettings(alike, question)) answers.set(subject, answer);
  }
  return Promise.all(
    subjects.map((subject) => {
      const { candidate, reason = 'no usable setting' } = subject;
      const answer = answers.get(subject);
      if (!answer || !isUsable(answer.figures)) return applyFit(candidate, leaveUnfitted(reason));
      const outcome = describeOutcome(answer, listTargets(candidate), name);
      return applyFit(candidate, { changes: answer.changes, outcome, heldOut: [] });
    }),
  );
}

/** @param targets the budget, and then the thresholds */
function describeOutcome(
  answer: RecordingSearchAnswer,
  targets: readonly TuneTarget[],
  scenario: string,
): FitOutcome {
  const [ofBudget, ...ofThresholds] = evaluateAgainstTargets(targets, answer).verdicts;
  const unmetThresholds = ofThresholds
    .filter(({ verdict }) => verdict === 'fail')
    .map(({ target }): UnmetThreshold => ({ condition: target, scenario, obstacle: 'budget' }));
  const around = {
    cliffDistance: answer.cliffDistance,
    ...(unmetThresholds.length > 0 && { unmetThresholds }),
  };
  if (isProven(targets.slice(0, 1), answer)) return { kind: 'within budget', ...around };
  if (ofBudget!.verdict === 'fail') return { kind: 'over budget', scenarios: [scenario], ...around };
  return { kind: 'not proven', provenPerHour: answer.figures.rate.high ?? null, ...around };
}
