/** The rules of a chaos search. Each covers the whole trial, and finds its own nodes and times. */

import type { ChaosBounds, ChaosRule } from '../../../base/model/rules.ts';
import { getSubjectTraits, getWatchers, isInVirtualTime, isRealSystem } from '../../../base/subject.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import { listScoredEnds } from '../../../base/watching.ts';
import { findDutyAfterCalls, wasClosedByCall } from '../programs/calls.ts';
import type { RuleDefinition, RuleInput, RuleSubject } from '../rules/definition.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../rules/outcome.ts';
import { judgeChaosDetection } from './chaos-detection.ts';
import { judgeRepeatedPageEvent } from './chaos-page-events.ts';
import type { JudgedPair } from './chaos-pairs.ts';
import { judgeChaosRecovery, judgeChaosStability } from './chaos-recovery.ts';

interface ChaosRuleOptions extends Pick<RuleDefinition, 'opinion'> {
  readonly demand: (bounds: ChaosBounds, subject: RuleSubject) => string;
  readonly appliesTo: (subject: RuleSubject) => boolean;
  /** Judges a trial that ran to its end. `pairs` has only the observers that owe an opinion. */
  readonly judge: (input: RuleInput, bounds: ChaosBounds) => RuleOutcome;
}

export const DETECTION_RULE: RuleDefinition<ChaosRule> = defineChaosRule({
  opinion: 'suspect',
  demand: ({ detection }) => `a dead peer is suspected within ${formatDurationExact(detection)}`,
  // An aimed fault ends one connection, and leaves the peer alive.
  appliesTo: ({ scenario, candidate }) =>
    !scenario.chaos?.aim && getWatchers(candidate.pattern)?.length !== 0,
  judge: ({ trial, pairs }, { detection }) => judgeChaosDetection(trial, pairs, detection),
});

export const RECOVERY_RULE: RuleDefinition<ChaosRule> = defineChaosRule({
  demand: ({ recovery }) =>
    `a live peer is trusted from ${formatDurationExact(recovery)} after the last fault`,
  // A system that has no allowance may never log that it trusts a node again.
  appliesTo: ({ candidate: { pattern } }) => !isRealSystem(pattern) || pattern.allowance !== undefined,
  judge: ({ trial, pairs }, { recovery }) => {
    const duty = findDutyAfterCalls(trial);
    // No further trial would decide this, so the check is left out instead of being inconclusive.
    if (duty === 'not-asked') return notJudged('not-recorded');
    if (duty !== 'connection') return notJudged('excused-by-call');
    return judgeChaosRecovery(trial, pairs, recovery);
  },
});

export const STABILITY_RULE: RuleDefinition<ChaosRule> = defineChaosRule({
  demand: (_, { scenario }) =>
    scenario.chaos?.aim === 'event'
      ? 'a page event during a heartbeat ends no healthy connection'
      : 'a connection that opens after the last fault stays open',
  appliesTo: ({ candidate, scenario }) =>
    getSubjectTraits(candidate.pattern).reportsConnections &&
    (scenario.chaos?.aim !== 'event' || isInVirtualTime(candidate.pattern)),
  judge: ({ trial, pairs, end }) => {
    const afterEvent = judgeRepeatedPageEvent(trial, pairs);
    // After any other event, a page may replace its connection.
    if (afterEvent || trial.plan.scenario.chaos?.aim === 'event')
      return afterEvent ?? notJudged('not-recorded');
    if (wasClosedByCall(trial)) return notJudged('excused-by-call');
    const outcome = judgeChaosStability(trial, pairs, end !== undefined);
    // A client may hide the loss of one connection, and so pass an aimed fault without a new `up()`.
    return outcome.kind === 'not-judged' && trial.plan.scenario.chaos?.aim ? RULE_HELD : outcome;
  },
});

function defineChaosRule({
  opinion = 'trust',
  demand,
  appliesTo,
  judge,
}: ChaosRuleOptions): RuleDefinition<ChaosRule> {
  return {
    family: 'chaos',
    level: 'fail',
    opinion,
    scenario: 'chaos',
    shown: 'always',
    plan: (subject) => {
      const bounds = subject.chaosBounds?.get(subject.candidate.label);
      if (!bounds || subject.scenario.chaos?.aim === 'close' || !appliesTo(subject)) return undefined;
      return { demand: demand(bounds, subject), settings: { bounds } };
    },
    judge: ({ bounds }, input) => {
      if (input.trial.end.end < input.until) return notJudged('ended-early');
      return judge({ ...input, pairs: selectWatchingPairs(input) }, bounds);
    },
  };
}

function selectWatchingPairs({ trial, pairs, end }: RuleInput): readonly JudgedPair[] {
  const watchers = getWatchers(trial.plan.pattern);
  if (!watchers) return pairs;
  const ends = listScoredEnds(watchers).filter((role) => role === (end ?? role));
  return pairs.filter(({ observation: { link } }) =>
    ends.includes(link.to === 'server' ? 'server' : 'client'),
  );
}
