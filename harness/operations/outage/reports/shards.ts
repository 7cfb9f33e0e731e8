/** Says which shard of a cluster the figures of an outage report belong to. */

import { createTextBlock, type ReportBlock } from '../../../../reports/model.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import type { OutageConfigurationResult, OutageTryResult } from '../judge/tries.ts';

/** Returns no blocks for a cluster without shards. */
export function describeShards({ tries, name }: OutageConfigurationResult): ReportBlock[] {
  const [longest] = tries.toSorted((a, b) => b.failed - a.failed);
  if (!longest?.shards) return [];
  const which = name === undefined ? '' : `With ${name}: `;
  const count = longest.shards.length;
  const sentences =
    longest.shard === undefined
      ? [`${which}Writes went to all ${count} shards.`]
      : [
          `${which}Writes went to all ${count} shards, and each trial reports the worst one.`,
          `The longest downtime was that of ${longest.shard}; ${describeOtherShards(longest)}.`,
        ];
  const withLosses = new Set(
    tries.flatMap(({ shards = [] }) => shards.filter(({ lost }) => lost?.total).map((shard) => shard.name)),
  );
  if (withLosses.size > 0) sentences.push(`Writes were lost in ${[...withLosses].join(' and ')}.`);
  return [createTextBlock(sentences.join(' '))];
}

function describeOtherShards({ shard, shards = [] }: OutageTryResult): string {
  const longest = findMax(shards.filter(({ name }) => name !== shard).map(({ failed }) => failed));
  return longest === 0
    ? 'no other shard had downtime in that trial'
    : `other shards were down for up to ${formatMeasuredSeconds(longest)} in that trial`;
}
