/** The result of `flatline outage`, which can be computed again from its recording. */

import type { RecordedTries } from '../../trace/outage/format.ts';
import { openWritesJournal } from '../../trace/outage/writes-journal.ts';
import type { NoticingSetting } from '../tuning/noticing.ts';
import { checksOf, type OutageLimits, type TriesCheck } from './checks.ts';
import { compareTries, type TriesComparison } from './comparison.ts';
import { figuresOfTries, type TriesFigures } from './tries.ts';

const OUTAGE_SCHEMA = 'flatline-outage/1';

/** What was asked, as plain JSON. */
export interface StopwatchPlan extends OutageLimits {
  readonly flatline: string;
  /** When it began, in ISO 8601. */
  readonly date: string;
  /** What the user typed, by flag, without passwords. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  /** Of the settings, if there are several. */
  readonly names: readonly string[];
  /** Whose logs were read, and the setting that decides when a crash is noticed. */
  readonly system?: {
    readonly name: string;
    readonly title: string;
    readonly setting?: NoticingSetting;
    /** That name it with its values, for `tune`. */
    readonly flags?: string;
    /** Set if its settings file yielded no value: the sentence that says so. */
    readonly defaultsNotice?: string;
  };
}

export interface StopwatchRecording extends StopwatchPlan, RecordedTries {}

/** What `flatline outage` found out, as plain JSON. */
export interface OutageResult
  extends Omit<StopwatchPlan, 'names' | keyof OutageLimits>,
    Pick<RecordedTries, 'pace' | 'patience' | 'reasons'>,
    TriesFigures {
  readonly schema: typeof OUTAGE_SCHEMA;
  readonly checks: readonly TriesCheck[];
  readonly comparisons: readonly TriesComparison[];
}

/** @param folder of the recording */
export function outageResult(recording: StopwatchRecording, folder: string): OutageResult {
  const { flatline, date, commands, system, names, pace, patience, reasons } = recording;
  const journal = openWritesJournal(folder, recording);
  const figures = figuresOfTries(recording, journal, names.length > 0 ? names : [undefined]);
  const [first, ...others] = figures.settings;
  return {
    schema: OUTAGE_SCHEMA,
    flatline,
    date,
    commands,
    ...(system && { system }),
    pace,
    patience,
    ...figures,
    reasons,
    checks: figures.settings.flatMap((setting) => checksOf(setting, recording)),
    comparisons: others.map((other) => compareTries([first!.name!, first!], [other.name!, other])),
  };
}
