/**
 * Reconstructs a real system's failover after each fault: detection, the new leader and the write downtime.
 */
import {
  getCrashedNode,
  getCrashKind,
  getNodeWithKilledProcess,
  getPartitionedLinks,
  getStalledNode,
  targetsLinks,
} from '../../../base/effects.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent } from '../../../base/model/fault.ts';
import type {
  Failover,
  MedianFailover,
  MedianWriteOutage,
  WriteDowntimeSummary,
  WriteDowntimes,
  WriteInterruption,
  WriteOutage,
} from '../../../base/result/failovers.ts';
import type { Finding } from '../../../base/result/findings.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import {
  computeMedianDetectionTime,
  type DetectionOutcome,
  tabulateDetectionTimes,
} from '../../../base/stats/survival.ts';
import type { OpinionTimeline } from '../../../trace/timeline.ts';
import type { ActualFaultTiming, ClientWriteSummary, RecordedTrial } from '../../../trace/trace.ts';
import { findNodeRestartSpans } from '../trial/truth.ts';
import { computeOutagePerFault, type FaultTiming, findFaultsDuringOutage } from './write-downtime.ts';

/** A group of faults that began within one heartbeat interval, and that count as a single fault. */
interface SimultaneousFaults extends FaultTiming {
  readonly events: readonly FaultEvent[];
}

/**
 * Returns the failover after each fault of a trial, in chronological order. Empty unless the trial ran a real
 * system.
 */
export function extractTrialFailovers(trial: RecordedTrial): Failover[] {
  const { plan, product, end } = trial;
  if (!product) return [];
  const strikes = groupSimultaneousFaults(trial);
  const { writes, patient = [], unwritable, leaders } = product;
  const outages = writes && listOutages(strikes, writes, end.end);
  const downtimes =
    unwritable &&
    listOutages(strikes, { failed: unwritable }, end.end).map(({ forgotten: _, ...downtime }) => downtime);
  const patientClients = patient.map((client) => ({
    ...client,
    outages: listOutages(strikes, client.writes, end.end),
  }));
  const restarts = findNodeRestartSpans(trial);
  return strikes.map(({ at, healed, events }, i): Failover => {
    const { kind, node } = classifyFault(events, plan.nodes.length);
    const previousLeader = leaders.findLast((change) => change.at <= at)?.node;
    const until = strikes[i + 1]?.at ?? end.end;
    const next = leaders.find(
      (change) => change.at > at && change.at < until && change.node !== previousLeader,
    );
    return {
      trial: plan.trialIndex,
      at,
      kind,
      fault: events[0]!.fault,
      ...(node !== undefined && { node }),
      ...(previousLeader !== undefined && node === previousLeader && { wasLeader: true as const }),
      ...(next &&
        previousLeader !== undefined &&
        node === previousLeader && { leader: { node: next.node, after: next.at - at } }),
      ...(downtimes && { downtime: downtimes[i]! }),
      ...(outages && { outage: outages[i]! }),
      ...(patientClients.length > 0 && {
        patient: patientClients.map(({ patience, outages: clientOutages }) => ({
          patience,
          ...clientOutages[i]!,
        })),
      }),
      // A fault is marked as early if it hit while a node was still restarting, so that the cluster was
      // incomplete.
      ...(restarts.some((span) => span.from <= at && at < span.until) && { early: true as const }),
      ...(Number.isFinite(healed) && { healed: healed - at }),
    };
  });
}

function listOutages(
  strikes: readonly FaultTiming[],
  writes: Pick<ClientWriteSummary, 'failed' | 'forgotten'>,
  end: Ms,
): WriteOutage[] {
  const isDuringOutage = findFaultsDuringOutage(strikes, writes.failed);
  return computeOutagePerFault(strikes, writes, end).map((outage, i) =>
    isDuringOutage[i] ? { ...outage, duringOutage: true } : outage,
  );
}

function groupSimultaneousFaults({ plan, faultRecords }: RecordedTrial): SimultaneousFaults[] {
  const { interval } = plan.scenario.heartbeat;
  const groups: ActualFaultTiming[][] = [];
  for (const record of faultRecords.toSorted((a, b) => a.began[0] - b.began[0])) {
    const last = groups.at(-1);
    if (last && record.began[0] < last[0]!.began[0] + interval) last.push(record);
    else groups.push([record]);
  }
  const significant = groups.map((records) => omitDegradedLinks(records, plan.faultEvents));
  return significant.map((records) => ({
    at: records[0]!.began[0],
    healed: findMax(
      records.map(({ ended, faultLateness }) =>
        faultLateness.ended === undefined ? Number.POSITIVE_INFINITY : ended[0],
      ),
    ),
    events: records.map(({ faultEvent }) => plan.faultEvents[faultEvent]!),
  }));
}

/**
 * Leaves out the loss or delay that begins together with a fault of a node, so that times count from the
 * node's fault.
 */
