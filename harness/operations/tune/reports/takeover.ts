/**
 * The wording for failover time after a crash, shared by all reports of `flatline tune` that have no trace.
 */

import { type ColumnDefinition, defineNumberColumn } from '../../../../reports/model.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import type { System } from '../../../catalogue/systems/model/define.ts';
import type { SettingValuesWithFailoverTime } from '../../../judge/tuning/result.ts';

/** Describes what the system does after a crash, as in "a replica takes over". */
export function describeCrashReaction({ crash }: System): string {
  return crash?.next ?? 'its peers detect the crash';
}

/**
 * Returns whether the report shows failover time or detection time. If the system has no model of the steps
 * after detection, only the detection time is known.
 */
function getMeasureName({ crash }: System): 'failover' | 'detection' {
  return crash?.takes ? 'failover' : 'detection';
}

function describeMeasure(system: System): string {
  const { after = 'a crash', who = 'a node' } = system.crash ?? {};
  return `from ${after} of ${who} until ${describeCrashReaction(system)}`;
}

/** Describes the typical and the worst-case time, as in "failover takes about 17 s (worst case 24 s)." */
export function describeFailoverTime({ takeover }: SettingValuesWithFailoverTime, system: System): string {
  const typical = formatDurationCoarse(takeover.typical);
  const longest = formatDurationCoarse(takeover.longest, Math.ceil);
  const time = typical === longest ? typical : `about ${typical} (worst case ${longest})`;
  return `${getMeasureName(system)} takes ${time}.`;
}

/**
 * Builds the column for the worst-case failover or detection time. The value is rounded up, as in
 * `describeFailoverTime`.
 */
export function buildWorstCaseFailoverColumn(
  system: System,
): ColumnDefinition<SettingValuesWithFailoverTime> {
  return defineNumberColumn(
    `worst-case ${getMeasureName(system)}`,
    ({ takeover: { longest } }) => formatDurationCoarse(longest, Math.ceil),
    `The longest time ${describeMeasure(system)}.`,
  );
}

/** Returns the footnote that defines the time in the column from `buildWorstCaseFailoverColumn`. */
export function formatWorstCaseFootnote(system: System): string {
  return `${getMeasureName(system)}: ${describeMeasure(system)}`;
}
