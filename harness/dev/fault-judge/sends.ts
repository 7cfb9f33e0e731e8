/** Checks that a node sends while it runs, and only then. A trace that omits heartbeats fails here. */
import type { Ms } from '../../base/model/cluster.ts';
import type { ArrivalContext } from './arrivals.ts';
import type { TracedMessage } from './evidence.ts';
import { overlapsAny } from './node-timeline.ts';
import type { WrittenScenario } from './written-scenario.ts';

export function judgeSilenceWhileStopped(
  { route, label, judgement }: ArrivalContext,
  messages: readonly TracedMessage[],
): void {
  const { rounding } = route.tolerances;
  for (const { from, until } of [...route.sender.crashes, ...route.sender.pauses]) {
    const message = messages.find(({ sentAt }) => from + rounding < sentAt && sentAt < until - rounding);
    if (message)
      judgement.addViolation(`${label}: the sender was not running, but sent at ${message.sentAt} ms`);
  }
}

export function judgePeriodicSends(
  { route, label, judgement }: ArrivalContext,
  { interval, simulatedLag }: WrittenScenario,
  messages: readonly TracedMessage[],
): void {
  const { sender, tolerances, end } = route;
  if (sender.hasClockFault) return;
  const maxSilence = interval + simulatedLag.max + tolerances.rounding + tolerances.lateness;
  const stops = [...sender.crashes, ...sender.pauses].sort((a, b) => a.from - b.from);
  let previous: Ms = 0;
  for (const sentAt of [...messages.map((message) => message.sentAt), end]) {
    const due = stops.reduce(
      (time, { from, until }) => (from <= time ? Math.max(time, until + maxSilence) : time),
      previous + maxSilence,
    );
    if (sentAt > due && !overlapsAny(sender.overloads, previous, sentAt))
      judgement.addViolation(`${label}: the sender was running, but silent from ${previous} to ${sentAt} ms`);
    previous = sentAt;
  }
}