function omitDegradedLinks(
  records: readonly ActualFaultTiming[],
  events: readonly FaultEvent[],
): readonly ActualFaultTiming[] {
  const getEffect = ({ faultEvent }: ActualFaultTiming): FaultEffect => events[faultEvent]!.effect;
  if (!records.map(getEffect).some(strikesNode)) return records;
  return records.filter((record) => {
    const effect = getEffect(record);
    return !targetsLinks(effect) || getPartitionedLinks(effect).length > 0;
  });
}

function strikesNode(effect: FaultEffect): boolean {
  return (getCrashedNode(effect) ?? getNodeWithKilledProcess(effect) ?? getStalledNode(effect)) !== undefined;
}

/**
 * Classifies a group of faults for reports, for example as a pause or an isolation, and finds the affected
 * node.
 */
function classifyFault(events: readonly FaultEvent[], nodeCount: number): Pick<Failover, 'kind' | 'node'> {
  const effects = events.map(({ effect }) => effect);
  const struck = effects.flatMap((effect) => getCrashedNode(effect) ?? getStalledNode(effect) ?? []);
  const node = new Set(struck).size === 1 ? { node: struck[0]! } : {};
  const wayDown = effects.map(getCrashKind).find((kind) => kind !== undefined);
  if (wayDown) return { kind: wayDown, ...node };
  const lacking = effects.map(getNodeWithKilledProcess).find((name) => name !== undefined);
  if (lacking !== undefined) return { kind: 'process', node: lacking };
  if (struck.length > 0) return { kind: 'paused', ...node };
  const partitionedLinks = effects.flatMap((effect) => getPartitionedLinks(effect));
  const isolated = [...new Set(partitionedLinks.map(({ from }) => from))].filter((sender) => {
    const out = partitionedLinks.filter(({ from }) => from === sender);
    const back = partitionedLinks.filter(({ to }) => to === sender);
    return out.length === nodeCount - 1 && back.length === nodeCount - 1;
  });
  return isolated.length === 1 ? { kind: 'isolated', node: isolated[0]! } : { kind: 'other' };
}

/**
 * Returns the time from a fault until another node first suspected the affected node, or undefined if none
 * did.
 * @param opinions The other nodes' opinions of the affected node.
 */
export function findFirstDetectionTime(
  { at, healed = Number.POSITIVE_INFINITY }: Failover,
  opinions: readonly OpinionTimeline[],
): Ms | undefined {
  const times = opinions.flatMap((opinion) =>
    // A suspicion that began before the fault is not a detection.
    opinion.spans('suspect', 0, at + healed).flatMap(({ from }) => (from > at ? [from - at] : [])),
  );
  return times.length === 0 ? undefined : findMin(times);
}

/**
 * Returns whether another node should replace the affected node. A node that was only paused resumes by
 * itself.
 */
export function shouldTriggerFailover({ kind }: Failover): boolean {
  return kind !== 'paused' && kind !== 'process' && kind !== 'other';
}

/** Selects whose write downtime to take from a failover. Returns undefined if that was not measured. */
export type DowntimeSelector = (failover: Failover) => WriteInterruption | undefined;

/** Selects the time until any client could write, which is the metric `write_downtime`. */
export const selectAnyClient: DowntimeSelector = ({ downtime }) => downtime;

/** Selects the outage of the first client, which is the metric `write_outage`. */
export const selectFirstClient: DowntimeSelector = ({ outage }) => outage;

/** Selects the outage of the further client that has this request timeout. */
export function selectClientWithTimeout(timeout: Ms): DowntimeSelector {
  return ({ patient }) => patient?.find(({ patience }) => patience === timeout);
}

/** Returns the faults whose write downtime counts: those that struck a complete cluster that took writes. */
export function listScoredFailovers(failovers: readonly Failover[], select: DowntimeSelector): Failover[] {
  return failovers.filter((failover) => {
    const downtime = select(failover);
    return downtime !== undefined && !downtime.duringOutage && !failover.early;
  });
}

/**
 * Returns whether writes failed until the fault was repaired, although another node should have taken over.
 */
export function hasFailedToFailOver(failover: Failover, select = selectFirstClient): boolean {
  return select(failover)?.end === 'healed' && shouldTriggerFailover(failover);
}

/** Returns the write downtime of each scored fault that made writes fail. */
export function listWriteDowntimes(
  failovers: readonly Failover[],
  select: DowntimeSelector,
): DetectionOutcome[] {
  return listScoredFailovers(failovers, select).flatMap((failover): DetectionOutcome[] => {
    const { time, end } = select(failover)!;
    if (time === 0) return [];
    // Without the repair the outage would have lasted longer, so its time is censored.
    if (hasFailedToFailOver(failover, select)) return [{ kind: 'censored', time: failover.healed ?? 0 }];
    return [{ kind: end === 'open' ? 'censored' : 'detected', time }];
  });
}

