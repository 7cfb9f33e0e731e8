/** Lists the delays that the host caused in a live trial, as opposed to those of planned faults. */
import {
  getCrashedNode,
  getStalledNode,
  targetsHost,
  targetsLinks,
  targetsNode,
} from '../../../base/effects.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { findLastStartedSpanIndex, findMax } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { MIN_HOST_DELAY_MS } from '../../../trace/lag.ts';
import { mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { EventLoopLag, HostDelay, HostDelaySource, RecordedTrial } from '../../../trace/trace.ts';

/** Returns the delays in the order in which they began. */
export function listHostDelays(trial: RecordedTrial): HostDelay[] {
  if (trial.cluster === 'simulated') return [];
  const measured = [
    ...(trial.end.hostDelays ?? []),
    ...trial.nodes.flatMap(({ id, lags }) =>
      toDelays(
        lags.filter(({ isBySubject }) => !isBySubject),
        { part: 'node', node: id },
      ),
    ),
    // Only for a real system does the process that injects the faults also carry packets.
    ...(trial.cluster === 'real' ? toDelays(trial.harnessLags, { part: 'relay' }) : []),
    ...listLateFaults(trial),
  ];
  const byNode = Map.groupBy(measured.filter(isLongEnough), (delay) =>
    delay.part === 'node' ? delay.node : undefined,
  );
  const unplanned = [...byNode].flatMap(([node, delays]) => {
    const planned = listPlannedSpans(trial, node);
    return delays.flatMap((delay) => subtractSpans([delay], planned).map((span) => ({ ...delay, ...span })));
  });
  return unplanned.filter(isLongEnough).sort((a, b) => a.from - b.from);
}

export function measureDelay({ from, until }: TimeSpan): Ms {
  return until - from;
}

const measureLongest: (delays: readonly HostDelay[]) => Ms = memoizeWeak((delays: readonly HostDelay[]) =>
  findMax([0, ...delays.map(measureDelay)]),
);

/**
 * Returns the delays that touch a period, the longest first.
 * @param delays in the order in which they began
 */
export function selectDelays(delays: readonly HostDelay[], from: Ms, until: Ms): HostDelay[] {
  const first = Math.max(0, findLastStartedSpanIndex(delays, from - measureLongest(delays)));
  const nearby = delays.slice(first, findLastStartedSpanIndex(delays, until) + 1);
  return sortLongestFirst(nearby.filter((delay) => delay.until >= from));
}

export function sortLongestFirst(delays: readonly HostDelay[]): HostDelay[] {
  return delays.toSorted((a, b) => measureDelay(b) - measureDelay(a));
}

export function describeDelay(delay: HostDelay): string {
  const length = formatDurationSpaced(Math.round(measureDelay(delay)));
  switch (delay.part) {
    case 'toxiproxy':
      return `Toxiproxy stalled for ${length}`;
    case 'relay':
      return `the host stalled for ${length}`;
    case 'fault':
      return `a fault was ${length} late`;
    case 'node':
      return `timers were ${length} late on ${delay.node}`;
  }
}

function isLongEnough(delay: TimeSpan): boolean {
  return measureDelay(delay) >= MIN_HOST_DELAY_MS;
}

function toDelays(lags: readonly EventLoopLag[], part: HostDelaySource): HostDelay[] {
  return lags.map(({ at, late }) => ({ ...part, from: at - late, until: at }));
}

/**
 * Lists the delays with which faults began or ended. A fault on a process may have to wait for the end of a
 * stall or a restart. That wait is not the host's doing, and does not count.
 */
function listLateFaults({ plan, faultRecords }: RecordedTrial): HostDelay[] {
  const busyUntil = new Map<NodeId, Ms>();
  return faultRecords.flatMap(({ faultEvent, began: [before, after], ended, faultLateness }) => {
    const { effect, from, until } = plan.faultEvents[faultEvent]!;
    const crashed = getCrashedNode(effect);
    const isImmediate =
      crashed === undefined ? targetsLinks(effect) : (busyUntil.get(crashed) ?? 0) <= before;
    if (targetsNode(effect)) busyUntil.set(effect.node, ended[1]);
    const delays: HostDelay[] = [{ part: 'fault', from, until: isImmediate ? after : before }];
    if (targetsLinks(effect) && faultLateness.ended !== undefined)
      delays.push({ part: 'fault', from: until, until: ended[1] });
    return delays;
  });
}

/** Returns the periods in which the scenario loads the host, or stalls this node. */
function listPlannedSpans({ plan, faultRecords }: RecordedTrial, node: NodeId | undefined): TimeSpan[] {
  const causes = faultRecords.filter(({ faultEvent }) => {
    const { effect } = plan.faultEvents[faultEvent]!;
    return targetsHost(effect) || (node !== undefined && getStalledNode(effect) === node);
  });
  return mergeSpans(causes.map(({ began, ended }) => ({ from: began[0], until: ended[1] })));
}
