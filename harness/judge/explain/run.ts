/** Explains an event in a run of flatline, which brings its own settings. */
import type { Candidate, Ms } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import { ScenarioTrace } from '../../trace/run-traces.ts';
import type { TracedRun } from '../../trace/trace.ts';
import { partsOfLabel } from '../candidates/label.ts';
import { loadDetector } from '../candidates/load.ts';
import { namedCandidates } from '../candidates/resolve.ts';
import {
  aboutSetting,
  BasisTally,
  type Chapter,
  type Explanation,
  explainEvent,
  findIn,
  type NamedEvent,
  type ReplayMismatch,
  type RunCounts,
  requirePeer,
  type TracePart,
} from './explain.ts';
import { readInstant } from './instant.ts';
import { blamingDetector, findMismatch, resultBeside } from './replay-check.ts';
import { type RunSubject, storiesInTrial } from './run-stories.ts';
import type { FoundEvent, Search } from './search.ts';
import { type ExplainedSetting, explainedCandidate } from './settings.ts';

/** People mean an event by a time that is so many heartbeat intervals away. */
const CLOSE = 60;

/** One setting in one scenario. */
interface SearchedRow {
  readonly candidate: Candidate;
  readonly chapter: Chapter;
  readonly setting: ExplainedSetting;
  readonly interval: Ms;
  readonly counts: RunCounts;
}

type Answer = Omit<Explanation, 'recording'>;

type RunOptions = NamedEvent & { readonly detector?: string | undefined };

export async function explainRun(parts: readonly TracePart[], options: RunOptions): Promise<Answer> {
  const mismatches: ReplayMismatch[] = [];
  const answer = await searchRun(parts, options, (mismatch) => mismatches.push(mismatch));
  return mismatches.length > 0 ? { ...answer, mismatches } : answer;
}

async function searchRun(
  parts: readonly TracePart[],
  options: RunOptions,
  onMismatch: (mismatch: ReplayMismatch) => void,
): Promise<Answer> {
  const result = resultBeside(parts[0]!.path);
  const tally = new BasisTally();
  const at = options.at === undefined ? undefined : readInstant(options.at, undefined, 0);
  const wanted = { peer: options.peer, at };
  const searched: SearchedRow[] = [];
  let nearest: { readonly event: FoundEvent; readonly row: SearchedRow } | undefined;
  let closeCall: { readonly event: NonNullable<Search['closest']>; readonly row: SearchedRow } | undefined;
  for (const { path, run, about } of partsWith(options.detector, parts).toReversed()) {
    const { interval } = about;
    for (const [i, candidate] of (await rowsOf(run!, options.detector, interval)).entries()) {
      const setting = await blamingDetector(candidate, () => explainedCandidate(candidate, interval));
      const chapter = chapterOf(path, run!, await subjectOf(candidate, run!));
      const { found, closest, counts } = await blamingDetector(candidate, () =>
        findIn(chapter, setting, wanted, i === 0 ? tally : new BasisTally()),
      );
      const mismatch = run!.candidates.includes(candidate) && findMismatch(result, path, candidate, counts);
      if (mismatch) onMismatch(mismatch);
      const row = { candidate, chapter, setting, interval, counts };
      if (found?.away === 0) return explainIn(row, found);
      searched.push(row);
      if (found && (!nearest || found.away < nearest.event.away)) nearest = { event: found, row };
      if (closest && (!closeCall || closest.used > closeCall.event.used)) closeCall = { event: closest, row };
    }
  }
  requirePeer(options.peer, tally);
  const { basis } = tally;
  if (options.at !== undefined && nearest) {
    const { event, row } = nearest;
    if (event.away <= CLOSE * row.interval) return explainIn(row, event);
    const place = { kind: event.kind, peer: event.story.link.from, at: event.story.time(event.from) };
    return { ...aboutSetting(row.setting), outcomes: [], basis, nothing: { at: options.at, nearest: place } };
  }
  const counts = totalOf(searched);
  if (!closeCall) return { ...aboutSetting(searched.at(-1)!.setting), outcomes: [], basis, counts };
  const { chapter, setting, interval } = closeCall.row;
  return { ...explainEvent({ event: closeCall.event, chapter }, [], setting, interval), basis, counts };
}

function explainIn(row: SearchedRow, event: FoundEvent): Promise<Answer> {
  const { candidate, chapter, setting, interval, counts } = row;
  return blamingDetector(candidate, () => ({
    ...explainEvent({ event, chapter }, [chapter], setting, interval),
    counts,
  }));
}

function totalOf(rows: readonly SearchedRow[]): RunCounts {
  return {
    falsePositives: sum(rows.map(({ counts }) => counts.falsePositives)),
    missedCrashes: sum(rows.map(({ counts }) => counts.missedCrashes)),
  };
}

function chapterOf(path: string, run: TracedRun, subject: RunSubject): Chapter {
  return {
    scenario: run.scenario.name,
    *stories() {
      for (const trial of new ScenarioTrace(path).trials()) yield* storiesInTrial(trial, subject);
    },
  };
}

async function subjectOf(candidate: Candidate, { candidates }: TracedRun): Promise<RunSubject> {
  const index = candidates.indexOf(candidate);
  return { candidate, definition: await loadDetector(candidate), index: index < 0 ? undefined : index };
}

/** The scenarios that ran this detector; all of them if none did. */
function partsWith(detector: string | undefined, parts: readonly TracePart[]): readonly TracePart[] {
  const own = parts.filter(({ run }) => run!.candidates.some((one) => isNamed(one, detector)));
  return own.length > 0 ? own : parts;
}

/** The rows that are meant, or a detector that the run did not have. */
async function rowsOf(
  { candidates }: TracedRun,
  wanted: string | undefined,
  interval: Ms,
): Promise<readonly Candidate[]> {
  if (wanted === undefined) return candidates;
  // the label of one row can be the name of several
  const labelled = candidates.filter(({ label }) => label === wanted);
  const rows = labelled.length > 0 ? labelled : candidates.filter((one) => isNamed(one, wanted));
  return rows.length > 0 ? rows : namedCandidates([wanted], interval, 'flag --detector');
}

function isNamed(candidate: Candidate, name: string | undefined): boolean {
  return candidate.label === name || partsOfLabel(candidate).name === name;
}