/**
 * Collects the write downtimes, and counts the faults that were left out. Returns undefined if no fault has
 * the selected measurement. `computeMedianOutage` gives the median of the summary.
 */
export function summarizeWriteDowntimes(
  failovers: readonly Failover[],
  select: DowntimeSelector,
): WriteDowntimeSummary | undefined {
  const measured = failovers.filter((failover) => select(failover) !== undefined);
  if (measured.length === 0) return undefined;
  const times = listWriteDowntimes(measured, select);
  const scored = listScoredFailovers(measured, select);
  const early = measured.filter((failover) => failover.early).length;
  return {
    failed: times.map(({ time }) => time),
    unended: times.filter(({ kind }) => kind === 'censored').map(({ time }) => time),
    faults: scored.length,
    unreplaced: scored.filter((failover) => hasFailedToFailOver(failover, select)).length,
    early,
    duringOutage: measured.length - scored.length - early,
  };
}

/** Summarises the failovers with medians, separately for each kind of fault, in order of first occurrence. */
export function summarizeFailoversByKind(failovers: readonly Failover[]): MedianFailover[] {
  const kinds = Map.groupBy(
    failovers.filter(({ early }) => !early),
    ({ kind }) => kind,
  );
  return [...kinds].map(([kind, ofKind]) => {
    const anyClient = summarizeWriteDowntimes(
      failovers.filter((failover) => failover.kind === kind),
      selectAnyClient,
    );
    const writes = summarizeWriteDowntimes(ofKind, selectFirstClient);
    const scored = listScoredFailovers(ofKind, selectFirstClient);
    return {
      kind,
      faults: ofKind.length,
      noticed: computeLowerMedian(ofKind.map(({ noticed }) => noticed)),
      led: computeLowerMedian(ofKind.map(({ leader }) => leader?.after)),
      ...(anyClient && { anyClient }),
      ...(writes && { writes: { failed: writes.failed, unended: writes.unended } }),
      unreplaced: writes?.unreplaced ?? 0,
      forgotten: computeLowerMedian(scored.map(({ outage }) => outage?.forgotten)) ?? 0,
      patient: (ofKind[0]!.patient ?? []).map(({ patience }) => ({
        patience,
        ...computeMedianOutage(summarizeWriteDowntimes(ofKind, selectClientWithTimeout(patience))!),
      })),
    };
  });
}

/** Returns the median of the known times. As for detection times, the lower of two middle values is taken. */
function computeLowerMedian(times: readonly (Ms | undefined)[]): Ms | null {
  const outcomes = times.flatMap((time): DetectionOutcome[] =>
    time === undefined ? [] : [{ kind: 'detected', time }],
  );
  return computeMedianDetectionTime(tabulateDetectionTimes(outcomes)) ?? null;
}

/**
 * Returns the median write downtime. `isLonger` is set if unfinished outages make the median a lower bound.
 */
export function computeMedianOutage({ failed, unended }: WriteDowntimes): MedianWriteOutage {
  const typical =
    computeMedianDetectionTime(tabulateDetectionTimes(failed.map((time) => ({ kind: 'detected', time })))) ??
    null;
  // An outage that had not ended can raise the median only if it was no longer than the median so far.
  const isLonger = typical !== null && unended.some((time) => time <= typical);
  return { typical, ...(isLonger && { isLonger }) };
}

/**
 * Reports how long real systems were unavailable: the write downtime or, for a system that accepts no writes,
 * the time until all nodes had detected a crash.
 */
export function summarizeRealSystems(
  { title, cluster, rows, invalid }: ScenarioResult,
  shouldNameScenario: boolean,
): Finding[] {
  if (cluster !== 'real' || invalid.length > 0) return [];
  const systems = rows.filter(({ modelOf }) => modelOf === undefined);
  const withWrites = systems.flatMap(({ label, figures: { writes }, failovers = [], losses, metrics }) => {
    if (!writes) return [];
    return {
      candidate: label,
      ...computeMedianOutage(writes),
      ...writes,
      after: summarizeFailoversByKind(failovers),
      acknowledged: metrics['writes_lost']?.n ?? 0,
      ...(losses && { losses }),
    };
  });
  const withoutWrites = systems.flatMap(({ label, figures }) => {
    const typical = figures.cluster?.knownToAll;
    return figures.writes || !typical ? [] : [{ candidate: label, typical, crashes: figures.crashes }];
  });
  const scenario = shouldNameScenario ? { scenario: title } : {};
  const findings: Finding[] = [];
  if (withWrites.length > 0) findings.push({ kind: 'writes failed', ...scenario, systems: withWrites });
  if (withoutWrites.length > 0) findings.push({ kind: 'known to all', ...scenario, systems: withoutWrites });
  return findings;
}
