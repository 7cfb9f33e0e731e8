/** Works out what a subject could have done in a trial, if the host had not delayed it. */

import { targetsLinks } from '../../../base/effects.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { lowerBound, upperBound } from '../../../base/stats/arrays.ts';
import { isDetector } from '../../../base/subject.ts';
import {
  hasOverlappingSpan,
  intersectSpans,
  mergeSpans,
  OpinionTimeline,
  type TimeSpan,
  totalSpanDuration,
} from '../../../trace/timeline.ts';
import type { HostDelay, RecordedTrial } from '../../../trace/trace.ts';
import { getRuleDefinition } from '../rules/index.ts';
import { RULE_HELD, type RuleOutcome } from '../rules/outcome.ts';
import { findExcusedSpans } from '../trial/observation.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import { listHostDelays, measureDelay, selectDelays } from './delays.ts';
import { findLagLimit, findSubjectTimes } from './lag-limit.ts';

/** A fault that lost more than this part of its length may not have tested the subject. A judgement call. */
const MAX_LOST_FAULT_FRACTION = 0.5;

export class DelayCorrection {
  readonly delays: readonly HostDelay[];
  /** The delays that the corrections so far have relied on. */
  readonly blamed = new Set<HostDelay>();
  readonly #trial: RecordedTrial;
  /** The delays that can make a correct program or protocol give up a peer. */
  readonly #harmful: readonly HostDelay[];
  readonly #lateFaults: readonly HostDelay[];
  /** The times at which faults began or ended, in order. */
  readonly #faultChanges: Float64Array;
  readonly #reactionTime: Ms;

