/** The chaos rule on detection: an observer never trusts a dead peer for longer than the bound at a time. */

import {
  excusesLateDetection,
  getMaxAddedDelay,
  getSendingNode,
  targetsLinks,
  targetsNode,
} from '../../../base/effects.ts';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { listLegs } from '../../../base/model/exchange.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { getSubjectTraits } from '../../../base/subject.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import { intersectSpans, mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { shouldObserverDetectCrash } from '../programs/watchers.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../rules/outcome.ts';
import { findBackoffSpans } from '../trial/truth.ts';
import { findMinoritySpans } from './chaos-majority.ts';
import { formatChaosTime, type JudgedPair } from './chaos-pairs.ts';

interface CutSpan extends TimeSpan {
  readonly cut: LinkImpairment['cut'];
}

/** The length of the span that stands for a moment. An empty span would divide nothing. */
const INSTANT_MS: Ms = 0.001;

export function judgeChaosDetection(
  trial: RecordedTrial,
  pairs: readonly JudgedPair[],
  bound: Ms,
): RuleOutcome {
  let isExercised = false;
  for (const pair of pairs) {
    const { link } = pair.observation;
    const observed = [{ from: trial.plan.scenario.warmup, until: trial.end.end }];
    const dead = intersectSpans(intersectSpans(findDeadSpans(trial, pair), [pair.truth.observed]), observed);
    if (dead.length === 0) continue;
    for (const span of subtractSpans(dead, findExcusedSpans(trial, pair))) {
      const from = span.from + sumDelaysAt(trial, link, span.from);
      if (span.until - from <= bound) continue;
      isExercised = true;
      const trusted = pair.opinion.spans('trust', from, span.until);
      const tooLong = trusted.find((trust) => trust.until - trust.from > bound);
      if (!tooLong) continue;
      return {
        kind: 'violated',
        violation: describeLateDetection(trial, pair, tooLong, span),
        symptom: {
          kind: 'missed-detection',
          node: link.to,
          peer: link.from,
          since: tooLong.from,
          at: tooLong.from + bound,
        },
      };
    }
  }
  return isExercised ? RULE_HELD : notJudged('no-dead-peer');
}

/**
 * Returns the spans in which a peer is down. An observer that depends on one link cannot tell a crash from a
 * frozen peer or a partition, so these count too. In a cluster, other nodes may vouch for the peer.
 */
function findDeadSpans(trial: RecordedTrial, { observation, truth }: JudgedPair): TimeSpan[] {
  const isDirect = getSubjectTraits(trial.plan.pattern).observesDirectly;
  const crashes = truth.lives.flatMap((life, i) =>
    life.crashed && (isDirect || shouldObserverDetectCrash(trial, observation.link, life))
      ? [{ from: life.until, until: truth.lives[i + 1]?.from ?? trial.end.end }]
      : [],
  );
  if (!isDirect) return crashes;
  const cuts = listLegs(trial.plan.scenario.heartbeat, observation.link).flatMap((leg) =>
    findCutSpans(trial, leg),
  );
  return mergeSpans([...crashes, ...truth.senderStalls, ...cuts]);
}

/** Returns the partitions of one direction of a link. */
function findCutSpans(trial: RecordedTrial, link: Link): CutSpan[] {
  return getTrialLookups(trial)
    .impairment(link)
    .flatMap(({ faultEvent, began, ended }) => {
      const { effect } = trial.plan.faultEvents[faultEvent]!;
      const cut = targetsLinks(effect) ? effect.impairment.cut : undefined;
      return cut ? [{ from: began[1], until: ended[0], cut }] : [];
    });
}

/**
 * Returns the moments at which a link delivers the messages that it held back, although the peer may be dead
 * by then: when the partition ends, and when one that drops messages takes its place.
 */
function findReleases(trial: RecordedTrial, link: Link): TimeSpan[] {
  const cuts = findCutSpans(trial, link);
  const dropStarts = cuts.filter(({ cut }) => cut === 'drop').map(({ from }) => from);
  return cuts
    .filter(({ cut }) => cut === 'hold')
    .flatMap(({ from, until }) => [...dropStarts.filter((at) => from < at && at < until), until])
    .map((at) => ({ from: at, until: at + INSTANT_MS }));
}

/** Returns the spans in which the observer owes no suspicion. The bound starts anew after each of them. */
function findExcusedSpans(trial: RecordedTrial, { observation }: JudgedPair): TimeSpan[] {
  const { link, life, from, until, opinions } = observation;
  const { pattern } = trial.plan;
  const excused = mergeSpans([
    ...findImpairedSpans(trial, link),
    ...listLegs(trial.plan.scenario.heartbeat, link).flatMap((leg) => findReleases(trial, leg)),
    ...findBackoffSpans(trial, link),
    ...findBacklogSpans(trial, link),
  ]);
  if (!pattern?.counts || getSubjectTraits(pattern).observesDirectly) return excused;
  // A restarted node may never have met the peer. Its trust is only assumed until it states an opinion.
  const unacquainted = life > 0 ? [{ from, until: opinions[0]![1]?.at ?? until }] : [];
  return mergeSpans([...excused, ...unacquainted, ...findMinoritySpans(trial, link)]);
}

/**
 * Returns the spans in which data still arrives after the peer's application has begun to send. A backlog can
 * outlive its sender, and each part of it is a sign of life.
 */
function findBacklogSpans(
  { plan, product, end }: RecordedTrial,
  { from: peer, to: observer }: Link,
): TimeSpan[] {
  const starts = plan.faultEvents
    .filter(({ effect }) => getSendingNode(effect) === peer)
    .map(({ from }) => from);
  if (starts.length === 0) return [];
  const quiet = (product?.events ?? []).flatMap((event) =>
    event.kind === 'quiet' && event.node === observer && event.peer === peer
      ? { from: event.at + INSTANT_MS, until: event.until ?? end.end }
      : [],
  );
  if (quiet.length === 0) return [];
  return subtractSpans([{ from: Math.min(...starts), until: end.end }], mergeSpans(quiet));
}

function findImpairedSpans({ plan, faultRecords }: RecordedTrial, { to: observer }: Link): TimeSpan[] {
  return mergeSpans(
    faultRecords.flatMap(({ faultEvent, began, ended }) => {
      const { effect } = plan.faultEvents[faultEvent]!;
      const isImpaired = targetsNode(effect) && effect.node === observer && excusesLateDetection(effect);
      return isImpaired ? [{ from: began[0], until: ended[1] }] : [];
    }),
  );
}

/** Returns how long the last messages of a peer that dies at `time` are still under way. */
function sumDelaysAt(trial: RecordedTrial, link: Link, time: Ms): Ms {
  const faults = listLegs(trial.plan.scenario.heartbeat, link).flatMap(getTrialLookups(trial).impairment);
  return sumBy(faults, ({ faultEvent, began, ended }) => {
    const { effect } = trial.plan.faultEvents[faultEvent]!;
    if (!targetsLinks(effect) || effect.impairment.cut) return 0;
    const delay = getMaxAddedDelay(effect.impairment);
    return began[0] <= time && time <= ended[1] + delay ? delay : 0;
  });
}

function describeLateDetection(
  trial: RecordedTrial,
  { observation: { link }, truth }: JudgedPair,
  trusted: TimeSpan,
  dead: TimeSpan,
): string {
  const isUp = truth.lives.some(({ from, until }) => from <= trusted.from && trusted.from < until);
  const state = `${link.from} was ${isUp ? 'silent' : 'down'} at ${formatChaosTime(trial, trusted.from)}`;
  const length = formatDurationSpaced(trusted.until - trusted.from);
  return trusted.until < dead.until
    ? `${state}, and ${link.to} took ${length} to suspect it`
    : `${state}, and ${link.to} still trusted it ${length} later`;
}
