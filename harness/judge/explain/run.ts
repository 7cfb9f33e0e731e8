/** Explains an event in a flatline run, using the configurations that the run tested. */

import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { Result } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';
import { getTrialNumber } from '../../base/trial-number.ts';
import { splitLabelIntoNameAndParams } from '../../candidates/loading/label.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { resolveCandidatesByName } from '../../candidates/loading/resolve.ts';
import { ScenarioTraceReader } from '../../trace/run-traces.ts';
import type { TracedScenarioRun } from '../../trace/trace.ts';
import {
  buildExplanationHeader,
  DataVolumeCounter,
  type EventSelectionOptions,
  type Explanation,
  explainEvent,
  findEventInTracePart,
  type ReplayMismatch,
  type RunErrorCounts,
  requireKnownPeer,
  type SearchableTracePart,
  type TraceFileInfo,
} from './explain.ts';
import { listFailedRules } from './failed-rules.ts';
import { parseAtFlag } from './instant.ts';
import { findReplayMismatch, readRunResultForTrace, withDetectorErrorContext } from './replay-check.ts';
import { buildPeerHistoriesFromTrial, type ExplainedRunSubject } from './run-stories.ts';
import type { EventSearch, EventToExplain } from './search.ts';
import { describeCandidateToExplain, type ExplainedConfiguration } from './settings.ts';

/**
 * The largest distance, in heartbeat intervals, between the time in `--at` and an event that is still
 * explained. The value is a judgement call: a larger value forgives a less exact time, but may pick an
 * unrelated event.
 */
const MAX_EVENT_DISTANCE_INTERVALS = 60;

interface ScenarioChapter extends SearchableTracePart {
  /** The trials that have been read, by trial index. */
  readonly trials: ReadonlyMap<number, TrialFacts>;
}

interface TrialFacts {
  readonly number: number;
  /** The warm-up, which can depend on the configuration. */
  readonly warmup: Ms;
}

/** One configuration in one scenario, with the counts from its replay. */
interface SearchedRow {
  readonly candidate: Candidate;
  readonly chapter: ScenarioChapter;
  readonly setting: ExplainedConfiguration;
  readonly interval: Ms;
  readonly counts: RunErrorCounts;
}

type Answer = Omit<Explanation, 'recording'>;

type RunOptions = EventSelectionOptions & { readonly detector?: string | undefined };

export async function explainRunEvent(parts: readonly TraceFileInfo[], options: RunOptions): Promise<Answer> {
  const mismatches: ReplayMismatch[] = [];
  const result = readRunResultForTrace(parts[0]!.path);
  const answer = await searchRun(parts, result, options, (mismatch) => mismatches.push(mismatch));
  const { at, peer, detector } = options;
  const isSelected = (candidate: Candidate): boolean =>
    detector === undefined || isCandidateNamed(candidate, detector);
  const failedRules =
    result && at === undefined && peer === undefined ? listFailedRules(result, parts, isSelected) : [];
  return {
    ...answer,
    ...(failedRules.length > 0 && { failedRules }),
    ...(mismatches.length > 0 && { mismatches }),
  };
}

async function searchRun(
  parts: readonly TraceFileInfo[],
  result: Result | undefined,
  options: RunOptions,
  onMismatch: (mismatch: ReplayMismatch) => void,
): Promise<Answer> {
  const tally = new DataVolumeCounter();
  const at = options.at === undefined ? undefined : parseAtFlag(options.at, undefined, 0);
  const wanted = { peer: options.peer, at };
  const searched: SearchedRow[] = [];
  let nearest: { readonly event: EventToExplain; readonly row: SearchedRow } | undefined;
  let closeCall:
    | { readonly event: NonNullable<EventSearch['closest']>; readonly row: SearchedRow }
    | undefined;
  for (const { path, run, about } of selectTraces(options.detector, parts).toReversed()) {
    for (const [i, candidate] of (await selectCandidates(run!, options.detector, about.interval)).entries()) {
      const { interval = about.interval } = candidate;
      const modelled = run!.candidates.find(({ label }) => label === candidate.modelOf);
      const setting = await withDetectorErrorContext(candidate, () =>
        describeCandidateToExplain(candidate, interval, modelled?.pattern?.file),
      );
      const chapter = createScenarioChapter(path, run!, await loadSubject(candidate, run!));
      const { found, closest, counts } = await withDetectorErrorContext(candidate, () =>
        findEventInTracePart(chapter, setting, wanted, i === 0 ? tally : new DataVolumeCounter()),
      );
      const mismatch =
        run!.candidates.includes(candidate) && findReplayMismatch(result, path, candidate, counts);
      if (mismatch) onMismatch(mismatch);
      const row = { candidate, chapter, setting, interval, counts };
      if (found?.away === 0) return explainRowEvent(row, found);
      searched.push(row);
      if (found && (!nearest || found.away < nearest.event.away)) nearest = { event: found, row };
      if (closest && (!closeCall || closest.used > closeCall.event.used)) closeCall = { event: closest, row };
    }
  }
  requireKnownPeer(options.peer, tally);
  const { basis } = tally;
  if (options.at !== undefined && nearest) {
    const { event, row } = nearest;
    if (event.away <= MAX_EVENT_DISTANCE_INTERVALS * row.interval) return explainRowEvent(row, event);
    const place = { kind: event.kind, peer: event.story.link.from, at: event.story.time(event.from) };
    const nothing = { at: options.at, nearest: place };
    return withRowFacts({ ...buildExplanationHeader(row.setting), outcomes: [], basis, nothing }, row);
  }
  const counts = sumCounts(searched);
  if (!closeCall) return { ...buildExplanationHeader(searched.at(-1)!.setting), outcomes: [], basis, counts };
  const { chapter, setting, interval } = closeCall.row;
  const explained = explainEvent({ event: closeCall.event, chapter }, [], setting, interval);
  return withRowFacts({ ...explained, basis, counts }, closeCall.row);
}

