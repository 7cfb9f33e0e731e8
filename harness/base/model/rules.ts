/** The names and limits of the rules, which are the checks that flatline adds to a scenario. */
import type { Ms } from './cluster.ts';

/** How long a subject may trust a dead peer, and how long after the last fault it may suspect a live one. */
export interface ChaosBounds {
  readonly detection: Ms;
  readonly recovery: Ms;
}

const CHAOS_RULE_NAMES = ['detection', 'recovery', 'stability'] as const;

/** A rule of a chaos search, with the bounds of the configuration to which it applies. */
export interface ChaosRule {
  readonly name: (typeof CHAOS_RULE_NAMES)[number];
  readonly bounds: ChaosBounds;
}

export const CONNECTION_RULE_NAMES = [
  'no-crash',
  'no-collateral-damage',
  'no-dead-connection',
  'heartbeats-continue',
  'one-connection',
  'no-leak',
  'no-storm',
  'attempt-limit',
  'stays-closed',
  'clean-shutdown',
  'send-settles',
  'session-restored',
  'steady-calls',
  'idle-traffic',
  'retry-jitter',
  'backoff-capped',
  'backoff-resets',
  'connect-deadline',
] as const;

/** A rule on what the programs of a connection system do. It holds in every scenario. */
export interface ConnectionRule {
  readonly name: (typeof CONNECTION_RULE_NAMES)[number];
}

const LEADERSHIP_RULE_NAMES = [
  'leader-elected',
  'single-leader',
  'single-owner',
  'one-leader-per-term',
  'majority-elected',
  'leader-agreed',
  'leader-steps-down',
] as const;

/** A rule on the leaders of a cluster that declares `leads`. It holds in every scenario. */
export interface LeadershipRule {
  readonly name: (typeof LEADERSHIP_RULE_NAMES)[number];
  /** How long the cluster may have no leader, or several. `single-owner` permits no such time. */
  readonly within: Ms;
  /** Set if a step of a wall clock is no excuse. Otherwise it counts as a fault for as long as it is large. */
  readonly holdsDuringClockSteps?: true;
}

const TRUST_RULE_NAMES = ['suspicion-ends', 'failures-expire'] as const;

/** A rule on the suspicions of a cluster. It holds in every scenario. */
export interface TrustRule {
  readonly name: 'suspicion-ends';
  /** How long a node may go on suspecting a peer that is up and reachable. */
  readonly allowance: Ms;
  readonly lacksTrustPattern?: true;
}

/** The rule that a cluster forgets the failures of a peer that has long been healthy. */
export interface FailuresExpireRule {
  readonly name: 'failures-expire';
  /** The time without faults after which earlier failures must no longer count. */
  readonly calm: Ms;
  /** How much the phase of the heartbeats can change the time until a suspicion. */
  readonly phaseSpread: Ms;
}

/** A rule that holds in every scenario, and that is among the checks only if it was violated. */
export type Invariant = ConnectionRule | LeadershipRule | TrustRule | FailuresExpireRule;

export const INVARIANT_NAMES: readonly Invariant['name'][] = [
  ...CONNECTION_RULE_NAMES,
  ...LEADERSHIP_RULE_NAMES,
  ...TRUST_RULE_NAMES,
];

export type TrialRule = ChaosRule | Invariant;

/** In the order of a scenario's checks. */
export const RULE_NAMES: readonly TrialRule['name'][] = [...CHAOS_RULE_NAMES, ...INVARIANT_NAMES];

export function isChaosRule<Rule extends TrialRule>(rule: Rule | undefined): rule is Rule & ChaosRule {
  return rule !== undefined && 'bounds' in rule;
}

export function isConnectionRule<Rule extends TrialRule>(
  rule: Rule | undefined,
): rule is Rule & ConnectionRule {
  return CONNECTION_RULE_NAMES.some((name) => name === rule?.name);
}

export function isTrustRule<Rule extends TrialRule>(
  rule: Rule | undefined,
): rule is Rule & (TrustRule | FailuresExpireRule) {
  return TRUST_RULE_NAMES.some((name) => name === rule?.name);
}

export function isLeadershipRule<Rule extends TrialRule>(
  rule: Rule | undefined,
): rule is Rule & LeadershipRule {
  return rule !== undefined && 'within' in rule;
}

export function isInvariant<Rule extends TrialRule>(rule: Rule | undefined): rule is Rule & Invariant {
  return rule !== undefined && !isChaosRule(rule);
}
