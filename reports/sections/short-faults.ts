/** Explains the detection times of crashes and partitions that ended before they were detected. */

import { countUntimedCrashes, type Figures } from '../../harness/base/result/row.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { DETECTION_CEILING_TEXT } from '../../harness/candidates/traits/timeout.ts';
import type { ConfigurationSummary } from '../../harness/judge/scoring/totals/summary.ts';
import { formatAbbreviatedList } from '../wording/text.ts';

type NamedFigures = Figures & { readonly name: string };

/** Stands in a table for the detection time of partitions that all healed unnoticed. */
export const HEALED_BEFORE_DETECTION_LABEL = 'healed first';

/** Where times come from assumed crashes, the real ones are a cross-check that need not outlast a timeout. */
export function countShownMisses(figures: Figures): number {
  return figures.assumesCrashes ? countUntimedCrashes(figures) : figures.unnoticed;
}

export function describeShortCrashes(shown: readonly NamedFigures[]): string[] {
  const counts = shown.flatMap(({ name, completed, crashes, assumesCrashes }) =>
    completed && !assumesCrashes
      ? `${completed.toLocaleString('en')} of ${crashes.toLocaleString('en')} for ${name}`
      : [],
  );
  const overCeiling = shown.filter(({ exceedsCeiling }) => exceedsCeiling).map(({ name }) => name);
  const notes: string[] = [];
  if (counts.length > 0)
    notes.push(
      `A crash that ended before the detector’s deadline takes its time from that deadline: ${formatAbbreviatedList(counts)}.`,
    );
  if (overCeiling.length > 0)
    notes.push(
      `A deadline beyond ${DETECTION_CEILING_TEXT} is no detection, and rules out ${formatAbbreviatedList(overCeiling)}.`,
    );
  return notes;
}

export function describeShortPartitions(shown: readonly ConfigurationSummary[]): string[] {
  const waits = shown.flatMap(({ rows }) =>
    rows.flatMap(({ row }) => row.partitionTimes?.censored.times ?? []),
  );
  if (waits.length === 0) return [];
  return [
    `A missed partition ended before the deadline, after at most ${formatMeasuredSeconds(findMax(waits))}.`,
  ];
}