function explainRowEvent(row: SearchedRow, event: EventToExplain): Promise<Answer> {
  const { candidate, chapter, setting, interval, counts } = row;
  const offset = Math.round(event.story.time(event.from));
  return withDetectorErrorContext(candidate, () =>
    withRowFacts({ ...explainEvent({ event, chapter }, [chapter], setting, interval), counts, offset }, row),
  );
}

/** Adds the number and the warm-up of the answer's trial, and whether its heartbeats belong to a model. */
function withRowFacts(answer: Answer, { chapter, candidate: { modelOf } }: SearchedRow): Answer {
  const trial = answer.trial === undefined ? undefined : chapter.trials.get(answer.trial);
  return {
    ...answer,
    ...(trial && { trialNumber: trial.number }),
    ...(trial && trial.warmup > 0 && { warmup: trial.warmup }),
    ...(modelOf !== undefined && { modelOf }),
  };
}

function sumCounts(rows: readonly SearchedRow[]): RunErrorCounts {
  return {
    falsePositives: sum(rows.map(({ counts }) => counts.falsePositives)),
    missedCrashes: sum(rows.map(({ counts }) => counts.missedCrashes)),
  };
}

function createScenarioChapter(
  path: string,
  run: TracedScenarioRun,
  subject: ExplainedRunSubject,
): ScenarioChapter {
  const trials = new Map<number, TrialFacts>();
  return {
    scenario: run.scenario.name,
    trials,
    *stories() {
      for (const trial of new ScenarioTraceReader(path).trials()) {
        const { plan } = trial;
        trials.set(plan.trialIndex, { number: getTrialNumber(plan), warmup: plan.scenario.warmup });
        yield* buildPeerHistoriesFromTrial(trial, subject);
      }
    },
  };
}

async function loadSubject(
  candidate: Candidate,
  { candidates }: TracedScenarioRun,
): Promise<ExplainedRunSubject> {
  const index = candidates.indexOf(candidate);
  return { candidate, definition: await loadDetector(candidate), index: index < 0 ? undefined : index };
}

/** Returns the traces of the scenarios that ran this detector, or all traces if no scenario did. */
function selectTraces(
  detector: string | undefined,
  parts: readonly TraceFileInfo[],
): readonly TraceFileInfo[] {
  const matching = parts.filter(({ run }) =>
    run!.candidates.some((candidate) => isCandidateNamed(candidate, detector)),
  );
  return matching.length > 0 ? matching : parts;
}

/**
 * Returns the candidates that `--detector` selects. If the run has no match, resolves the name as a new
 * detector.
 */
async function selectCandidates(
  { candidates }: TracedScenarioRun,
  wanted: string | undefined,
  interval: Ms,
): Promise<readonly Candidate[]> {
  if (wanted === undefined) return candidates;
  // Prefer an exact label, because the label of one row can also be the detector name of several rows.
  const labelled = candidates.filter(({ label }) => label === wanted);
  const rows =
    labelled.length > 0 ? labelled : candidates.filter((candidate) => isCandidateNamed(candidate, wanted));
  if (rows.length > 0) return rows;

  const where = 'flag --detector';
  const unscaled = await resolveCandidatesByName([wanted], interval, where, {});
  const findNeighbour = ({ interval: own = interval }: Candidate): Candidate | undefined =>
    candidates.find((other) => (other.interval ?? interval) === own);
  // A model is scaled to the heartbeats of the run, unless the run has trials at its interval.
  const resolved = unscaled.every(findNeighbour)
    ? unscaled
    : await resolveCandidatesByName([wanted], interval, where);
  return resolved.map((candidate) => {
    const { interval: _, ...unplaced } = candidate;
    const { interval: ofTrials, part } = findNeighbour(candidate) ?? {};
    return {
      ...unplaced,
      ...(ofTrials !== undefined && { interval: ofTrials }),
      ...(part !== undefined && { part }),
    };
  });
}

export function isCandidateNamed(candidate: Candidate, name: string | undefined): boolean {
  return candidate.label === name || splitLabelIntoNameAndParams(candidate).name === name;
}
