/** Resolves the arguments of `-d` and `--from`, and writes their configurations so that `-d` reads them again. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDetectorFlagProblem } from '../../../base/util/problems.ts';
import { formatProblemList } from '../../../base/util/text.ts';
import { formatWrittenParams, toWrittenParams } from '../../../candidates/loading/label.ts';
import { type CandidateSpec, expandDetectorPreset } from '../../../candidates/loading/lineups.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import { formatDetectorParamValues } from '../../../candidates/loading/param-values.ts';
import {
  type DetectorInput,
  parseDetectorInputs,
  rejectUnloadableDetectorFiles,
  resolveCandidates,
} from '../../../candidates/loading/resolve.ts';
import { assignBareValues } from '../../../candidates/loading/shorthands.ts';
import { REPLAY_RUN, rejectUnfitModel } from '../../../judge/tuning/replayed-models.ts';

/** A detector argument from the command line, both parsed and as the user wrote it. */
export interface DetectorArgument {
  readonly use: CandidateSpec;
  readonly written: string;
}

export function parseDetectorArguments(given: readonly DetectorInput[], folder: string): DetectorArgument[] {
  const { uses, written } = parseDetectorInputs(given, folder);
  return uses.map((use, i) => ({ use, written: written[i]! }));
}

/** The configurations of one argument, or of one member of a preset, that share their heartbeats. */
export interface NamedDetector {
  readonly use: CandidateSpec;
  readonly definition: DetectorDefinition;
  readonly interval: Ms;
  readonly candidates: readonly Candidate[];
  /** The parameters that keep the values of a candidate. For a model, these are all. */
  readonly pinned: readonly string[];
}

/**
 * Throws a single error that lists all problems.
 * @param interval that of the detectors that have none of their own
 * @param recorded that of the trace
 */
export async function resolveNamedDetectors(
  named: readonly DetectorArgument[],
  folder: string,
  interval: Ms,
  recorded: Ms = interval,
): Promise<NamedDetector[]> {
  const messages: string[] = [];
  const detectors: NamedDetector[] = [];
  for (const { use: argument, written } of named)
    for (const member of expandDetectorPreset(argument, interval)) {
      const { candidates, problems } = await resolveCandidates(
        [member],
        interval,
        folder,
        undefined,
        REPLAY_RUN,
      );
      rejectUnloadableDetectorFiles(problems, 'detectors');
      messages.push(...problems.map((problem) => formatDetectorFlagProblem(problem, [written])));
      for (const candidate of candidates) rejectUnfitModel(candidate, recorded, 'the replayed trace');
      for (const [own, group] of Map.groupBy(candidates, (candidate) => candidate.interval ?? interval)) {
        const definition = await loadDetector(group[0]!);
        const use = assignBareValues(member, definition);
        const isPinned = (name: string): boolean =>
          group[0]!.modelledSystem !== undefined || name in use.with || name in use.grid;
        const pinned = Object.keys(definition.params.shape).filter(isPinned);
        detectors.push({ use, definition, interval: own, candidates: group, pinned });
      }
    }
  if (messages.length === 0) return detectors;
  const fix = 'run flatline list detectors or flatline list systems to see all names';
  throw new FlatlineError('invalid-value', formatProblemList(messages), { where: 'detectors', fix });
}

/** @param changed the parameters to name before those that the user wrote */
export function formatSpec(
  { use, definition, pinned }: NamedDetector,
  { params, writtenParams = {}, modelledSystem, scale, interval }: Candidate,
  changed: readonly string[] = [],
): string {
  const texts = { ...writtenParams, ...formatDetectorParamValues(definition, params) };
  const own = [...changed, ...pinned].filter((name) => name in texts).map((name) => [name, texts[name]]);
  const values =
    modelledSystem === undefined
      ? { ...Object.fromEntries(own), ...(interval !== undefined && { interval: writtenParams['interval'] }) }
      : { ...writtenParams, ...(scale !== undefined && { scale }) };
  return [use.use, formatWrittenParams(toWrittenParams(values)).join(',')].filter(Boolean).join(':');
}
