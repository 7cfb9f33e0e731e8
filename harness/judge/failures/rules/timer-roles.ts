/** Tells the deadline of a connection from the timers that have nothing to do with it. */
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { findChainOrigin, type TimerHistory } from '../log-index.ts';
import { listClosingCalls } from './drop.ts';
import { nameTimer, type RuleContext } from './rule.ts';
import { findTimedHeartbeat } from './stopped-heartbeats.ts';

/**
 * Whether the input of a connection has restarted or cleared a timer, or another timer of the same line.
 * @param connection undefined for any that was reported up, which leaves out the requests of an HTTP library
 */
export function isDeadlineOf(
  { index }: RuleContext,
  timer: TimerHistory,
  connection: number | undefined,
): boolean {
  const connections = new Set(
    connection === undefined ? index.list('up', timer.set.node).map((up) => up.connection) : [connection],
  );
  const isInput = (event: TrialEvent): boolean => {
    const trigger = 'trigger' in event ? event.trigger : undefined;
    return trigger?.kind === 'input' && (connections.has(undefined) || connections.has(trigger.connection));
  };
  const isStoppedByInput = ({ lineage, changes }: TimerHistory): boolean =>
    [...changes, ...lineage.slice(1, 2).map(({ set }) => set)].some(isInput);
  if (timer.lineage.some(isStoppedByInput)) return true;
  // A timer that waits for the answer to a ping is a new one each time.
  const earlier = index
    .listTimers(timer.set.node)
    .filter(({ set, line }) => line === timer.line && set.at < timer.set.at);
  return (
    timer.parent !== undefined &&
    earlier.some((other) => other.parent?.line === timer.parent!.line && isStoppedByInput(other))
  );
}

/**
 * Lists the pending timers whose lines never send, close or react to input. Such a timer may still check a
 * timestamp, so it must be older than the first connection, or run beside heartbeats.
 */
export function listUnrelatedTimers(
  context: RuleContext,
  { node, peer, at }: Pick<Symptom, 'node' | 'peer' | 'at'>,
  pending: readonly TimerHistory[],
): TimerHistory[] {
  const { index } = context;
  const actions = [
    ...index.list('sent', node),
    ...listClosingCalls(index, node, { after: -Infinity, until: Infinity }),
  ];
  const actingLines = new Set(actions.map((action) => index.getTriggeringTimer(action)?.line));
  const hasHeartbeats = findTimedHeartbeat(context, { node, peer, since: at }) !== undefined;
  const firstOpenedAt = index.list('open', node)[0]?.at ?? -Infinity;
  return pending.filter(
    (timer) =>
      !actingLines.has(timer.line) &&
      (hasHeartbeats || findChainOrigin(timer).set.at < firstOpenedAt) &&
      !isDeadlineOf(context, timer, undefined),
  );
}

/** Returns a further sentence of evidence, because the log cannot show what a timer was meant to do. */
export function describeUnrelatedTimers([first]: readonly TimerHistory[]): string {
  return first
    ? ` That leaves out timers that never acted on a connection, such as ${nameTimer(first)}.`
    : '';
}

export function sharesLine(timer: TimerHistory | undefined, others: readonly TimerHistory[]): boolean {
  return others.some(({ line }) => line === timer?.line);
}

/** Groups timers by the line that set them, largest group first. */
export function groupByLine(timers: readonly TimerHistory[]): TimerHistory[][] {
  const located = timers.filter(({ line }) => line !== undefined);
  return [...Map.groupBy(located, ({ line }) => line).values()].sort((a, b) => b.length - a.length);
}
