/**
 * Finds thresholds that a protocol would pass only because something was not measured, such as a pair of
 * nodes that exchanged no messages.
 */
import type { Threshold } from '../../../base/model/checks.ts';
import { formatThreeDigits } from '../../../base/util/units.ts';
import type { ClusterEvidence } from '../totals/cluster.ts';
import { requireMetric } from '../totals/metrics.ts';
import { meetsLimit } from './verdict.ts';

const METRICS_OVER_ALL_PAIRS = /^(?:false_positive|query_accuracy|disagreement)/;
const MAX_NAMED_PAIRS = 3;

/**
 * Describes what was not measured in a protocol's run, and how to fix that. Examples are payloads of unknown
 * size, and nodes that never heard from a peer. Returns undefined if nothing is missing that could violate
 * the threshold.
 */
export function describeMissingEvidence(
  threshold: Threshold,
  value: number | null,
  { silentPairs = [], undeclaredBytes = 0, upSeconds }: ClusterEvidence,
): string | undefined {
  const { id, ofCrashes, timed } = requireMetric(threshold.metric);
  if ((id === 'bytes_sent' || id === 'wire_bytes_sent') && value !== null && undeclaredBytes > 0) {
    const undeclared = undeclaredBytes / upSeconds;
    if (meetsLimit(threshold, value + undeclared)) return undefined;
    return `payloads without a declared size add about ${formatThreeDigits(undeclared)} B/s; pass their size as the fourth argument of node.send()`;
  }
  const coversPairs = METRICS_OVER_ALL_PAIRS.test(id) || ((ofCrashes || timed) && value !== null);
  if (silentPairs.length === 0 || !coversPairs) return undefined;
  const pairs = silentPairs
    .slice(0, MAX_NAMED_PAIRS)
    .map(({ from, to }) => `${to} received nothing from ${from}`);
  if (silentPairs.length > MAX_NAMED_PAIRS) pairs.push('and more');
  return `${pairs.join(', ')}; fix the protocol, or declare \`watches\` if each node monitors only some peers`;
}
