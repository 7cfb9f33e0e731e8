/** Describes the acknowledged writes that the tries of `flatline outage` lost, or says that they lost none. */

import { createTextBlock, type ReportBlock } from '../../../../reports/model.ts';
import {
  buildLossBlocks,
  buildLossFacts,
  formatLossHeadline,
  formatLostShare,
  type LossDescription,
} from '../../../../reports/programs/lost-writes.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { OutageResult } from '../judge/result.ts';
import type { OutageWriteLoss } from '../judge/write-loss.ts';
import { buildWriteLossChart } from './loss-chart.ts';

/** Returns the headline about lost writes, or undefined if none are known to be lost. */
export function formatOutageLossHeadline(result: OutageResult): string | undefined {
  const { lost, confirmed, losses = [] } = result;
  if (!lost) return undefined;
  const where = losses.length === 1 ? nameTrial(losses[0]!, result) : pluralize(losses.length, 'trial');
  return formatLossHeadline(
    { lost, acknowledged: confirmed },
    losses.length > 0 ? ` in ${where}` : '',
    losses,
  );
}

/** Builds the blocks about lost writes. Returns none if the writes were never read back. */
export function buildOutageLossBlocks(result: OutageResult): ReportBlock[] {
  const { lost, losses = [], verified } = result;
  if (lost === 0 && verified)
    return [createTextBlock(`None of the ${pluralize(verified, 'acknowledged write')} read back was lost.`)];
  if (losses.length === 0) return [];
  const rows = losses.map((loss) => ({
    name: nameTrial(loss, result),
    loss,
    tryResult: result.settings[loss.setting]!.tries[loss.trialNumber - 1]!,
  }));
  return [
    {
      kind: 'chart',
      title: 'When the lost writes were acknowledged',
      spec: () => buildWriteLossChart(rows),
      narrow: () => buildWriteLossChart(rows, true),
    },
    ...buildLossBlocks(losses.map((loss) => describeOutageLoss(loss, result))),
    ...losses
      .filter(({ wasOngoing }) => wasOngoing)
      .map((loss) =>
        createTextBlock(
          `Writes were still being lost at the end of ${nameTrial(loss, result)}, so the loss can be larger. Increase --calm to measure all of it.`,
          'warning',
        ),
      ),
  ];
}

function describeOutageLoss(loss: OutageWriteLoss, result: OutageResult): LossDescription {
  const { commands, confirmed } = result;
  const unknownHint = commands['log'] ? undefined : 'With --system and --log, flatline can see failovers.';
  return {
    title: `Lost writes in ${nameTrial(loss, result)}`,
    lost: loss.lost,
    facts: [
      ...(commands['break'] ?? []).map((text) => ['Fault', { text, code: true }] as const),
      ['Share', formatLostShare(loss.lost, confirmed)],
      ...buildLossFacts(loss, { unknownHint }),
    ],
  };
}

function nameTrial({ setting, trialNumber }: OutageWriteLoss, { settings }: OutageResult): string {
  const { name } = settings[setting]!;
  return `trial ${trialNumber}${name === undefined ? '' : ` with ${name}`}`;
}
