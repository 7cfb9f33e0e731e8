/** Lists the delays that the host caused in a live trial, as opposed to those of planned faults. */
import { getCrashedNode, getStalledNode, targetsHost, targetsLinks } from '../../../base/effects.ts';
import type { Ms } from '../../../base/model.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { MIN_HOST_DELAY_MS } from '../../../trace/lag.ts';
import { hasOverlappingSpan, mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { DelayedPart, EventLoopLag, HostDelay, RecordedTrial } from '../../../trace/trace.ts';

export function listHostDelays(trial: RecordedTrial): HostDelay[] {
  if (trial.cluster === 'simulated') return [];
  const measured = [
    ...(trial.end.hostDelays ?? []),
    ...trial.nodes.flatMap(({ id, lags }) => toDelays(lags, { part: 'node', node: id })),
    // Only for a real system does the process that injects the faults also carry packets.
    ...(trial.cluster === 'real' ? toDelays(trial.harnessLags, { part: 'relay' }) : []),
    ...listLateFaults(trial),
  ];
  return measured
    .filter(isLongEnough)
    .flatMap((delay) =>
      subtractSpans([delay], listPlannedSpans(trial, delay)).map((span) => ({ ...delay, ...span })),
    )
    .filter(isLongEnough);
}

export function measureDelay({ from, until }: TimeSpan): Ms {
  return until - from;
}

/** Returns the delays that touch a period, the longest first. */
export function selectDelays(delays: readonly HostDelay[], from: Ms, until: Ms): HostDelay[] {
  return sortLongestFirst(delays.filter((delay) => hasOverlappingSpan([delay], from, until)));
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

function toDelays(lags: readonly EventLoopLag[], part: DelayedPart): HostDelay[] {
  return lags.map(({ at, late }) => ({ ...part, from: at - late, until: at }));
}

/** Most faults on a process can wait for the end of a stall or a restart, which is not the host's doing. */
function listLateFaults({ plan, faultRecords }: RecordedTrial): HostDelay[] {
  return faultRecords.flatMap(({ faultEvent, began: [before, after], ended, faultLateness }) => {
    const { effect, from, until } = plan.faultEvents[faultEvent]!;
    const isImmediate = targetsLinks(effect) || getCrashedNode(effect) !== undefined;
    const delays: HostDelay[] = [{ part: 'fault', from, until: isImmediate ? after : before }];
    if (targetsLinks(effect) && faultLateness.ended !== undefined)
      delays.push({ part: 'fault', from: until, until: ended[1] });
    return delays;
  });
}

/** Returns the periods in which the scenario loads the host, or stalls the delayed node. */
function listPlannedSpans({ plan, faultRecords }: RecordedTrial, delay: HostDelay): TimeSpan[] {
  const causes = faultRecords.filter(({ faultEvent }) => {
    const { effect } = plan.faultEvents[faultEvent]!;
    return targetsHost(effect) || (delay.part === 'node' && getStalledNode(effect) === delay.node);
  });
  return mergeSpans(causes.map(({ began, ended }) => ({ from: began[0], until: ended[1] })));
}
