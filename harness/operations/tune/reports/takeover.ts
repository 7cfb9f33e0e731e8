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

/** The models assume that nothing but the missing heartbeats reveals a failure. */
const SILENT_FAILURE_FOOTNOTE =
  'silent failure: a dead host, a cut link or a freeze; unlike a process crash, it closes no connection';

function describeMeasure(system: System): string {
  const { after = 'a silent failure', who = 'a node', splitVote } = system.crash ?? {};
  const condition = splitVote === undefined ? '' : ', without a split vote';
  return `from ${after} of ${who} until ${describeCrashReaction(system)}${condition}`;
}

/** Describes the typical and the worst-case time, as in "failover takes about 17 s (worst case 24 s)". */
export function formatFailoverTime(
  { takeover, elects }: SettingValuesWithFailoverTime,
  system: System,
): string {
  if (elects)
    return elects === 'never' ? 'no successor is elected' : 'an election can time out again and again';
  const typical = formatDurationCoarse(takeover.typical);
  const longest = formatDurationCoarse(takeover.longest, Math.ceil);
  const time = typical === longest ? typical : `about ${typical} (worst case ${longest})`;
  return `${getMeasureName(system)} takes ${time}`;
}

/** States the failover time, followed by what a split vote adds to it. */
export function describeFailoverTime(option: SettingValuesWithFailoverTime, system: System): string {
  return [`${formatFailoverTime(option, system)}.`, !option.elects && system.crash?.splitVote]
    .filter(Boolean)
    .join(' ');
}

/**
 * Builds the column for the worst-case failover or detection time. The value is rounded up, as in
 * `formatFailoverTime`.
 */
export function buildWorstCaseFailoverColumn(
  system: System,
): ColumnDefinition<SettingValuesWithFailoverTime> {
  return defineNumberColumn(
    `worst-case ${getMeasureName(system)}`,
    ({ takeover: { longest }, elects }) =>
      elects === 'never' ? elects : `${elects ? '≥ ' : ''}${formatDurationCoarse(longest, Math.ceil)}`,
    `The longest time ${describeMeasure(system)}.`,
  );
}

/** Returns the footnotes that define the time in the column from `buildWorstCaseFailoverColumn`. */
export function listWorstCaseFootnotes(system: System): string[] {
  return [
    `${getMeasureName(system)}: ${describeMeasure(system)}`,
    ...(system.crash?.after === undefined ? [SILENT_FAILURE_FOOTNOTE] : []),
  ];
}
