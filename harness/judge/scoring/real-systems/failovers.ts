/** What a real system did after each fault, step by step. */
import {
  linksCutBy,
  nodeCrashedBy,
  nodeLackingProcess,
  nodeStalledBy,
  wayDownBy,
} from '../../../base/effects.ts';
import type { FaultEvent, Ms } from '../../../base/model.ts';
import type { Failover, Figures, TypicalFailover, TypicalOutage } from '../../../base/result.ts';
import { greatest, least } from '../../../base/stats/arrays.ts';
import { detectionTimes, medianOf, type Outcome } from '../../../base/stats/survival.ts';
import type { Timeline } from '../../../trace/timeline.ts';
import type { FaultRecord, RecordedTrial } from '../../../trace/trace.ts';
import { restartsIn } from '../truth.ts';
import { outagesAfter, type Strike } from './write-downtime.ts';

/** Faults that began together. */
interface StruckTogether extends Strike {
  readonly events: readonly FaultEvent[];
}

/** In order. Empty if the cluster is none of a real system. */
export function failoversIn(trial: RecordedTrial): Failover[] {
  const { plan, product, end } = trial;
  if (!product) return [];
  const strikes = strikesOn(trial);
  const { writes, patient = [], leaders } = product;
  const outages = writes && outagesAfter(strikes, writes, end.end);
  const ofPatient = patient.map((one) => ({ ...one, outages: outagesAfter(strikes, one.writes, end.end) }));
  const restarts = restartsIn(trial);
  return strikes.map(({ at, healed, events }, i): Failover => {
    const { kind, node } = strokeOf(events, plan.nodes.length);
    const led = leaders.findLast((one) => one.at <= at)?.node;
    const until = strikes[i + 1]?.at ?? end.end;
    const next = leaders.find((one) => one.at > at && one.at < until && one.node !== led);
    return {
      trial: plan.trialIndex,
      at,
      kind,
      fault: events[0]!.fault,
      ...(node !== undefined && { node }),
      ...(led !== undefined && node === led && { wasLeader: true as const }),
      ...(next && led !== undefined && node === led && { leader: { node: next.node, after: next.at - at } }),
      ...(outages && { outage: outages[i]! }),
      ...(ofPatient.length > 0 && {
        patient: ofPatient.map(({ patience, outages: own }) => ({ patience, ...own[i]! })),
      }),
      // what it meets is no whole cluster
      ...(restarts.some((span) => span.from <= at && at < span.until) && { early: true as const }),
      ...(Number.isFinite(healed) && { healed: healed - at }),
    };
  });
}

function strikesOn({ plan, faultRecords }: RecordedTrial): StruckTogether[] {
  const { interval } = plan.scenario.heartbeat;
  const groups: FaultRecord[][] = [];
  for (const record of faultRecords.toSorted((a, b) => a.began[0] - b.began[0])) {
    const last = groups.at(-1);
    if (last && record.began[0] < last[0]!.began[0] + interval) last.push(record);
    else groups.push([record]);
  }
  return groups.map((records) => ({
    at: records[0]!.began[0],
    healed: greatest(
      records.map(({ ended, faultLateness }) =>
        faultLateness.ended === undefined ? Number.POSITIVE_INFINITY : ended[0],
      ),
    ),
    events: records.map(({ faultEvent }) => plan.faultEvents[faultEvent]!),
  }));
}

/** What people would call it, and whom it struck. */
function strokeOf(events: readonly FaultEvent[], members: number): Pick<Failover, 'kind' | 'node'> {
  const effects = events.map(({ effect }) => effect);
  const first = effects[0]!;
  const struck = effects.flatMap((effect) => nodeCrashedBy(effect) ?? nodeStalledBy(effect) ?? []);
  const node = new Set(struck).size === 1 ? { node: struck[0]! } : {};
  const wayDown = wayDownBy(first);
  if (wayDown) return { kind: wayDown, ...node };
  const lacking = nodeLackingProcess(first);
  if (lacking !== undefined) return { kind: 'process', node: lacking };
  if (struck.length > 0) return { kind: 'paused', ...node };
  const cut = effects.flatMap((effect) => linksCutBy(effect));
  const isolated = [...new Set(cut.map(({ from }) => from))].filter((one) => {
    const out = cut.filter(({ from }) => from === one);
    const back = cut.filter(({ to }) => to === one);
    return out.length === members - 1 && back.length === members - 1;
  });
  return isolated.length === 1 ? { kind: 'isolated', node: isolated[0]! } : { kind: 'other' };
}

