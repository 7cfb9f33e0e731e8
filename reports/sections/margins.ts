/** What the ranked table says about the price of a fast setting: its tolerated pause, and whether it exists. */

import { findFittedSetting } from '../../harness/base/fit.ts';
import { formatDurationSpaced, formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatList } from '../../harness/base/util/text.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import type { ColumnDefinition } from '../model.ts';
import { defineNumberColumn } from '../model.ts';

export function defineToleratedPauseColumn(): ColumnDefinition<ConfigurationSummary> {
  return defineNumberColumn(
    'tolerated pause',
    ({ toleratedPause: pause }) =>
      pause ? formatMeasuredSeconds(pause.time) + (pause.isSettled ? '' : '?') : '–',
    'Longest pause of a healthy sender that causes no false positive (p1 of the worst link).',
  );
}

export function describeMargins(
  shown: readonly ConfigurationSummary[],
  { scenarios }: ScenarioGroup,
): string[] {
  const wanted = scenarios[0]?.minToleratedPause;
  const notes = [
    shown.some(({ assumesCrashes, rows }) => assumesCrashes && !rows[0]!.row.trials?.assumedDetection) &&
      'The mean assumes crashes throughout the recording. All other detection times are those of the scripted crashes.',
    wanted !== undefined && `The best must tolerate a pause of ${formatDurationSpaced(wanted)}.`,
    shown.some(({ toleratedPause }) => toleratedPause?.isSettled === false) &&
      '? The detector had not settled, so it may tolerate less after a longer warm-up.',
  ];
  return [...notes.filter((note) => note !== false), ...shown.flatMap(describeRejectedValues)];
}

/**
 * Cassandra's DatabaseDescriptor refuses other thresholds, and its window is a constant. Akka and Pekko accept
 * every value that the detector `akka` does.
 */
const CASSANDRA = { minThreshold: 5, maxThreshold: 16, window: 1000 };

function describeRejectedValues({ name, label, rows }: ConfigurationSummary): string[] {
  const { row, scenario } = rows[0]!;
  if (findFittedSetting(scenario, label)?.argument.split(':')[0] !== 'cassandra') return [];
  const { minThreshold, maxThreshold, window } = CASSANDRA;
  const threshold = Number(row.params['threshold']);
  const needs = [
    ...(threshold < minThreshold || threshold > maxThreshold
      ? [`a threshold of ${minThreshold} to ${maxThreshold}`]
      : []),
    ...(row.params['window'] === window ? [] : [`a window of ${window}`]),
  ];
  return needs.length === 0
    ? []
    : [`The real Cassandra rejects the row ${name}: it needs ${formatList(needs)}.`];
}
