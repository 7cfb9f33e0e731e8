/**
 * Replays the crashes that follow an overtaken heartbeat (see `replay/in-flight.ts`). A detector cannot be
 * copied, so each needs a replay of its own, and a long trace gets a stratified sample of them.
 */

import type { Detector, FamilyState } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { forwardAnnouncements, UNREAD } from '../../base/upcoming-heartbeats.ts';
import type { DeadlineShift, InFlightCrashes, InFlightHeartbeat } from '../../candidates/replay/in-flight.ts';
import type { IncarnationHeartbeats } from '../../candidates/replay/replay.ts';
import type { ReplayableSenderLife } from '../scoring/margins/heartbeats.ts';
import { HeartbeatSlidingWindow } from '../scoring/margins/heartbeats.ts';
import { groupOvertakenByBase } from '../scoring/margins/overtaken.ts';

/** Keeps the p99 within 1% of that of a replay of every crash, as overtaken.test.ts checks. */
const MAX_REPLAYED_CRASHES = 500;

interface OvertakenInLife {
  readonly life: ReplayableSenderLife;
  readonly base: number;
  readonly heartbeat: InFlightHeartbeat;
}

/** A new detector, and how to read its latest deadline. */
interface DeadlineProbe extends Pick<Detector, 'overtaken' | 'announceHeartbeats'> {
  heartbeat(at: Ms, seq: number, sentAt: Ms): unknown;
  read(): DeadlineShift;
}

/**
 * Returns the overtaken heartbeats of each incarnation that has any, with their effect on one detector.
 * @param memory the number of earlier heartbeats from which the detector learns before each crash
 */
export function replayInFlightCrashes(
  lives: readonly ReplayableSenderLife[],
  memory: number,
  createProbe: (life: ReplayableSenderLife) => DeadlineProbe,
): Map<ReplayableSenderLife, InFlightCrashes> {
  const { byLife, samples } = sampleOvertaken(lives);
  const shifts = new Array<DeadlineShift>(samples.length);
  for (const [life, ofLife] of Map.groupBy(samples, (sample) => sample.life)) {
    const window = new HeartbeatSlidingWindow(life);
    for (const { base, heartbeat } of ofLife.sort((a, b) => a.base - b.base)) {
      const sent = byLife
        .get(life)!
        .get(base)!
        .filter(({ seq }) => seq <= heartbeat.seq);
      shifts[heartbeat.sample] = measureShift(
        createProbe(life),
        window.moveTo(Math.max(0, base - memory), base),
        sent,
      );
    }
  }
  return new Map([...byLife].map(([life, byBase]) => [life, { byBase, isBase: markBases(byBase), shifts }]));
}

const markBases = memoizeWeak((byBase: InFlightCrashes['byBase']): Uint8Array => {
  const isBase = new Uint8Array(findMax([0, ...byBase.keys()]) + 1);
  for (const base of byBase.keys()) isBase[base] = 1;
  return isBase;
});

/** Feeds a detector the heartbeats up to a base, and then those that were in flight at the crash. */
function measureShift(
  probe: DeadlineProbe,
  { at, seq, sentAt }: IncarnationHeartbeats,
  inFlight: readonly InFlightHeartbeat[],
): DeadlineShift {
  const horizonOf = (row: number): Ms => (row === at.length - 1 ? Number.POSITIVE_INFINITY : UNREAD);
  probe.announceHeartbeats?.({ at, seq, sentAt, from: 0, to: at.length, horizonOf });
  for (let row = 0; row < at.length; row++) probe.heartbeat(at[row]!, seq[row]!, sentAt[row]!);
  const before = probe.read();
  let newest = -1;
  for (const late of inFlight.toSorted((a, b) => a.arrivedAfter - b.arrivedAfter)) {
    const arrival = at.at(-1)! + late.arrivedAfter;
    const sent = sentAt.at(-1)! + late.stampedAfter;
    if (late.seq > newest) probe.heartbeat(arrival, late.seq, sent);
    else probe.overtaken?.(arrival, late.seq, sent);
    if (late === inFlight.at(-1)) break;
    newest = Math.max(newest, late.seq);
  }
  const after = probe.read();
  if (!Number.isFinite(before.centre + before.spread)) return { centre: 0, spread: 0 };
  return {
    centre: after.centre - before.centre - inFlight.at(-1)!.sentAfter,
    spread: after.spread - before.spread,
  };
}

/** Groups the overtaken heartbeats by their delay. The groups are smallest for the longest, which decide the p99. */
const sampleOvertaken = memoizeWeak((lives: readonly ReplayableSenderLife[]) => {
  const byLife = new Map(
    lives.filter(({ overtaken }) => overtaken).map((life) => [life, groupOvertakenByBase(life)]),
  );
  const getDelay = ({ heartbeat }: OvertakenInLife): Ms => heartbeat.arrivedAfter - heartbeat.sentAfter;
  const slowestFirst = [...byLife]
    .flatMap(([life, byBase]) =>
      [...byBase].flatMap(([base, group]) => group.map((heartbeat) => ({ life, base, heartbeat }))),
    )
    .sort((a, b) => getDelay(b) - getDelay(a));
  const samples: OvertakenInLife[] = [];
  for (let from = 0; from < slowestFirst.length;) {
    const share = ((samples.length + 1) / MAX_REPLAYED_CRASHES) ** 2;
    const group = slowestFirst.slice(from, Math.max(from + 1, Math.floor(share * slowestFirst.length)));
    for (const { heartbeat } of group) heartbeat.sample = samples.length;
    samples.push(group[group.length >> 1]!);
    from += group.length;
  }
  return { byLife, samples };
});

/**
 * Wraps the state of a detector's `family`, so that its latest deadline can be read as a centre and a spread.
 */
export function createFamilyProbe(state: FamilyState): DeadlineProbe {
  return {
    heartbeat: (at, seq, sentAt) => state.heartbeat(at, seq, sentAt),
    overtaken: (at, seq, sentAt) => state.overtaken?.(at, seq, sentAt),
    read: () => ({ centre: state.centre, spread: state.spread }),
  };
}

/** Wraps a detector, so that its latest deadline can be read as a centre with a spread of 0. */
export function createDetectorProbe(detector: Detector): DeadlineProbe {
  let deadline: Ms = 0;
  return {
    heartbeat: (at, seq, sentAt) => {
      deadline = detector.heartbeat(at, seq, sentAt);
    },
    ...forwardAnnouncements(detector),
    overtaken: (at, seq, sentAt) => detector.overtaken?.(at, seq, sentAt),
    read: () => ({ centre: deadline, spread: 0 }),
  };
}
