/** Rehearses an observer before a run is planned, to learn what it needs and how long it waits. */
import { isDeepStrictEqual } from 'node:util';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { ObserverTraits } from '../../base/observer.ts';
import { findMax, findMin } from '../../base/stats/arrays.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../base/stats/random.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { refuseSharedState } from '../monitors/refusal.ts';
import { EARLY_PROBE_HEARTBEATS } from '../traits/timeout.ts';
import type { ObserverSubject } from './host.ts';
import { measureRecovery, measureTimeout, type Recovery, survivesPause } from './outages.ts';
import { listRehearsedPeers, Rehearsal } from './rehearsal.ts';

/** A sweep or a round meets each crash at another point. */
const LIVES = 4;
/** The heartbeats of all peers before the crash of the last life, in which an adaptive timeout settles. */
const SETTLING_HEARTBEATS = 3000;
/** The second outage lasts this many timeouts, as those of the suite `ci` do. */
const LONG_OUTAGE_TIMEOUTS = 6;
/** A prober's backoff has this many intervals to grow. A judgement call. */
const BACKOFF_INTERVALS = 100;
const PAUSE_BISECTIONS = 12;
/** The rounds of pings between which a prober's period is measured. The first ones may be quicker. */
const TIMED_ROUNDS = { from: 5, until: 25 };
/** A period within this factor of the interval counts as equal to it. A judgement call. */
const MAX_PERIOD_RATIO = 1.4;

export interface RehearsedObserver {
  readonly traits: ObserverTraits;
  readonly hasPinged: boolean;
  /** The longest time for which a recovered peer was not probed. */
  readonly probeGap: Ms;
  /** The first error of any life. */
  readonly failure: Rehearsal['failure'];
}

interface Life {
  readonly rehearsal: Rehearsal;
  readonly period: Ms;
  readonly timeout?: Ms;
  readonly timeoutAfterOutage?: Ms | undefined;
  /** At the start, and after a short outage. */
  readonly recoveries: readonly (Recovery | undefined)[];
  readonly afterLongOutage?: Recovery | undefined;
}

/**
 * Must be called within `hostTurns`.
 * @param ceiling the longest time that still counts as a detection
 */
export function rehearseObserver(
  subject: ObserverSubject,
  peerCount: number,
  ceiling: Ms,
): RehearsedObserver {
  const peers = listRehearsedPeers(peerCount);
  const lives = Array.from({ length: LIVES }, (_, index) => rehearseLife(subject, peers, index, ceiling));
  const { rehearsal: first } = lives[0]!;
  const { takesHeartbeats } = first.observer;
  const timeouts = lives.flatMap(({ timeout }) => timeout ?? []);
  const afterOutage = lives.flatMap(({ timeoutAfterOutage }) => timeoutAfterOutage ?? []);
  const waits = lives.flatMap(({ recoveries }) => recoveries.map((recovery) => recovery?.untilTrusted ?? 0));
  const failure = lives.find(({ rehearsal }) => rehearsal.failure)?.rehearsal.failure;
  const isRepeatable = (): boolean =>
    isDeepStrictEqual(rehearseLife(subject, peers, 0, ceiling).rehearsal.changes, first.changes);
  const timeout =
    timeouts.length === 0
      ? null
      : {
          shortest: Math.round(findMin(timeouts)),
          longest: Math.round(findMax(timeouts)),
          afterOutage: afterOutage.length === 0 ? null : Math.round(findMax(afterOutage)),
        };
  return {
    traits: {
      takesHeartbeats,
      timeout,
      probation: Math.ceil(roundToMicroseconds(findMax(waits) / subject.interval)),
      period: lives[0]!.period,
      ...(!takesHeartbeats && findOwnPingPeriod(subject, peers, ceiling)),
      ...(timeout && !takesHeartbeats && { toleratedPause: bisectPause(subject, peers, timeout.longest) }),
    },
    hasPinged: lives.some(({ rehearsal }) => rehearsal.pingCount > 0),
    probeGap: findMax(lives.map(({ afterLongOutage }) => afterLongOutage?.untilHeard ?? 0)),
    // A real restart would also reset the variables of a module.
    failure: failure ?? (isRepeatable() ? undefined : { error: refuseSharedState() }),
  };
}

/** After a calm start, one peer has a short outage and a long one, and then crashes. */
function rehearseLife(subject: ObserverSubject, peers: readonly NodeId[], index: number, ceiling: Ms): Life {
  const { interval } = subject;
  const victim = peers[Math.round((index * (peers.length - 1)) / (LIVES - 1))]!;
  const rehearsal = new Rehearsal(subject, { peers, seed: index });
  const period = findMax([0, ...rehearsal.observer.timers.collectPending().map(({ delay }) => delay)]);
  const calm = (EARLY_PROBE_HEARTBEATS + index + ((index * GOLDEN_RATIO_CONJUGATE) % 1)) * interval;
  const recoveries = [measureRecovery(rehearsal, victim, ceiling)];
  rehearsal.run(calm + (index === LIVES - 1 ? (SETTLING_HEARTBEATS / peers.length) * interval : 0));
  const timeout = measureTimeout(rehearsal, victim, ceiling);
  if (timeout === undefined) return { rehearsal, period, recoveries };
  rehearsal.run(timeout);
  recoveries.push(measureRecovery(rehearsal, victim, ceiling));
  rehearsal.run(calm);
  rehearsal.silence(victim);
  const backoff = rehearsal.observer.takesHeartbeats ? 0 : BACKOFF_INTERVALS * interval;
  rehearsal.run(Math.max(LONG_OUTAGE_TIMEOUTS * timeout, backoff));
  const afterLongOutage = measureRecovery(rehearsal, victim, ceiling);
  rehearsal.run(calm);
  const timeoutAfterOutage = afterLongOutage && measureTimeout(rehearsal, victim, ceiling);
  return { rehearsal, period, timeout, timeoutAfterOutage, recoveries, afterLongOutage };
}

/** A prober may have decided long before it reports, so the times of its suspicions overstate what it tolerates. */
function bisectPause(subject: ObserverSubject, peers: readonly NodeId[], timeout: Ms): Ms {
  let tolerated = 0;
  let suspected = timeout;
  for (let step = 0; step < PAUSE_BISECTIONS; step++) {
    const length = (tolerated + suspected) / 2;
    const rehearsal = new Rehearsal(subject, { peers, seed: 0 });
    rehearsal.run(EARLY_PROBE_HEARTBEATS * subject.interval + timeout);
    if (survivesPause(rehearsal, peers[0]!, length, 2 * timeout)) tolerated = length;
    else suspected = length;
  }
  return Math.round(tolerated);
}

function findOwnPingPeriod(
  subject: ObserverSubject,
  peers: readonly NodeId[],
  ceiling: Ms,
): Pick<ObserverTraits, 'ownPingPeriod'> {
  const rehearsal = new Rehearsal(subject, { peers, seed: 0 });
  const runUntilRound = (round: number): Ms | undefined =>
    rehearsal.run(round * ceiling, () => rehearsal.pingCount >= round * peers.length)
      ? rehearsal.now
      : undefined;
  const from = runUntilRound(TIMED_ROUNDS.from);
  const until = from === undefined ? undefined : runUntilRound(TIMED_ROUNDS.until);
  if (until === undefined) return {};
  const period = Math.round((until - from!) / (TIMED_ROUNDS.until - TIMED_ROUNDS.from));
  const ratio = period / subject.interval;
  return period > 0 && Math.max(ratio, 1 / ratio) > MAX_PERIOD_RATIO ? { ownPingPeriod: period } : {};
}
