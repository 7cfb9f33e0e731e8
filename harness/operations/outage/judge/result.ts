/**
 * Builds the result of `flatline outage`. The result can always be recomputed from the stored measurement.
 */

import type { WriteLossMitigations } from '../../../base/loss-causes.ts';
import type { JournalReader } from '../../../trace/journal.ts';
import type { DetectionTimeSetting } from '../../tune/judge/detection-setting.ts';
import type { RecordedOutageTries } from '../trace/format.ts';
import { checkOutageLimits, type OutageCheck, type OutageLimits } from './checks.ts';
import { compareOutageMeasurements, type OutageComparison } from './comparison.ts';
import { summarizeOutageShards } from './shards.ts';
import type { OutageMeasurementSummary } from './tries.ts';
import { summarizeUnfinishedTry, type UnfinishedOutageTry } from './unfinished.ts';
import { countVerifiedWrites, findOutageWriteLosses, type OutageWriteLoss } from './write-loss.ts';

const OUTAGE_SCHEMA = 'flatline-outage/1';

/** What the user asked `flatline outage` to measure, as plain JSON. */
export interface OutageMeasurementPlan extends OutageLimits {
  readonly flatline: string;
  /** The start time of the measurement, in ISO 8601. */
  readonly date: string;
  /** The commands that the user passed, by flag, with passwords removed. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  /** The names of the configurations, if several are measured. */
  readonly names: readonly string[];
  /** The system whose logs were read, and the setting that determines when that system detects a crash. */
  readonly system?: {
    readonly name: string;
    readonly title: string;
    readonly setting?: DetectionTimeSetting;
    /** The command-line flags that select this system and its values in `flatline tune`. */
    readonly flags?: string;
    /** A notice for the user, set if no value could be read from the system's settings file. */
    readonly defaultsNotice?: string;
    readonly lossMitigations?: WriteLossMitigations;
  };
}

/** A stored outage measurement: what the user asked for, and the tries that were recorded. */
export interface OutageMeasurement extends OutageMeasurementPlan, RecordedOutageTries {}

/** The result of `flatline outage`, as plain JSON. */
export interface OutageResult
  extends Omit<OutageMeasurementPlan, 'names' | keyof OutageLimits>,
    Pick<RecordedOutageTries, 'pace' | 'patience' | 'reasons' | 'server'>,
    OutageMeasurementSummary {
  readonly schema: typeof OUTAGE_SCHEMA;
  /** Set if the measurement ended during a try, for example because it was killed. */
  readonly unfinished?: UnfinishedOutageTry;
  /** The tries that lost acknowledged writes. Absent if none did. */
  readonly losses?: readonly OutageWriteLoss[];
  /** The number of acknowledged writes that the last read-back found. Absent if nothing was read back. */
  readonly verified?: number;
  readonly checks: readonly OutageCheck[];
  readonly comparisons: readonly OutageComparison[];
}

/** Computes the downtimes, checks and comparisons of a measurement from its journal of writes. */
export function computeOutageResult(recording: OutageMeasurement, journal: JournalReader): OutageResult {
  const { flatline, date, commands, system, names, pace, patience, reasons } = recording;
  const unfinished = summarizeUnfinishedTry(recording, journal);
  const figures = summarizeOutageShards(recording, journal, names.length > 0 ? names : [undefined]);
  const [first, ...others] = figures.settings;
  const losses = findOutageWriteLosses(recording, journal, figures.settings, {
    hasLogs: commands['log'] !== undefined,
    mitigations: system?.lossMitigations,
  });
  // The configurations take turns, so an unfinished try belongs to this one.
  const nextSetting = recording.tries.length % figures.settings.length;
  return {
    schema: OUTAGE_SCHEMA,
    flatline,
    date,
    commands,
    ...(system && { system }),
    ...(recording.server !== undefined && { server: recording.server }),
    pace,
    patience,
    ...figures,
    ...(losses.length > 0 && { losses }),
    ...(figures.lost !== null && { verified: countVerifiedWrites(journal, recording.end) }),
    ...(unfinished && { unfinished }),
    reasons,
    checks: figures.settings.flatMap((setting, i) =>
      checkOutageLimits(
        setting,
        recording,
        losses.filter((loss) => loss.setting === i),
        i === nextSetting ? unfinished : undefined,
      ),
    ),
    comparisons: others.map((other) =>
      compareOutageMeasurements([first!.name!, first!], [other.name!, other]),
    ),
  };
}
