/** The rules on processes and connections that end although they should not, or the reverse. */

import {
  listPageConditions,
  silencesOpenConnections,
  targetsLinks,
  targetsNode,
} from '../../../../base/effects.ts';
import type { NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import { requireConnectionSystem } from '../../../../base/subject.ts';
import { lacksKnownTimeout } from '../../../../base/watching.ts';
import { formatChaosTime } from '../../checks/chaos-pairs.ts';
import {
  combineOccasions,
  combineParts,
  notJudged,
  RULE_HELD,
  type RuleOutcome,
} from '../../rules/outcome.ts';
import { isLossExcused } from '../excused-losses.ts';
import { findStartOfSilence, hasHeardBetween } from '../silences.ts';
import { formatLength, nameNode } from '../trial-wording.ts';
import { type ConnectionRuleDefinition, defineConnectionRule } from './define.ts';
import type { ConnectionHistory, InjectedFault } from './history.ts';

/** The same limit as in the scenario `silent`. */
const DETECTION_PROMISES = 5;

export const NO_CRASH_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'no end throws or exits',
  level: 'fail',
  // A built-in peer crashes only in the user's `answer` or `greeting`.
  appliesTo: 'all-ends',
  scenario: 'idle',
  judge: judgeCrash,
});

function judgeCrash({ trial, clients, end }: ConnectionHistory): RuleOutcome {
  const { early } = trial.end;
  if (early?.kind !== 'crash')
    return requireConnectionSystem(trial.plan.pattern).exitsWhenDown
      ? notJudged('exit-means-down')
      : RULE_HELD;
  const { node, reason } = early;
  return {
    kind: 'violated',
    violation: `${nameNode(node)} crashed at ${formatChaosTime(trial, end)}: ${reason}`,
    symptom: { kind: 'error', node, peer: node === 'server' ? clients[0]! : 'server', since: end, at: end },
  };
}

export const NO_COLLATERAL_DAMAGE_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'a client that no fault touches stays connected',
  level: 'fail',
  // The server is to blame if it drops a client that no fault touches, even a built-in one.
  appliesTo: 'all-ends',
  scenario: 'many-clients',
  judge: judgeCollateralDamage,
});

function judgeCollateralDamage(history: ConnectionHistory): RuleOutcome {
  const { trial, clients, faults, firstFaultAt, end, traffic } = history;
  const { watchers } = requireConnectionSystem(trial.plan.pattern);
  // Only a server that watches tells its clients apart.
  const drops = (trial.product?.drops ?? [])
    .filter(({ node }) => node !== 'server' || watchers.includes(node))
    .filter(({ node, peer, at }) => !isLossExcused(trial, { from: peer, to: node }, at));
  const spared = clients
    .map((client) => ({
      client,
      until: faults.find(({ effect }) => touchesClient(effect, client))?.from ?? end,
    }))
    .filter(({ until }) => until > firstFaultAt + history.promise);
  if (spared.length === 0) return notJudged('no-spared-client');
  // A client that drops connections without any fault says nothing about the faults of others.
  if (drops.some(({ at }) => at < firstFaultAt)) return notJudged('drop-without-fault');
  const outcomes = spared.map(({ client, until }): RuleOutcome => {
    const drop = drops.find(({ node, peer, at }) => (node === client || peer === client) && at < until);
    if (!drop) return RULE_HELD;
    const { node, peer, at } = drop;
    if (!traffic.isIdle(at)) return notJudged('application-traffic');
    return {
      kind: 'violated',
      violation: `${client} lost its connection at ${formatChaosTime(trial, at)}, although only other clients had faults`,
      symptom: { kind: 'false-positive', node, peer, since: at, at },
    };
  });
  return combineParts(outcomes);
}

/** A fault of the server or of the host touches every client. */
export function touchesClient(effect: FaultEffect, client: NodeId): boolean {
  if (targetsLinks(effect)) return effect.links.some(({ from, to }) => from === client || to === client);
  return !targetsNode(effect) || effect.node === 'server' || effect.node === client;
}

export const NO_DEAD_CONNECTION_RULE: ConnectionRuleDefinition = defineConnectionRule({
  demand: 'a client gives up a connection that stays silent',
  level: 'fail',
  appliesTo: 'own-client',
  scenario: 'fifty-reconnects',
  judge: judgeDeadConnection,
});

/** Opinions cannot show this defect, because the server is reachable and the client trusts it. */
function judgeDeadConnection(history: ConnectionHistory): RuleOutcome {
  const { trial, clients, faults } = history;
  const system = requireConnectionSystem(trial.plan.pattern);
  if (!system.watchers.includes('client')) return notJudged('client-does-not-watch');
  if (lacksKnownTimeout(system)) return notJudged('no-known-timeout');
  const outcomes = faults
    .filter(({ effect }) => silencesOpenConnections(effect))
    .flatMap((fault) =>
      clients
        .filter((client) => touchesClient(fault.effect, client))
        .map((client) => judgeSilencedClient(history, client, fault)),
    );
  return combineOccasions(outcomes, 'no-silenced-connection');
}

function judgeSilencedClient(history: ConnectionHistory, client: NodeId, fault: InjectedFault): RuleOutcome {
  const silentFrom = findStartOfSilence(history.trial, { from: 'server', to: client }, fault);
  const from = silentFrom ?? fault.from;
  const { trial, faults, promise, end } = history;
  const until = from + DETECTION_PROMISES * promise;
  if (until > end) return notJudged(trial.end.early ? 'ended-early' : 'ends-too-soon');
  if (history.list('omitted').some((gap) => gap.until > from && gap.at < until))
    return notJudged('events-omitted');
  // A page that is offline runs its timers as ever.
  const isDisturbed = faults
    .filter(({ effect }) => targetsNode(effect) && !listPageConditions(effect, client).includes('offline'))
    .some((other) => other.until > from && other.from < until);
  const reports = (['up', 'down', 'exited'] as const)
    .flatMap((kind) => history.list(kind, client))
    .sort((a, b) => a.at - b.at);
  const wasUp = reports.findLast(({ at }) => at < from)?.kind === 'up';
  if (isDisturbed || !wasUp) return notJudged('no-silenced-connection');
  const reactions = [...history.list('down', client), ...history.list('connect', client)];
  if (reactions.some(({ at }) => fault.from <= at && at <= until)) return RULE_HELD;
  if (silentFrom === undefined || hasHeardBetween(trial, { from: 'server', to: client }, from, until))
    return notJudged('no-silenced-connection');
  return {
    kind: 'violated',
    violation: `the connection of ${nameNode(client)} went silent at ${formatChaosTime(trial, from)}, and was still up ${formatLength(until - from)} later`,
    symptom: { kind: 'missed-detection', node: client, peer: 'server', since: from, at: until },
  };
}
