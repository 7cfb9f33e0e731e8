/**
 * Computes the weekly summary of `flatline letter`: what changed since the previous week, and whether to keep
 * the current settings.
 */
import { existsSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { FlatlineError } from '../../base/util/errors.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import { WEEK } from '../../base/util/units.ts';
import type { SystemWithCurrentValues } from '../../catalogue/systems/settings/current.ts';
import type { SystemRecommendationResult } from '../../judge/tuning/result.ts';
import type { TuneTarget } from '../../judge/tuning/targets.ts';
import { readTraceParts, TracePartsFolder } from '../../trace/parts.ts';
import type { TraceMetadata } from '../../trace/trace.ts';
import { removeWatchPauses } from '../../trace/without-pauses.ts';
import { recommendSystemSettings } from '../tune/judge/advice.ts';
import { readWeekSummary, type WeekReplayConfiguration, type WeekSummary } from './week.ts';

export const LETTER_SCHEMA = 'flatline-letter/1';

export interface WeeklyLetterResult {
  readonly schema: typeof LETTER_SCHEMA;
  readonly flatline: string;
  /** The directory that the watch records to. */
  readonly folder: string;
  /** The start of the week that the letter covers, in ms since 1970. */
  readonly from: number;
  readonly until: number;
  /** The week's statistics, or null if nothing was recorded. */
  readonly week: WeekSummary | null;
  /** The previous week's statistics, or null if there are none. */
  readonly before: WeekSummary | null;
  /**
   * The recommendation of `flatline tune`, based on all recorded traces. Absent without a system, or if there
   * is nothing to compare.
   */
  readonly advice?: SystemRecommendationResult;
  /** The reason why no recommendation could be computed. */
  readonly noAdvice?: string;
}

interface LetterRequest {
  readonly folder: string;
  /** The end of the week, in ms since 1970. */
  readonly until: number;
  readonly setting: WeekReplayConfiguration;
  /** The system to recommend settings for. Without a system, the letter has no recommendation. */
  readonly system?: SystemWithCurrentValues | undefined;
  readonly targets: readonly TuneTarget[];
  readonly stop: AbortSignal;
}

/**
 * Reads the header of the newest trace in a watch directory.
 * @throws if there is no trace, unless the directory exists and the user named a system or detector
 */
export function requireLatestTraceHeader(
  folder: string,
  { system, detector }: { readonly system?: string | undefined; readonly detector?: string | undefined },
): Partial<TraceMetadata> {
  const folderExists = existsSync(folder);
  const fix = 'pass the directory that flatline watch records to';
  if (folderExists && !statSync(folder).isDirectory())
    throw new FlatlineError('invalid-file', 'this is a file, not a directory', { where: folder, fix });
  const parts = folderExists ? new TracePartsFolder(folder) : undefined;
  const about = parts?.all.at(-1)?.about;
  if (about || (folderExists && (system ?? detector) !== undefined)) return about ?? {};
  if (parts?.problem) throw parts.problem;
  throw new FlatlineError(
    'file-not-found',
    folderExists ? 'this directory contains no traces' : 'no such directory',
    { where: folder, fix },
  );
}

export async function computeWeeklyLetter(request: LetterRequest): Promise<WeeklyLetterResult> {
  const { folder, until, setting } = request;
  const from = until - WEEK;
  const earlier = readWeekSummary(folder, { from: from - WEEK, until: from }, setting);
  const before = earlier && earlier.peers.length > 0 ? earlier : null;
  const week = readWeekSummary(folder, { from, until }, setting) ?? null;
  if (week?.peers.length === 0) {
    const { file, problem } = week.damaged![0]!;
    throw new FlatlineError('invalid-file', problem, { where: join(folder, file) });
  }
  const advice = week ? await computeRecommendation(request) : {};
  return { schema: LETTER_SCHEMA, flatline: flatlineVersion(), folder, from, until, week, before, ...advice };
}

async function computeRecommendation({
  folder,
  until,
  system,
  targets,
  stop,
}: LetterRequest): Promise<Pick<WeeklyLetterResult, 'advice' | 'noAdvice'>> {
  if (!system) return {};
  try {
    const trace = removeWatchPauses(readTraceParts(folder, { until }));
    const threads = { jobs: availableParallelism(), cache: undefined, stop, progress: () => undefined };
    return { advice: await recommendSystemSettings({ ...system, ...threads, trace, file: folder, targets }) };
  } catch (error) {
    // The rest of the letter is still valid without a recommendation.
    const isExpected =
      error instanceof FlatlineError &&
      ['not-enough-data', 'unsupported', 'invalid-file'].includes(error.code);
    if (!isExpected) throw error;
    return { noAdvice: error.message };
  }
}
