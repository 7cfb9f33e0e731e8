/** Lists the changes of leader in a trial, and tells which of them a fault explains. */
import { getCrashedNode, getStalledNode, targetsLinks, targetsNode } from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import type { LeadershipEvent, LeadershipLog, RecordedTrial } from '../../../../trace/trace.ts';
import { getSystemAllowance } from '../../trial/allowance.ts';
import { listDisturbances } from './majority.ts';
import { disturbsStoreAccess, getStores } from './store-access.ts';
import { findOwnTerms } from './terms.ts';

interface Election {
  readonly at: Ms;
  readonly leader: NodeId;
}

export interface LeaderChange extends Election {
  /** Whether no fault of the previous leader explains the change. */
  readonly isNeedless: boolean;
}

/** Returns every election after the first, in order. */
export function listLeaderChanges(trial: RecordedTrial, log: LeadershipLog): LeaderChange[] {
  const elections = listElections(trial, log);
  const terms = findOwnTerms(trial, log);
  return elections.slice(1).map((election, i) => {
    const previous = elections[i]!;
    const term = terms.findLast(({ node, from }) => node === previous.leader && from <= previous.at);
    const lostAt = Math.min(election.at, term?.until ?? election.at);
    // A fault can outlast its end, in messages that it delayed and in retransmissions.
    const from = lostAt - getSystemAllowance(trial);
    const isExcused =
      isInUnscoredPhase(trial, lostAt) || wasLeaderStruck(trial, previous.leader, from, election.at);
    return { ...election, isNeedless: !isExcused };
  });
}

/** A phase with `score: false` may cost the leader its role, even if the successor is elected after it. */
function isInUnscoredPhase({ plan }: RecordedTrial, at: Ms): boolean {
  if (at < plan.scenario.warmup) return false;
  return plan.phases.some(({ score, from, until }) => !score && from <= at && at < until);
}

/**
 * Counts a node's own announcement, unless it still leads. Followers can name a leader late or again, so their
 * lines count only if no leader announces itself.
 */
function listElections(trial: RecordedTrial, { events, stepDowns }: LeadershipLog): Election[] {
  const isOwn = (event: LeadershipEvent): boolean =>
    event.kind === 'announced' && event.leader === event.node;
  const hasOwn = events.some(isOwn);
  const elections: Election[] = [];
  /** The time of each node's latest own announcement, until it steps down or names another leader. */
  const claims = new Map<NodeId, Ms>();
  for (const event of events) {
    const { node, at } = event;
    const claimedAt = claims.get(node);
    if (isOwn(event)) claims.set(node, at);
    else claims.delete(node);
    if (event.kind !== 'announced' || (hasOwn && !isOwn(event))) continue;
    const stillLeads = claimedAt !== undefined && !hasCrashed(trial, node, claimedAt, at);
    const isRepeated =
      hasOwn && stepDowns === 'logged' ? stillLeads : elections.at(-1)?.leader === event.leader;
    if (!isRepeated) elections.push({ at, leader: event.leader });
  }
  return elections;
}

function hasCrashed({ nodes }: RecordedTrial, node: NodeId, from: Ms, until: Ms): boolean {
  const { lives } = nodes.find(({ id }) => id === node)!;
  return lives.some((life) => life.crashed && from <= life.until && life.until <= until);
}

/** Whether the faults of a period gave a leader a reason to lose its role. */
function wasLeaderStruck(trial: RecordedTrial, leader: NodeId, from: Ms, until: Ms): boolean {
  const effects = listDisturbances(trial)
    .filter((disturbance) => disturbance.from <= until && disturbance.until >= from)
    .map(({ effect }) => effect);
  const stores = getStores(trial);
  if (effects.some((effect) => disturbsStoreAccess(effect, leader, stores))) return true;
  return stores.length === 0 && hasLostMajority(trial, leader, from, until);
}

/** Whether at some time of a period at most half of the nodes were running, with clean links to the leader. */
function hasLostMajority(trial: RecordedTrial, leader: NodeId, from: Ms, until: Ms): boolean {
  const disturbances = listDisturbances(trial);
  const nodes = trial.plan.nodes.map(({ id }) => id);
  const starts = disturbances.map((disturbance) => disturbance.from).filter((at) => from < at && at <= until);
  return [from, ...starts].some((at) => {
    const active = disturbances.filter((disturbance) => disturbance.from <= at && at <= disturbance.until);
    const voters = nodes.filter(
      (node) => !active.some(({ effect }) => keepsFromVoting(effect, node, leader)),
    );
    return 2 * voters.length <= nodes.length;
  });
}

function keepsFromVoting(effect: FaultEffect, node: NodeId, leader: NodeId): boolean {
  if (targetsNode(effect)) return (getCrashedNode(effect) ?? getStalledNode(effect)) === node;
  const isToLeader = ({ from, to }: { readonly from: NodeId; readonly to: NodeId }): boolean =>
    (from === node && to === leader) || (from === leader && to === node);
  return targetsLinks(effect) && effect.links.some(isToLeader);
}
