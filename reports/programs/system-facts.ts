/**
 * Summarises a real system's results in one scenario as labelled values: write downtime, failover, detection
 * time and false positives.
 */

import type { MedianFailover, WriteDowntimeSummary } from '../../harness/base/result/failovers.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import type { Figures, Row } from '../../harness/base/result/row.ts';
import { findMax, findMin, sum } from '../../harness/base/stats/arrays.ts';
import { formatDurationSpaced, formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import type { RateUnit } from '../../harness/base/util/rate.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { computeMedianOutage } from '../../harness/judge/scoring/programs/failovers.ts';
import { formatObservedLinkTime, formatRateValue } from '../wording/quantities.ts';
import { formatMedianDowntime } from '../wording/text.ts';
import { describeFaultKind, findClientsWithLongerDowntime, formatSecondsRange } from './failovers.ts';
import { formatLostWriteCount } from './system-losses.ts';
import { formatDowntimes, getShownDowntimes, getShownDowntimesOfKind } from './write-downtime.ts';

export type SystemWriteResults = Extract<Finding, { readonly kind: 'writes failed' }>['systems'][number];
export type LabelledSystemValue = readonly [label: string, value: string];

export function buildWriteDowntimeFacts(writes: SystemWriteResults): LabelledSystemValue[] {
  const { after, anyClient } = writes;
  const facts: LabelledSystemValue[] = [['Write downtime', formatDowntime(writes)]];
  const omissions = anyClient && describeOmittedFaults(anyClient);
  if (omissions) facts.push(['Left out', omissions]);
  if (anyClient && writes.failed.length > 0)
    facts.push(['Client downtime', `p50 ${formatDowntimes(writes)} for the first client (write_outage)`]);
  for (const failover of after) facts.push(...buildFailoverFacts(failover, after.length === 1));
  const unreplaced = sum(after.map((failover) => getShownDowntimesOfKind(failover)?.unreplaced ?? 0));
  const unrecovered = getShownDowntimes(writes).unended.length - unreplaced;
  if (unrecovered > 0)
    facts.push(['No recovery', `${pluralize(unrecovered, 'outage')} lasted until the trial ended`]);
  facts.push(['Lost writes', formatLostWriteCount(writes)]);
  return facts;
}

function formatDowntime(writes: SystemWriteResults): string {
  const downtimes = getShownDowntimes(writes);
  const { failed, faults } = downtimes;
  if (faults === 0) return 'not measured';
  const whose = writes.anyClient ? 'writes' : 'the first client';
  const proportion = `${failed.length} of ${pluralize(faults, 'fault')} interrupted ${whose}`;
  if (failed.length === 0) return `none (${proportion})`;
  const median = formatMedianDowntime(computeMedianOutage(downtimes));
  if (failed.length === 1) return `${median} (${proportion})`;
  return `p50 ${median} (range ${formatSecondsRange(findMin(failed), findMax(failed))}; ${proportion})`;
}

/** Returns an empty string if no fault was left out. */
function describeOmittedFaults({ early, duringOutage }: WriteDowntimeSummary): string {
  return [
    duringOutage > 0 && `${pluralize(duringOutage, 'fault')} during an earlier outage`,
    early > 0 && `${pluralize(early, 'fault')} while a node was still starting`,
  ]
    .filter(Boolean)
    .join(', ');
}

/**
 * Builds the labelled values about failovers after one kind of fault.
 * @param isOnlyKind whether the run had only this kind of fault. Otherwise the times are left out, because a
 * separate table shows them.
 */
function buildFailoverFacts(failover: MedianFailover, isOnlyKind: boolean): LabelledSystemValue[] {
  const { kind, noticed, led, forgotten } = failover;
  const { faults = 0, unreplaced = 0 } = getShownDowntimesOfKind(failover) ?? {};
  const event = isOnlyKind ? '' : ` after ${describeFaultKind(failover)}`;
  const facts = findClientsWithLongerDowntime(failover).map((client): LabelledSystemValue => {
    const whose = `with a ${formatDurationSpaced(client.patience)} request timeout`;
    return ['Client downtime', `p50 ${formatMedianDowntime(client)} ${whose}${event}`];
  });
  if (isOnlyKind && noticed !== null)
    facts.push(['First suspicion', `p50 ${formatMeasuredSeconds(noticed)}`]);
  if (isOnlyKind && led !== null) facts.push(['New leader after', `p50 ${formatMeasuredSeconds(led)}`]);
  if (unreplaced > 0) {
    const proportion = `${unreplaced} of ${pluralize(faults, 'time')}${event}`;
    facts.push(['No failover', `${proportion} (down until the node returned)`]);
  }
  if (kind === 'isolated' && led !== null && forgotten > 0)
    facts.push([
      'Split brain',
      `p50 ${formatMeasuredSeconds(forgotten)} of acknowledged writes lost per partition`,
    ]);
  return facts;
}

export function buildDetectionFacts(figures: Figures, rateUnit: RateUnit): LabelledSystemValue[] {
  const facts: LabelledSystemValue[] = [];
  if (figures.crashes > 0) facts.push(['Detection time', formatDetectionTime(figures)]);
  if (figures.observedTime > 0) facts.push(['False positives', formatFalsePositives(figures, rateUnit)]);
  return facts;
}

function formatDetectionTime({ crashes, unnoticed, typical, slowest }: Figures): string {
  const proportion = `${crashes - unnoticed} of ${pluralize(crashes, 'crash', 'crashes')} detected`;
  if (slowest === null) return proportion;
  const median = typical === null ? '' : `p50 ${formatMeasuredSeconds(typical)}, `;
  return `${median}max ${formatMeasuredSeconds(slowest)} (${proportion})`;
}

function formatFalsePositives(
  { falsePositives, observedTime, perHour }: Figures,
  rateUnit: RateUnit,
): string {
  const count = `${falsePositives} in ${formatObservedLinkTime(observedTime, rateUnit)}`;
  if (falsePositives > 0 || typeof perHour.high !== 'number') return count;
  return `${count} (95% upper bound: ${formatRateValue(perHour.high, rateUnit)} per link-${rateUnit})`;
}

const CRASH_KINDS: readonly MedianFailover['kind'][] = ['killed', 'silent', 'stopped'];

/**
 * Returns a sentence that explains why the number of crashes behind the detection time differs from the
 * number of faults behind the write downtime. Returns undefined if the numbers are equal.
 */
export function explainSampleSizeDifference(writes: SystemWriteResults, row: Row): string | undefined {
  const { after } = writes;
  const { faults } = getShownDowntimes(writes);
  const { crashes } = row.figures;
  if (crashes === faults) return undefined;
  if (crashes > faults)
    return 'There are more crashes than faults: simultaneous crashes count as one fault, and write downtime excludes faults injected during an outage or while a node was restarting.';
  const otherKinds = after.filter(({ kind }) => !CRASH_KINDS.includes(kind));
  const hasShutdowns = after.some(({ kind }) => kind === 'stopped');
  const reasons: readonly (readonly [count: number, reason: string])[] = [
    [sum(otherKinds.map((kind) => kind.faults)), 'did not crash a node'],
    [row.metrics['crashes_discarded']?.value ?? 0, 'could not be timed precisely (busy host)'],
    [row.metrics['crashes_unobserved']?.value ?? 0, 'hit a node that no observer had heard from'],
    [faults, `hit a node that ${hasShutdowns ? 'left gracefully or that ' : ''}no other node monitors`],
  ];
  let unexplained = faults - crashes;
  const parts: string[] = [];
  for (const [count, reason] of reasons) {
    const explained = Math.min(count, unexplained);
    if (explained > 0) parts.push(`${pluralize(explained, 'fault')} ${reason}`);
    unexplained -= explained;
  }
  const coverage =
    crashes === 0
      ? 'Detection time was not measured'
      : `Detection time covers ${crashes} of the ${faults} faults`;
  return `${coverage}: ${parts.join(', and ')}.`;
}
