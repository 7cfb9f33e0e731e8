/** What a recording says of a setting, as a decision needs it. */
import { isDeepStrictEqual } from 'node:util';
import { greatest, sum } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import type { System, Values } from '../../catalogue/systems/model/define.ts';
import {
  isSensible,
  otherValues,
  recordingInterval,
} from '../../catalogue/systems/model/suggested-values.ts';
import type { SystemInUse } from '../../catalogue/systems/settings/current.ts';
import type { ReplayedFigures } from '../scoring/metric.ts';
import { isProven, type Option, type Question } from './decision.ts';
import { patientValues, slowestInTime } from './fitting.ts';
import { measuredThere } from './other-recording.ts';
import { type PoolOptions, tryAll } from './pool.ts';
import type { SettingResult, SystemOption, TargetVerdict } from './result.ts';
import { replayValues, type SystemRecording, shownBy } from './system-replay.ts';
import { byMerit, isOnTime, rankOf, type Target, targetVerdicts } from './targets.ts';

/** A change must meet the targets even if every silence had lasted longer by this factor. */
const SPARE = 1.1;
/** Without targets, nothing needs to change, so a faster setting must stay far away from the silences. */
const SPARE_WITHOUT_TARGETS = 2;

export function spareFactor(targets: readonly Target[]): number {
  return targets.length > 0 ? SPARE : SPARE_WITHOUT_TARGETS;
}

type Judged = Omit<Option, 'setting' | 'changed' | 'distance'> & {
  readonly verdicts: readonly TargetVerdict[];
};

/**
 * @param spare the figures with longer silences
 * @param wasChosen by its figures on the first half, so that only the second half can prove it
 */
export function judge(
  targets: readonly Target[],
  figures: SettingResult,
  spare: SettingResult,
  wasChosen = false,
): Judged {
  const { detection, falsePositives, rate } = figures;
  const [before, after] = figures.halves!;
  const isMet = meets(targets, figures);
  const isSure = [spare, ...spare.halves!].every((part) => meets(targets, part));
  const { verdict, verdicts } = wasChosen
    ? targetVerdicts(targets, after, before)
    : targetVerdicts(targets, figures, figures);
  return {
    ...(targets.length > 0 && { verdict }),
    verdicts,
    isMet,
    ...(targets.length > 0 && isMet && !isSure && { barely: true }),
    more: greatest(verdicts.map(moreData)),
    typical: detection.p50 ?? Number.POSITIVE_INFINITY,
    slowest: detection.p99 ?? Number.POSITIVE_INFINITY,
    falsePositives,
    rate,
    wrong: figures.halves!.map((half) => half.falsePositives),
    wrongIfLonger: spare.halves!.map((half) => half.falsePositives),
  };
}

export function meets(targets: readonly Target[], figures: ReplayedFigures): boolean {
  return rankOf(targets, figures)[0] === 1;
}

/** There are too few events for any bound. */
function isUnknown({ verdict, moreObservedTime }: TargetVerdict): boolean {
  return verdict === 'inconclusive' && moreObservedTime === undefined;
}

/** How many times as much data would decide a target. If nobody can say, twice as much shows at least more events. */
function moreData(target: TargetVerdict): number {
  if (isUnknown(target)) return 2;
  return target.moreObservedTime === null ? Number.POSITIVE_INFINITY : (target.moreObservedTime ?? 1);
}

/** What targets limit. */
export function limitsOf(
  targets: readonly Target[],
): Pick<Question<Option>, 'limitsTime' | 'limitsMistakes'> {
  return { limitsTime: targets.some(isOnTime), limitsMistakes: !targets.every(isOnTime) };
}

type JudgedSystem = [today: Option<SystemOption>, ...others: Option<SystemOption>[]];

/**
 * Judges the values of today, and all others that `tune` may advise. Throws if there are none.
 * @param test another recording, which measures them
 */
