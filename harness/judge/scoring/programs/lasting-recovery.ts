/** A client that is connected at the deadline may still have been away for too long, or be dropping in and out. */

import { findMiddleboxTraits, targetsLinks } from '../../../base/effects.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import { mergeSpans, subtractSpans } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { formatChaosTime } from '../checks/chaos-pairs.ts';
import type { RuleOutcome } from '../rules/outcome.ts';
import { combineParts, RULE_HELD } from '../rules/outcome.ts';
import type { InjectedFault } from './connection-rules/history.ts';
import { ConnectionHistory } from './connection-rules/history.ts';
import { touchesClient } from './connection-rules/losses.ts';
import { MIN_REPEATED_LOSSES } from './connection-rules/replacements.ts';
import { isPlannedDisconnect } from './excused-losses.ts';
import { listDeclaredGiveUps } from './give-ups.ts';
import { listDisconnections } from './reconnects.ts';
import { formatLength, nameNode } from './trial-wording.ts';

// The following numbers are judgement calls.
/** Covers the handshake, so that the cap of a backoff may equal the recovery limit. */
const MAX_HANDSHAKE_TIME_MS: Ms = 1000;
/** An attempt that a fault has left hanging gets this many promises more, as a silent connection does. */
const DETECTION_PROMISES = 5;

/**
 * Checks that each client came back within the recovery limit after every lost connection, until the
 * expectation ends. Applies only to an expectation of trust that allows at least that limit.
 */
export function judgeLastingRecovery(expectation: Expectation, trial: RecordedTrial): RuleOutcome {
  const { scenario, phases } = trial.plan;
  const { recoveryLimit } = scenario;
  if (recoveryLimit === undefined || expectation.opinion !== 'trust' || expectation.by !== 'all')
    return RULE_HELD;
  const within = expectation.from - phases.find(({ name }) => name === expectation.phase)!.from;
  if (Math.ceil(within) < recoveryLimit) return RULE_HELD;
  const history = new ConnectionHistory(trial);
  return combineParts(
    history.clients.flatMap((client) => {
      const absences = listDisconnections(trial, client).filter(({ until }) => until <= expectation.until);
      return [
        ...absences.map((absence) => judgeAbsence(history, client, absence, recoveryLimit)),
        judgeRepeatedLosses(history, client, absences),
      ];
    }),
  );
}

function judgeAbsence(history: ConnectionHistory, client: NodeId, absence: TimeSpan, limit: Ms): RuleOutcome {
  if (absence.until - absence.from <= limit) return RULE_HELD;
  const { trial, faults, promise } = history;
  const excuses = [
    ...faults.flatMap((fault) => findObstruction(history, client, fault) ?? []),
    ...listDeclaredGiveUps(trial, client),
    ...history.list('omitted').map(({ at, until }) => ({ from: at, until })),
  ];
  for (const { from, until } of subtractSpans([absence], mergeSpans(excuses))) {
    const detection = isConnecting(history, client, absence, from) ? DETECTION_PROMISES * promise : 0;
    const deadline = from + detection + limit;
    if (until <= deadline + MAX_HANDSHAKE_TIME_MS) continue;
    return {
      kind: 'violated',
      violation: `${nameNode(client)} took ${formatLength(until - from)} to reconnect from ${formatChaosTime(trial, from)} on, which exceeds the recovery limit of ${formatLength(limit)}`,
      symptom: { kind: 'no-recovery', node: client, peer: 'server', since: from, at: deadline },
    };
  }
  return RULE_HELD;
}

/**
 * Returns the time in which a fault keeps a client from being connected, if any. A fault that only ends open
 * connections cannot keep away a client that has none.
 */
function findObstruction(
  history: ConnectionHistory,
  client: NodeId,
  fault: InjectedFault,
): TimeSpan | undefined {
  const { effect, from } = fault;
  if (!touchesClient(effect, client)) return undefined;
  const traits = findMiddleboxTraits(effect);
  const endsOnlyOpen =
    (targetsLinks(effect) && effect.impairment.reset) || (traits?.endsOpen && !traits.endsNew);
  if (!endsOnlyOpen) return fault;
  return history.listOpenSockets(client, from).length > 0 ? { from, until: from + 1 } : undefined;
}

function isConnecting(history: ConnectionHistory, client: NodeId, absence: TimeSpan, time: Ms): boolean {
  const attempt = history.list('connect', client).findLast(({ at }) => absence.from <= at && at <= time);
  if (!attempt) return false;
  return !history
    .list('closed', client)
    .some(({ connection, at }) => connection === attempt.connection && at <= time);
}

/** Counts the connections that opened after the last fault, and were lost although the link stayed healthy. */
function judgeRepeatedLosses(
  history: ConnectionHistory,
  client: NodeId,
  absences: readonly TimeSpan[],
): RuleOutcome {
  const { trial, calmFrom } = history;
  const lost = absences
    .slice(1)
    .map(({ from }, i) => ({ from: absences[i]!.until, until: from }))
    .filter((life) => life.from > calmFrom && history.isUndisturbed(life))
    .filter(({ until }) => !isPlannedDisconnect(trial, { from: 'server', to: client }, until));
  if (lost.length < MIN_REPEATED_LOSSES) return RULE_HELD;
  const at = lost[0]!.until;
  return {
    kind: 'violated',
    violation: `${nameNode(client)} lost and replaced ${lost.length} connections on a healthy link, the first at ${formatChaosTime(trial, at)}`,
    symptom: { kind: 'false-positive', node: client, peer: 'server', since: at, at },
  };
}
