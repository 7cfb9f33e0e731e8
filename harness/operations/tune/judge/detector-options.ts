/** Finds what `tune --target` can offer: the current detectors, a change of one value, and the best of each other. */
import { isDeepStrictEqual } from 'node:util';
import type { Candidate } from '../../../base/model/candidate.ts';
import { formatDetectorParamValues } from '../../../candidates/loading/param-values.ts';
import { measureCalmTimeout } from '../../../candidates/traits/timeout.ts';
import {
  compareSettings,
  findBestSettings,
  type RecordingQuestion,
  replayWithSafetyMargin,
  type TunableDetector,
  toExactTask,
} from '../../../judge/tuning/best-settings.ts';
import type { DecisionOption } from '../../../judge/tuning/decision.ts';
import {
  evaluateAgainstTargets,
  isUsable,
  meetsTargets,
  type SafetyReplay,
} from '../../../judge/tuning/evaluate.ts';
import type { ReplayTask } from '../../../judge/tuning/replay-input.ts';
import type { ConfigurationReplayResult, TuneResultRow } from '../../../judge/tuning/result.ts';
import { selectBestForTargets } from '../../../judge/tuning/targets.ts';
import { formatSpec, type NamedDetector } from './named-detectors.ts';
import { buildTuneRowResults } from './rows.ts';

export interface DetectorOption extends DecisionOption<TuneResultRow> {
  readonly task: ReplayTask;
}

interface Subject extends TunableDetector {
  readonly named: NamedDetector;
  /** The candidates of `listed`. */
  readonly sequence?: readonly Candidate[];
}

interface Found extends SafetyReplay {
  readonly subject: Subject;
  readonly spec: string;
  readonly change?: string;
}

/** Returns each configuration in use, and then for each the best change of a single value. */
export async function listCurrentOptions(
  inUse: readonly NamedDetector[],
  question: RecordingQuestion,
): Promise<{ today: DetectorOption[]; changes: DetectorOption[] }> {
  const subjects = inUse.flatMap((named) => named.candidates.map((candidate) => ({ named, candidate })));
  const tasks = subjects.map(({ candidate }) => toExactTask(candidate, candidate.params, ''));
  const replays = await replayWithSafetyMargin(tasks, question);
  const today = subjects.map((subject, i) =>
    toOption(question, { ...replays[i]!, subject, spec: formatSpec(subject.named, subject.candidate) }, 0),
  );
  const offered = (await findSettings(subjects.flatMap(listSingleChanges), question))
    .filter(({ figures }) => meetsTargets(question.targets, figures))
    .filter(({ figures, subject }) => !isDeepStrictEqual(figures.params, subject.candidate.params));
  // Single-value changes are considered separately, because they are easier to understand and to undo.
  const changes = [...Map.groupBy(offered, ({ subject }) => subject.candidate).values()].map(([best]) =>
    toOption(question, { ...best!, change: describeChange(best!) }, 1),
  );
  return { today, changes };
}

function listSingleChanges({ named, candidate }: Subject): Subject[] {
  if (candidate.modelledSystem !== undefined) return [];
  const { definition, interval } = named;
  const names = Object.keys(definition.params.shape);
  return Object.keys(definition.grid({ interval })).map((free) => ({
    named,
    candidate,
    pinned: names.filter((name) => name !== free),
  }));
}

function describeChange({ subject: { named, candidate }, figures }: Found): string {
  const before = formatDetectorParamValues(named.definition, candidate.params);
  const after = formatDetectorParamValues(named.definition, figures.params);
  const name = Object.keys(after).find((key) => after[key] !== before[key])!;
  return `${name} ${before[name] ?? 'none'} → ${after[name]}`;
}

/**
 * Returns the best configuration of each detector, best first.
 * @param tried the results of each detector's grid on the selection data
 */
export async function listBestOptions(
  tried: ReadonlyMap<NamedDetector, readonly ConfigurationReplayResult[]>,
  question: RecordingQuestion,
): Promise<DetectorOption[]> {
  const subjects = [...tried].map(([named, points]) =>
    toSubject(named, selectBestForTargets(question.targets, points)),
  );
  return (await findSettings(subjects, question)).map((found) => toOption(question, found, 2));
}

/** The search starts from the listed values that the best point of the grid has. */
function toSubject(named: NamedDetector, best: ConfigurationReplayResult | undefined): Subject {
  const { candidates, pinned, definition, interval, use } = named;
  if (candidates.length === 1) return { named, candidate: candidates[0]!, pinned };
  const pickPinned = ({ params }: Pick<Candidate, 'params'>): Candidate['params'] =>
    Object.fromEntries(pinned.map((name) => [name, params[name]]));
  const getTimeout = ({ params }: Candidate): number => measureCalmTimeout(definition, params, interval);
  const sequence = candidates.toSorted((a, b) => getTimeout(a) - getTimeout(b));
  const candidate = candidates.find((each) => best && isDeepStrictEqual(pickPinned(each), pickPinned(best)));
  const isMarginAlone = isDeepStrictEqual(Object.keys(use.grid), [definition.family?.param]);
  return {
    named,
    candidate: candidate ?? sequence.at(-1)!,
    pinned,
    sequence,
    listed: sequence.map(pickPinned),
    isPreselected: !isMarginAlone,
  };
}

async function findSettings(subjects: readonly Subject[], question: RecordingQuestion): Promise<Found[]> {
  const found = [...(await findBestSettings(subjects, question))].map(([subject, answer]): Found => {
    const { params } = answer.figures;
    const written = answer.isListed ? subject.sequence![answer.index]! : subject.candidate;
    const spec = formatSpec(subject.named, { ...written, params }, Object.keys(answer.changes));
    return { ...answer, subject, spec };
  });
  return found
    .filter(({ figures }) => isUsable(figures))
    .sort((a, b) => compareSettings(question.targets, a, b));
}

/** @param changed 0 for a current configuration, 1 for a change of one value, and 2 for any other */
function toOption({ targets }: RecordingQuestion, found: Found, changed: number): DetectorOption {
  const { subject, spec, change, figures } = found;
  const { candidate, named } = subject;
  const judged = evaluateAgainstTargets(targets, found);
  const setting = {
    today: changed === 0,
    title: named.definition.title,
    ...(candidate.file && { file: candidate.file }),
    ...(change && { change }),
    ...buildTuneRowResults({ ...figures, spec }, judged),
  };
  return { ...judged, changed, distance: 0, setting, task: toExactTask(candidate, figures.params, spec) };
}