/**
 * How long after the fault the first other member suspected the one that it struck.
 * @param opinions of others about that one
 */
export function noticedAfter(
  { at, healed = Number.POSITIVE_INFINITY }: Failover,
  opinions: readonly Timeline[],
): Ms | undefined {
  const times = opinions.flatMap((one) =>
    // whoever suspected it before has noticed nothing
    one.spans('suspect', 0, at + healed).flatMap(({ from }) => (from > at ? [from - at] : [])),
  );
  return times.length === 0 ? undefined : least(times);
}

/** Whether others should replace what the fault struck. A node that only stood still goes on by itself. */
export function needsSuccessor({ kind }: Failover): boolean {
  return kind !== 'paused' && kind !== 'process' && kind !== 'other';
}

/** Nobody could write until the fault was over, although others should have taken over. */
export function wasNeverReplaced(failover: Failover): boolean {
  return failover.outage?.end === 'healed' && needsSuccessor(failover);
}

/** For how long writes failed, for each fault that made them fail. */
export function outageTimes(failovers: readonly Failover[]): Outcome[] {
  return failovers.flatMap((one): Outcome[] => {
    const { outage, healed = 0 } = one;
    if (!outage || outage.time === 0) return [];
    // without the repair, it would have taken longer
    if (wasNeverReplaced(one)) return [{ kind: 'censored', time: healed }];
    return [{ kind: outage.end === 'open' ? 'censored' : 'detected', time: outage.time }];
  });
}

/** One for each kind of fault, in the order in which they came. */
export function typicalFailovers(all: readonly Failover[]): TypicalFailover[] {
  const kinds = Map.groupBy(
    all.filter(({ early }) => !early),
    ({ kind }) => kind,
  );
  return [...kinds].map(([kind, own]) => ({
    kind,
    faults: own.length,
    noticed: middleOf(own.map(({ noticed }) => noticed)),
    led: middleOf(own.map(({ leader }) => leader?.after)),
    ...(own.some(({ outage }) => outage) && { writes: writesIn(own) }),
    unreplaced: own.filter(wasNeverReplaced).length,
    forgotten: middleOf(own.map(({ outage }) => outage?.forgotten)) ?? 0,
    patient: (own[0]!.patient ?? []).map(({ patience }, i) => ({
      patience,
      ...typicalOutage(writesIn(own.map((one) => ({ ...one, outage: one.patient![i]! })))),
    })),
  }));
}

/** As of detection times: of two middle ones, the lower. */
function middleOf(times: readonly (Ms | undefined)[]): Ms | null {
  const known = times.flatMap((time): Outcome[] => (time === undefined ? [] : [{ kind: 'detected', time }]));
  return medianOf(detectionTimes(known)) ?? null;
}

function writesIn(failovers: readonly Failover[]): Required<TypicalFailover>['writes'] {
  const times = outageTimes(failovers);
  const unended = times.filter(({ kind }) => kind === 'censored');
  return { failed: times.map(({ time }) => time), unended: unended.map(({ time }) => time) };
}

export function typicalOutage({
  failed,
  unended,
}: Pick<Required<Figures>['writes'], 'failed' | 'unended'>): TypicalOutage {
  const typical = medianOf(detectionTimes(failed.map((time) => ({ kind: 'detected', time })))) ?? null;
  // those that had already lasted for longer change nothing
  const isLonger = typical !== null && unended.some((time) => time <= typical);
  return { typical, ...(isLonger && { isLonger }) };
}
