/** Says in one line what a run of detectors or protocols tested. The faults and the method need `--verbose`. */

import { formatHeartbeatRhythm } from '../../../harness/base/model/exchange.ts';
import { getReportedOrigin } from '../../../harness/base/model/scenario-identity.ts';
import type { ScenarioResult } from '../../../harness/base/result.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatList } from '../../../harness/base/util/text.ts';
import { listExchanges, listTransports } from '../../../harness/judge/scoring/totals/row-pattern.ts';
import { lacksLivePeers, type ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { formatIntervalsInUse, summarizeProtocols } from '../../wording/heartbeat-setup.ts';
import { formatAbbreviatedList, MAX_LISTED_NAMES } from '../../wording/text.ts';
import { describeObservedTime } from '../ranked-table.ts';

/**
 * Formats a line such as `prod: 10 senders → 1 observer, heartbeat every 1 s, simulated for 290 link-hours`.
 * @param tabled the groups that get a table. Several each state their own observed time.
 */
export function formatHeading(
  scenarios: readonly ScenarioResult[],
  tabled: readonly ScenarioGroup[],
): string {
  const names = unique(scenarios.map(({ name }) => name));
  const subject =
    names.length > MAX_LISTED_NAMES ? `${names.length} scenarios` : formatAbbreviatedList(names);
  const [only, another] = tabled;
  const isTimed = only !== undefined && !another && only.observedTime > 0 && !lacksLivePeers(only);
  const origin = formatList(unique(scenarios.map(getReportedOrigin)));
  const parts = [
    ...describeNodes(scenarios),
    ...describeTransport(scenarios),
    isTimed ? `${origin} for ${describeObservedTime(only)}` : origin,
  ];
  return `${subject}: ${parts.join(', ')}`;
}

function describeNodes(scenarios: readonly ScenarioResult[]): string[] {
  if (scenarios.some(({ nodes }) => nodes !== undefined)) return summarizeProtocols(scenarios);
  const [topology, another] = unique(scenarios.map(formatNodes));
  const intervals = formatIntervalsInUse({ scenarios });
  return [
    ...(another === undefined ? [topology!] : []),
    ...(intervals === undefined ? [] : [formatHeartbeatRhythm(scenarios.flatMap(listExchanges), intervals)]),
  ];
}

function formatNodes({ topology, sample }: ScenarioResult): string {
  if (!sample) return topology;
  return `${sample.simulated.toLocaleString('en')} of ${sample.senders.toLocaleString('en')} senders → 1 observer`;
}

/** Names only a stream, which retransmits the heartbeats that would otherwise be lost. */
function describeTransport(scenarios: readonly ScenarioResult[]): string[] {
  const transports = unique(
    scenarios.filter(({ cluster }) => cluster !== 'recorded').flatMap(listTransports),
  );
  return transports.includes('stream') ? [formatList(transports, 'or')] : [];
}
