/** Says what packet loss did to heartbeats, which can change a false-positive rate a thousandfold. */

import type { FaultSpec } from '../../harness/base/model/scenario.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import { listTransports } from '../../harness/judge/scoring/totals/row-pattern.ts';
import { formatAbbreviatedList } from '../wording/text.ts';

export function describeLostHeartbeats(scenarios: readonly ScenarioResult[]): string[] {
  const fates = scenarios.flatMap((scenario) =>
    listTransports(scenario)
      .flatMap((transport) => listLossFates(scenario, transport))
      .map((fate) => ({ fate, name: scenario.name })),
  );
  const byFate = Map.groupBy(fates, ({ fate }) => fate);
  if (byFate.size > 1 && scenarios.some((scenario) => listTransports(scenario).length > 1))
    return ['Lost heartbeats were retransmitted on a stream, and otherwise dropped.'];
  const phrases = [...byFate].map(([fate, affected]) =>
    byFate.size === 1
      ? fate
      : `${fate} in ${formatAbbreviatedList(unique(affected.map(({ name }) => name)))}`,
  );
  return phrases.length > 0 ? [`Lost heartbeats were ${phrases.join(', and ')}.`] : [];
}

function listLossFates({ cluster, faults = [] }: ScenarioResult, transport: string): string[] {
  if (cluster !== 'live' && cluster !== 'simulated') return [];
  const retransmitted =
    cluster === 'live' ? 'retransmitted (live, a delay stands in for the lost packet)' : 'retransmitted';
  return faults.flatMap((spec) => {
    const { fault, kind } = spec;
    const isRetransmittedPartition = kind === 'retransmit' || (kind === 'auto' && transport === 'stream');
    if (fault === 'tcp-outage' || isRetransmittedPartition) return [retransmitted];
    if (!listLossRates(spec).some((rate) => rate > 0)) return [];
    return [transport === 'stream' ? retransmitted : 'dropped'];
  });
}

function listLossRates({ fault, rate, lossGood, lossBad }: FaultSpec): number[] {
  if (fault === 'loss') return [Number(rate)];
  return fault === 'burst-loss' ? [Number(lossGood), Number(lossBad)] : [];
}
