/**
 * The rule that a node does not add up failures that lie far apart. flatline does not know how short a freeze a
 * cluster must tolerate, so it compares each node with itself: a later freeze must not be suspected far sooner than
 * the first.
 */
import { getStalledNode } from '../../../../base/effects.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../../base/model/fault.ts';
import type { FailuresExpireRule } from '../../../../base/model/rules.ts';
import { asClusterSystem } from '../../../../base/subject.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { formatChaosTime, type JudgedPair } from '../../checks/chaos-pairs.ts';
import type { RuleDefinition, RuleInput, RulePlan, RuleSubject } from '../../rules/definition.ts';
import { combineOccasions, notJudged, RULE_HELD, type RuleOutcome } from '../../rules/outcome.ts';
import { listTrustSettings } from './settings.ts';

/** A window such as five failures in 100 intervals is correct, and ends within this time. A judgement call. */
const CALM_ALLOWANCES = 9;

export const FAILURES_EXPIRE_RULE: RuleDefinition<FailuresExpireRule> = {
  family: 'trust',
  level: 'fail',
  scenario: 'rare-hiccups',
  needsSimulation: true,
  shown: 'if-violated',
  plan: planFailuresExpire,
  judge: judgeFailuresExpire,
};

/** The rule applies to a cluster with known timeouts, in a scenario whose freezes recur rarely enough. */
function planFailuresExpire({
  scenario,
  systems,
  candidate,
}: RuleSubject): RulePlan<FailuresExpireRule> | undefined {
  const cluster = asClusterSystem(candidate.pattern);
  const logsSuspicions = listTrustSettings(scenario, systems).some(({ label }) => label === candidate.label);
  if (!cluster?.allowance || !logsSuspicions) return undefined;
  const { duration } = cluster.allowance;
  const calm = CALM_ALLOWANCES * duration;
  const faults = scenario.phases.flatMap((phase) => phase.faults);
  if (!faults.some(({ fault, every }) => fault === 'pause' && typeof every === 'number' && every > calm))
    return undefined;
  // This is half the slowest failover, and so at least the sum of the durations among the cluster's settings.
  const phaseSpread = (duration - 5 * cluster.heartbeat.interval) / 4;
  const demand = `after ${formatDurationSpaced(calm)} without a fault, a frozen peer is not suspected far sooner than at first`;
  return { demand, settings: { calm, phaseSpread } };
}

function judgeFailuresExpire(rule: FailuresExpireRule, { trial, pairs }: RuleInput): RuleOutcome {
  return combineOccasions(
    pairs.map((pair) => judgePair(rule, trial, pair)),
    'not-recorded',
  );
}

function judgePair(
  { calm, phaseSpread }: FailuresExpireRule,
  trial: RecordedTrial,
  pair: JudgedPair,
): RuleOutcome {
  const { from: peer, to: node } = pair.observation.link;
  const faults = trial.plan.faultEvents;
  const [first, ...later] = faults
    .filter(({ effect }) => getStalledNode(effect) === peer)
    .sort((a, b) => a.from - b.from);
  const fresh = first && measureTimeToSuspicion(pair, first);
  const isolated = later.filter(
    (freeze) =>
      freeze.until <= trial.end.end &&
      !faults.some(
        (other) => other !== freeze && other.from < freeze.until && other.until > freeze.from - calm,
      ),
  );
  if (fresh === undefined || isolated.length === 0) return notJudged('not-recorded');
  for (const freeze of isolated) {
    const time = measureTimeToSuspicion(pair, freeze);
    if (time === undefined || fresh - time <= Math.max(phaseSpread, fresh / 2)) continue;
    return {
      kind: 'violated',
      violation: `${node} suspected ${peer} ${formatDurationSpaced(time)} into the freeze at ${formatChaosTime(trial, freeze.from)}, but needed ${formatDurationSpaced(fresh)} in the first`,
    };
  }
  return RULE_HELD;
}

/** A suspicion after the freeze does not count, because the peer may close its connections when it wakes. */
function measureTimeToSuspicion({ opinion }: JudgedPair, { from, until }: FaultEvent): Ms | undefined {
  const [suspicion] = opinion.spans('suspect', from, until);
  return suspicion && suspicion.from > from ? suspicion.from - from : undefined;
}
