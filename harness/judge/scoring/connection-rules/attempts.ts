/** The rules on how often and when clients try to connect. */
import type { Ms, NodeId } from '../../../base/model.ts';
import { getStormLimit, STORM_WINDOW_MS } from '../../../base/storm.ts';
import type { ChaosOutcome } from '../checks/chaos-pairs.ts';
import { hidesRefusedAttempts } from '../real-systems/command-caveats.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionHistory, RULE_HELD } from './history.ts';

// The following numbers are judgement calls.
/** Fewer clients can come back together by chance. */
const MIN_CLIENTS_IN_STEP = 5;
/** Clients are in step if they come back within this share of the time that they have waited. */
const IN_STEP_SHARE = 0.002;
/** Covers the jitter of the network and the rounding of timers. */
const MIN_IN_STEP_MS: Ms = 10;

export function judgeStorm(history: ConnectionHistory): ChaosOutcome | undefined {
  const { trial, clients, faults, hasTraffic, interval, end } = history;
  // An application may open a connection for each message.
  if (hasTraffic) return undefined;
  const limit = getStormLimit(interval);
  for (const client of clients) {
    const times = history.list('connect', client).map(({ at }) => at);
    const first = times.findIndex((at, i) => (times[i + limit] ?? Infinity) - at < STORM_WINDOW_MS);
    if (first >= 0) return reportStorm(history, client, limit + 1, times[first]!, times[first + limit]!);
  }
  // The summary omits most of a long storm, and counts its attempts.
  const { early } = trial.end;
  const omitted = history
    .list('omitted')
    .find(
      ({ attempts, at, until }) =>
        attempts / clients.length > limit * Math.max(1, (until - at) / STORM_WINDOW_MS),
    );
  if (omitted) return reportStorm(history, clients[0]!, omitted.attempts, omitted.at, omitted.until);
  if (early?.kind === 'attempts') {
    const description = `${nameNode(early.node)} made ${early.count} attempts to connect within a few seconds`;
    return history.reportDefect('attempt-storm', early.node, { from: end, until: end }, description);
  }
  const hasRetried = faults.length > 0 && history.list('connect').some(({ at }) => at > history.firstFaultAt);
  return hasRetried && !hidesRefusedAttempts(trial.plan) ? RULE_HELD : undefined;
}

function reportStorm(
  history: ConnectionHistory,
  client: NodeId,
  count: number,
  from: Ms,
  until: Ms,
): ChaosOutcome {
  const description = `${nameNode(client)} made ${count} attempts to connect within ${formatLength(until - from)}`;
  return history.reportDefect('attempt-storm', client, { from, until: from }, description);
}

/** Compares the attempts with which the clients that lost the server together have come back. */
export function judgeRetryJitter(history: ConnectionHistory): ChaosOutcome | undefined {
  const { clients, faults, calmFrom } = history;
  const lostAt = faults.at(-1)?.from ?? Infinity;
  const returns = clients.flatMap((client) => {
    const hasLost = history.list('down', client).some(({ at }) => at >= lostAt);
    const attempt = history.list('connect', client).find(({ at }) => at >= calmFrom);
    return hasLost && attempt ? [{ client, at: attempt.at }] : [];
  });
  if (returns.length < MIN_CLIENTS_IN_STEP) return undefined;
  const first = returns.reduce((earliest, other) => (other.at < earliest.at ? other : earliest));
  const spread = Math.max(...returns.map(({ at }) => at)) - first.at;
  if (spread > Math.max(MIN_IN_STEP_MS, IN_STEP_SHARE * (first.at - lostAt))) return RULE_HELD;
  const description = `all ${returns.length} clients came back within ${formatLength(Math.max(1, spread))} of each other`;
  return history.reportDefect(
    'attempts-in-step',
    first.client,
    { from: first.at, until: first.at },
    description,
  );
}