export async function judgeSystem(
  { system, today }: SystemInUse,
  recording: SystemRecording,
  { targets, ...pool }: PoolOptions & { readonly targets: readonly Target[] },
  test?: SystemRecording,
): Promise<JudgedSystem> {
  const recordings: Recordings = test ? [recording, test] : [recording];
  const judged = await judgeAll(system, today, recordings, targets, async (all, silences) => {
    const step = silences === 1 ? 'configurations' : 'longer gaps';
    const figuresOn = (one: SystemRecording): Promise<SettingResult[]> =>
      replayValues(system, all, one, silences, (tasks, input) => tryAll(step, tasks, input, pool));
    const here = await figuresOn(recording);
    const there = test && (await figuresOn(test));
    return there ? here.map((figures, i) => measuredThere(figures, there[i]!)) : here;
  });
  // a recording that cannot even show those of today was refused before
  if (judged.length === 1) throw nothingElse(system, today, recording.file);
  return judged;
}

/** The first one chooses. */
type Recordings = readonly [SystemRecording, ...SystemRecording[]];

/**
 * Judges the values of today, those that people usually choose, and those that fit the recording.
 * @param replay gives their figures if every silence lasts so many times as long
 */
export async function judgeAll(
  system: System,
  today: Values,
  recordings: Recordings,
  targets: readonly Target[],
  replay: (all: readonly Values[], silences: number) => Promise<readonly SettingResult[]>,
): Promise<JudgedSystem> {
  const spare = spareFactor(targets);
  const shown = (all: readonly Values[]): Values[] =>
    shownBy(
      recordings,
      system,
      all.filter((one) => isSensible(system, one)),
    );
  const tried = [today, ...shown(otherValues(system, today))];
  const figures = [...(await replay(tried, 1))];
  const longer = [...(await replay(tried, spare))];
  const judge = () => judgeValues(tried, figures, longer, targets);
  const judged = judge();
  // people know these values, so others must be worth it
  if (targets.length === 0 || (limitsOf(targets).limitsMistakes && judged.some(isProven))) return judged;
  const fitting = shown([
    ...patientValues(system, today, recordings[0], spare),
    ...slowestInTime(
      system,
      targets,
      tried.map((values, i) => ({ values, figures: figures[i]! })),
    ),
  ]);
  for (const values of fitting) if (!tried.some((one) => isDeepStrictEqual(one, values))) tried.push(values);
  const more = tried.slice(judged.length);
  figures.push(...(await replay(more, 1)));
  longer.push(...(await replay(more, spare)));
  return judge();
}

/** All other values are refused, ignored, or need other heartbeats than those of the recording. */
function nothingElse(system: System, today: Values, file: string): FlatlineError {
  if (otherValues(system, today).length > 0)
    return new FlatlineError(
      'not-enough-data',
      `the alternative values for ${system.title} need a different heartbeat interval than this trace has`,
      { where: file, fix: `record with --interval ${formatDurationExact(recordingInterval(system, today))}` },
    );
  const why = system.warning?.(today);
  return new FlatlineError(
    'unsupported',
    `flatline has no valid alternatives to these settings of ${system.title}${why === undefined ? '' : `: ${why}`}`,
    { fix: 'see how the settings constrain each other: flatline explain' },
  );
}

/** @param all values; the first ones are those of today */
export function judgeValues(
  all: readonly Values[],
  figures: readonly SettingResult[],
  spare: readonly SettingResult[],
  targets: readonly Target[],
): JudgedSystem {
  const [today] = all;
  const judged = all.map((values, i): Option<SystemOption> => {
    const changes = Object.entries(values).filter(([name, value]) => value !== today![name]);
    const { verdicts, ...option } = judge(targets, figures[i]!, spare[i]!);
    const { verdict, barely } = option;
    return {
      ...option,
      setting: {
        values,
        changes: Object.fromEntries(changes),
        figures: figures[i]!,
        ...(verdict && { verdict }),
        verdicts,
        ...(barely && { barely }),
      },
      changed: changes.length,
      distance: distanceOf(values, today!),
    };
  });
  return judged as JudgedSystem;
}

/** The sum of the logarithms of their ratios. */
export function distanceOf(values: Values, today: Values): number {
  return sum(
    Object.entries(values).map(([name, value]) => Math.abs(Math.log((value || 1) / (today[name] || 1)))),
  );
}

/** The one that misses the targets by least. */
export function closestTo(
  targets: readonly Target[],
  options: readonly Option<SystemOption>[],
): Option<SystemOption> {
  const ranks = new Map(options.map((one) => [one, rankOf(targets, one.setting.figures)]));
  return options.toSorted((a, b) => byMerit(ranks.get(a)!, ranks.get(b)!))[0]!;
}