  constructor(trial: RecordedTrial) {
    const { timeout, reactionTime } = findSubjectTimes(trial);
    const limit = findLagLimit(trial.plan.faultEvents, timeout);
    this.#trial = trial;
    this.#reactionTime = reactionTime;
    this.delays = listHostDelays(trial);
    this.#faultChanges = Float64Array.from(
      trial.faultRecords.flatMap(({ began, ended }) => [began[1], ended[1]]),
    ).sort();
    this.#lateFaults = this.delays.filter(({ part }) => part === 'fault');
    this.#harmful = this.delays.filter((delay) => measureDelay(delay) > limit);
  }

  /** Returns the delay of a link fault that began so late that a broken subject may have survived it. */
  findShortenedFault(): HostDelay | undefined {
    const { plan, faultRecords } = this.#trial;
    const plannedStarts = faultRecords.flatMap(({ faultEvent, began, ended }) => {
      const { effect, from, until } = plan.faultEvents[faultEvent]!;
      const planned = Math.min(until, plan.end) - from;
      const lost = planned - (ended[1] - began[1]);
      const matters = targetsLinks(effect) && planned >= plan.scenario.heartbeat.interval;
      return matters && lost > MAX_LOST_FAULT_FRACTION * planned ? [from] : [];
    });
    return this.#harmful.find(({ part, from }) => part === 'fault' && plannedStarts.includes(from));
  }

  /** Returns the trial with an exact time for each crash that a delay made uncertain. */
  correctCrashTimes(): RecordedTrial {
    const nodes = this.#trial.nodes.map((node) => ({
      ...node,
      lives: node.lives.map((life) => {
        const isDelayed =
          life.crashed && this.#blame(selectDelays(this.#lateFaults, life.until - life.bracket, life.until));
        return isDelayed ? { ...life, bracket: 0 } : life;
      }),
    }));
    return { ...this.#trial, nodes };
  }

  /**
   * Removes the false positives that a host delay explains, and moves delayed reactions to faults earlier.
   */
  correctOpinion(pair: ObserverPeerPair, opinion: OpinionTimeline): OpinionTimeline {
    const { plan, end } = this.#trial;
    const { truth } = pair;
    const delays = this.#selectOnLink(pair);
    const { truth: policy, heartbeat } = plan.scenario;
    const excused = findExcusedSpans({ truth, policy, interval: heartbeat.interval });
    const outages = mergeSpans([...truth.blocked, ...truth.senderStalls]);
    const corrected = new OpinionTimeline('suspect', [0]);
    for (const suspicion of opinion.spans('suspect', 0, Number.POSITIVE_INFINITY)) {
      const { from, until } = suspicion;
      const isAlive = hasOverlappingSpan(truth.lives, from, from);
      const isWrong = from > truth.observed.from && isAlive && !hasOverlappingSpan(excused, from, from);
      if (isWrong && this.#explainsSuspicion(pair, suspicion, delays)) continue;
      const isReaction = !isAlive || hasOverlappingSpan(outages, from, from);
      for (const at of until <= end.end ? [from, until] : [from]) {
        const moved = isReaction ? this.#moveUp(at, delays) : at;
        corrected.flip(moved > (corrected.flips.at(-1) ?? 0) ? moved : at);
      }
    }
    return corrected;
  }

  /**
   * Treats a violation as held if a host delay can explain it. Rules also read sockets and logs, which cannot
   * be corrected, so a harmful delay shortly before is enough. Errors and violated safety rules are never
   * excused.
   */
  correctOutcome({ rule, until }: Expectation, outcome: RuleOutcome): RuleOutcome {
    if (outcome.kind === 'not-judged' && outcome.reason === 'doubtful-overlap')
      return this.#blame(this.#harmful) ? RULE_HELD : outcome;
    if (outcome.kind !== 'violated' || !outcome.symptom) return outcome;
    const { kind, at } = outcome.symptom;
    if (kind === 'error' || (rule && getRuleDefinition(rule.name).isSafetyRule)) return outcome;
    const isBeforeLateFault = !rule && this.#blame(selectDelays(this.#lateFaults, at, at));
    if (isBeforeLateFault) return RULE_HELD;
    if (!this.#trial.plan.pattern?.counts) return outcome;
    // Unlike a rule, an expectation was already judged on suspicions that are corrected for host delays.
    // Excuse its violation only if a delay came within one reaction time of the expectation's end.
    const from = (rule ? at : until) - this.#reactionTime;
    return from <= at && this.#blame(selectDelays(this.#harmful, from, at)) ? RULE_HELD : outcome;
  }

  /** Returns the delays that can affect a link. In a protocol or a system, those of any node can. */
  #selectOnLink({ observation: { link } }: ObserverPeerPair): readonly HostDelay[] {
    if (!isDetector(this.#trial.plan.pattern)) return this.delays;
    return this.delays.filter((delay) => delay.part !== 'node' || [link.from, link.to].includes(delay.node));
  }

  #explainsSuspicion(
    { fresh, truth }: ObserverPeerPair,
    { from, until }: TimeSpan,
    delays: readonly HostDelay[],
  ): boolean {
    const { plan, end } = this.#trial;
    // Only the arrivals of heartbeats show how late a sign of life was.
    if (plan.pattern?.counts && !(plan.pattern.kind === 'observer' && plan.pattern.traits.takesHeartbeats)) {
      const timeLeft = truth.lives.findLast((life) => life.from <= from)!.until - from;
      const neverRecovers =
        until > end.end && timeLeft > (truth.allowance?.afterRecovery ?? this.#reactionTime);
      return !neverRecovers && this.#blame(selectDelays(this.#harmful, from - this.#reactionTime, from));
    }
    // A detector's deadline is known, so the delays must add up to the time by which the heartbeat missed it.
    const next = lowerBound(fresh.at, from);
    // The late heartbeat was due one interval after the previous one. A protocol may send at any time.
    const dueAt =
      (fresh.sentAt[next - 1] ?? 0) + (isDetector(plan.pattern) ? plan.scenario.heartbeat.interval : 0);
    const gap = { from: dueAt, until: fresh.at[next] ?? end.end };
    const inGap = selectDelays(delays, gap.from, gap.until);
    const lostTime = totalSpanDuration(intersectSpans(mergeSpans(inGap), [gap]));
    return lostTime >= gap.until - from && this.#blame(inGap);
  }

  /**
   * Moves a reaction earlier by the longest delay, but not to before the latest start or end of a fault.
   * Delays count from one heartbeat interval before that start or end.
   */
  #moveUp(at: Ms, delays: readonly HostDelay[]): Ms {
    const { plan } = this.#trial;
    const changedAt = this.#faultChanges[upperBound(this.#faultChanges, at) - 1] ?? 0;
    const [longest] = selectDelays(delays, changedAt - plan.scenario.heartbeat.interval, at);
    if (!longest) return at;
    this.blamed.add(longest);
    return Math.max(changedAt, at - (Math.min(longest.until, at) - longest.from));
  }

  /** Adds the delays to `blamed`, and returns whether there are any. */
  #blame(delays: readonly HostDelay[]): boolean {
    for (const delay of delays) this.blamed.add(delay);
    return delays.length > 0;
  }
}
