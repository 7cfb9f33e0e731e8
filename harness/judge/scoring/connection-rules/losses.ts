/** The rules on processes and connections that end although they should not, or the reverse. */
import { silencesOpenConnections, targetsLinks, targetsNode } from '../../../base/effects.ts';
import type { FaultEffect, NodeId } from '../../../base/model.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import { type ChaosOutcome, formatChaosTime } from '../checks/chaos-pairs.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionHistory, RULE_HELD } from './history.ts';

/** The same limit as in the scenario `silent`. */
const DETECTION_PROMISES = 5;

export function judgeCrash({ trial, clients, end }: ConnectionHistory): ChaosOutcome {
  const { early } = trial.end;
  if (early?.kind !== 'crash') return RULE_HELD;
  const { node, reason } = early;
  return {
    violation: `${nameNode(node)} crashed at ${formatChaosTime(trial, end)}: ${reason}`,
    symptom: { kind: 'error', node, peer: node === 'server' ? clients[0]! : 'server', since: end, at: end },
  };
}

export function judgeCollateralDamage(history: ConnectionHistory): ChaosOutcome | undefined {
  const { trial, clients, faults, firstFaultAt, end } = history;
  const { watchers } = requireConnectionSystem(trial.plan.pattern);
  // Only a server that watches tells its clients apart.
  const drops = (trial.product?.drops ?? []).filter(
    ({ node }) => node !== 'server' || watchers.includes(node),
  );
  // A client that drops connections without any fault says nothing about the faults of others.
  if (history.hasTraffic || drops.some(({ at }) => at < firstFaultAt)) return undefined;
  const spared = clients
    .map((client) => ({ client, until: faults.find(({ effect }) => touches(effect, client))?.from ?? end }))
    .filter(({ until }) => until > firstFaultAt + history.promise);
  for (const { client, until } of spared) {
    const drop = drops.find(({ node, peer, at }) => (node === client || peer === client) && at < until);
    if (!drop) continue;
    const { node, peer, at } = drop;
    return {
      violation: `${client} lost its connection at ${formatChaosTime(trial, at)}, although only other clients had faults`,
      symptom: { kind: 'false-positive', node, peer, since: at, at },
    };
  }
  return spared.length > 0 ? RULE_HELD : undefined;
}

/** A fault of the server or of the host touches every client. */
function touches(effect: FaultEffect, client: NodeId): boolean {
  if (targetsLinks(effect)) return effect.links.some(({ from, to }) => from === client || to === client);
  return !targetsNode(effect) || effect.node === 'server' || effect.node === client;
}

/** Opinions cannot show this defect, because the server is reachable and the client trusts it. */
export function judgeDeadConnection(history: ConnectionHistory): ChaosOutcome | undefined {
  const { trial, clients, faults, promise, end } = history;
  if (!requireConnectionSystem(trial.plan.pattern).watchers.includes('client')) return undefined;
  let outcome: ChaosOutcome | undefined;
  for (const { effect, from } of faults.filter((fault) => silencesOpenConnections(fault.effect))) {
    const until = from + DETECTION_PROMISES * promise;
    const isDisturbed = faults.some(
      (other) => targetsNode(other.effect) && other.until > from && other.from < until,
    );
    const isOmitted = history.list('omitted').some((gap) => gap.until > from && gap.at < until);
    if (until > end || isDisturbed || isOmitted) continue;
    for (const client of clients.filter((node) => touches(effect, node))) {
      const reports = (['up', 'down', 'exited'] as const)
        .flatMap((kind) => history.list(kind, client))
        .sort((a, b) => a.at - b.at);
      if (reports.findLast(({ at }) => at < from)?.kind !== 'up') continue;
      outcome = RULE_HELD;
      const reactions = [...history.list('down', client), ...history.list('connect', client)];
      if (reactions.some(({ at }) => from <= at && at <= until)) continue;
      return {
        violation: `the connection of ${nameNode(client)} went silent at ${formatChaosTime(trial, from)}, and was still up ${formatLength(until - from)} later`,
        symptom: { kind: 'missed-detection', node: client, peer: 'server', since: from, at: until },
      };
    }
  }
  return outcome;
}
