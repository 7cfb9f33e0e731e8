/** Measures how long the clients of a connection system take to come back. */
import { excusesDisconnection, targetsLinks } from '../../../base/effects.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../base/model/fault.ts';
import type { ReconnectTimes } from '../../../base/result/row.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { CI_TAIL_PROBABILITY } from '../../../base/stats/intervals.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { ConnectionHistory } from './connection-rules/history.ts';
import { listRepeatedReplacements } from './connection-rules/replacements.ts';

/** A client that never comes back has no time. The checks of recovery report it. */
export function measureReconnects(trial: RecordedTrial): Ms[] {
  const history = new ConnectionHistory(trial);
  const omissions = history.list('omitted');
  return history.clients.flatMap((client) => {
    const faultEnds = history.faults
      .filter(({ effect }) => canKeepAway(effect, client))
      .map(({ until }) => until);
    const replaced = listRepeatedReplacements(history, client).map(({ lostAt, replacedAt }) => ({
      from: lostAt,
      until: replacedAt,
    }));
    return [...listDisconnections(trial, client), ...replaced].flatMap(({ from, until }) => {
      const start = findMax([from, ...faultEnds.filter((end) => end <= until)]);
      return omissions.some((omitted) => omitted.at < until && omitted.until > start) ? [] : until - start;
    });
  });
}

function canKeepAway(effect: FaultEffect, client: NodeId): boolean {
  if (!excusesDisconnection(effect)) return false;
  if (targetsLinks(effect)) return effect.links.some(({ from, to }) => from === client || to === client);
  return !('node' in effect) || effect.node === client || effect.node === 'server';
}

/** Returns the spans from the loss of a client's last connection to its next one, unless it was stopped. */
export function listDisconnections({ product }: RecordedTrial, client: NodeId): TimeSpan[] {
  const spans: TimeSpan[] = [];
  const open = new Set<number>();
  let lostAt: Ms | undefined;
  for (const event of product?.events ?? []) {
    if (!('node' in event) || event.node !== client) continue;
    if (event.kind === 'up') {
      if (lostAt !== undefined && lostAt >= 0) spans.push({ from: lostAt, until: event.at });
      open.add(event.report);
      lostAt = undefined;
    } else if (event.kind === 'down') {
      const wasOpen = open.delete(event.report);
      if (wasOpen && open.size === 0) lostAt = event.at;
    } else if (event.kind === 'exited' || event.kind === 'close-called') {
      open.clear();
      lostAt = undefined;
    }
  }
  return spans;
}

/** @param times at least one */
export function summarizeReconnects(times: readonly Ms[]): ReconnectTimes {
  const sorted = times.map((time) => Math.round(time)).sort((a, b) => a - b);
  const count = sorted.length;
  const rank = findLowerBoundRank(count);
  return {
    count,
    median: sorted[Math.ceil(count / 2) - 1]!,
    longest: sorted.at(-1)!,
    ...(rank > 0 && { bounds: { low: sorted[rank - 1]!, high: sorted[count - rank]! } }),
  };
}

/** Returns the rank, from 1, of the value that bounds a median by the sign test, or 0 if none does. */
function findLowerBoundRank(count: number): number {
  let logProbability = -count * Math.LN2;
  let tail = Math.exp(logProbability);
  let rank = 0;
  while (tail <= CI_TAIL_PROBABILITY) {
    logProbability += Math.log((count - rank) / (rank + 1));
    tail += Math.exp(logProbability);
    rank++;
  }
  return rank;
}
