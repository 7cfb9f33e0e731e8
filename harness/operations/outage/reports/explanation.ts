/**
 * Explains a measurement of `flatline outage`: its failed checks, its lost writes, and a timeline of its
 * longest outage.
 */

import { describeLossCause } from '../../../../reports/programs/lost-writes.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { OutageMeasurement, OutageResult } from '../judge/result.ts';
import { formatOutageCheckVerdict } from './report.ts';
import { describeUnfinishedTry } from './unfinished.ts';

const MILESTONE_LABELS: Readonly<Record<OutageMeasurement['milestones'][number]['what'], string>> = {
  noticed: 'detected',
  'took over': 'new leader',
};

export function renderOutageExplanation(measurement: OutageMeasurement, result: OutageResult): string {
  const failedChecks = result.checks
    .filter(({ verdict }) => verdict === 'fail')
    .map(formatOutageCheckVerdict);
  const paragraphs = [
    failedChecks.join('\n'),
    describeLostWrites(result).join('\n'),
    describeLongestOutage(measurement, result),
    result.unfinished ? describeUnfinishedTry(result.unfinished) : '',
  ];
  return paragraphs.filter((paragraph) => paragraph !== '').join('\n\n');
}

/**
 * Lists the lost writes after every injected fault, because the fault with the longest outage may not be the
 * one that lost writes.
 */
function describeLostWrites({ settings: configurations, losses = [] }: OutageResult): string[] {
  return configurations.flatMap(({ name, tries }, configuration) =>
    tries.flatMap(({ lost }, i) => {
      if (!lost?.total) return [];
      const which = `Trial ${i + 1} of ${tries.length}${name === undefined ? '' : ` with ${name}`}`;
      const loss = losses.find(
        ({ setting, trialNumber }) => setting === configuration && trialNumber === i + 1,
      );
      return [
        `${which} lost ${pluralize(lost.total, 'acknowledged write')}: ${lost.old} acknowledged over 1 s before the fault, and ${lost.total - lost.old} acknowledged later.`,
        ...(loss?.cause ? [`  Cause: ${describeLossCause(loss.cause, loss)}`] : []),
        ...(loss?.mitigation ? [`  Mitigation: ${loss.mitigation}`] : []),
      ];
    }),
  );
}

function describeLongestOutage(
  measurement: OutageMeasurement,
  { settings: configurations }: OutageResult,
): string {
  const results = configurations.flatMap(({ tries }) => tries);
  const [longest] = results.toSorted((a, b) => b.failed - a.failed);
  if (!longest) return 'No trial finished.';
  // Order the recorded tries by configuration, so that their indexes match `results`.
  const recordedTries = configurations.flatMap((_, i) =>
    measurement.tries.filter(({ setting }) => setting === i),
  );
  const { struck, broken, healed, end } = recordedTries[results.indexOf(longest)]!;
  const { name, tries } = configurations.find((configuration) => configuration.tries.includes(longest))!;
  const zero = struck + longest.began;
  const { unrecovered } = longest;
  const events: (readonly [at: Ms, what: string])[] = [
    [-longest.began, `--break: ${measurement.commands['break']![0]}`],
    [broken - zero, '--break finished'],
    ...longest.gaps.flatMap(({ from, until }, i) => [
      [from, 'writes started failing'] as const,
      ...(unrecovered && until >= unrecovered.after && i === longest.gaps.length - 1
        ? []
        : [[until, 'writes recovered'] as const]),
    ]),
    ...(unrecovered ? [[unrecovered.after, 'the cluster had not recovered'] as const] : []),
    ...measurement.milestones
      .filter(({ at }) => at >= struck && at < end)
      .map(({ at, what, line }) => [at - zero, `${MILESTONE_LABELS[what]}: ${line}`] as const),
    ...(healed === undefined
      ? []
      : [[healed - zero, `--heal: ${measurement.commands['heal']![0]}`] as const]),
  ];
  return [
    `Trial ${tries.indexOf(longest) + 1} of ${tries.length}${name === undefined ? '' : ` with ${name}`} had the longest write downtime: ${longest.isLonger ? 'over ' : ''}${formatMeasuredSeconds(longest.failed)}${longest.shard === undefined ? '' : `, for ${longest.shard}`}.`,
    '',
    ...events
      .toSorted(([a], [b]) => a - b)
      .map(([at, what]) => `  ${formatMeasuredSeconds(at).padStart(8)}  ${what}`),
  ].join('\n');
}
