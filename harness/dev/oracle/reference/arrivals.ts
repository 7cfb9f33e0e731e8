/** Carries the heartbeats of one link through its faults, for the reference simulator. */
import type { Direction, LinkMoment } from './faults.ts';
import type { LinkQuestion, UniformRandom } from './question.ts';

/** Measured on Linux: docs/evidence.md, "Loss on a stream". */
const RETRANSMISSION_WAIT_MS = 208;
/** `TCP_RTO_MAX` of Linux. */
const MAX_RETRANSMISSION_WAIT_MS = 120_000;
/** The mean delay of a link without faults. */
const BASE_DELAY_MS = 0.4;
/** That delay, plus the mean lateness of a sender's timer. */
const MEAN_OVERHEAD_MS = 1.25;

type LookAt = (time: number, direction?: Direction) => LinkMoment;

/** A heartbeat that a detector sees. */
export interface ReferenceArrival {
  readonly seq: number;
  /** When the observer reads it. */
  readonly at: number;
  /** When the next heartbeat would arrive if it were neither lost, held, reordered nor paused. */
  readonly nextAt: number;
}

/** What an observer knows of a peer that crashes. */
export interface ReferenceExchange {
  /** In order of arrival. */
  readonly arrivals: readonly ReferenceArrival[];
  /** When the observer sent each ping. Empty for one-way heartbeats. */
  readonly pings: readonly number[];
}

/** The observer goes on pinging for this many intervals after the crash. */
const PINGS_AFTER_CRASH = 400;

export function simulateExchange(
  question: LinkQuestion,
  lookAt: LookAt,
  crash: number,
  random: UniformRandom,
): ReferenceExchange {
  const { interval, roundTrip } = question;
  const sendOut = createSender(question, (time) => lookAt(time, 'out'), random);
  const sendBack = createSender(question, lookAt, random);
  const getDueTime = createSchedule(question, random);
  const waitUntilRunning = (
    time: number,
    pausedUntil: 'senderPausedUntil' | 'observerPausedUntil',
  ): number => {
    let now = time;
    for (let until = lookAt(now)[pausedUntil]; until > now; until = lookAt(now)[pausedUntil]) now = until;
    return now;
  };
  const arrivals: ReferenceArrival[] = [];
  const pings: number[] = [];
  for (let seq = 0; ; seq++) {
    const firesAt = getDueTime(seq) + 0.2 + 1.3 * random();
    // After a pause, a timer sends the latest heartbeat or ping that is due, and keeps its schedule.
    let sentAt: number | undefined = waitUntilRunning(
      firesAt,
      roundTrip ? 'observerPausedUntil' : 'senderPausedUntil',
    );
    while (getDueTime(seq + 1) <= sentAt) seq++;
    if (roundTrip) pings.push(sentAt);
    if (sentAt >= crash) {
      if (roundTrip) for (let i = 1; i <= PINGS_AFTER_CRASH; i++) pings.push(sentAt + i * interval);
      break;
    }
    if (roundTrip) {
      // A paused peer answers every ping that has waited.
      const pingedAt = sendOut(sentAt);
      sentAt = pingedAt === undefined ? undefined : waitUntilRunning(pingedAt, 'senderPausedUntil');
    }
    const at = sentAt === undefined || sentAt >= crash ? undefined : sendBack(sentAt);
    if (at !== undefined)
      arrivals.push({ seq, at, nextAt: findPunctualArrival(question, lookAt, getDueTime(seq + 1)) });
  }
  const fresh: ReferenceArrival[] = [];
  for (const arrival of arrivals.sort((a, b) => a.at - b.at))
    if (arrival.seq > (fresh.at(-1)?.seq ?? -1)) fresh.push(arrival);
  return { arrivals: fresh, pings };
}

/** Returns a function that gives the time at which a heartbeat or ping is due. */
function createSchedule({ interval, jitter }: LinkQuestion, random: UniformRandom): (seq: number) => number {
  const times = [interval * random()];
  if (!jitter) return (seq) => times[0]! + seq * interval;
  return (seq) => {
    while (times.length <= seq) times.push(times.at(-1)! + interval * (1 - jitter + 2 * jitter * random()));
    return times[seq]!;
  };
}

function findPunctualArrival({ roundTrip }: LinkQuestion, lookAt: LookAt, due: number): number {
  let time = due;
  if (roundTrip) {
    const { delay, jitter } = lookAt(time, 'out');
    time += delay + jitter + BASE_DELAY_MS;
  }
  const { delay, jitter } = lookAt(time);
  return time + delay + jitter + MEAN_OVERHEAD_MS;
}

/** Returns a function that takes the send time of a message, and gives its arrival, or undefined if it is lost. */
function createSender(
  { transport, interval }: LinkQuestion,
  lookAt: LookAt,
  random: UniformRandom,
): (time: number) => number | undefined {
  return transport === 'stream'
    ? createStream(lookAt, interval, random)
    : (time) => sendPacket(lookAt, time, random);
}

/** Returns when a packet that is sent at `sentAt` arrives, or undefined if it is lost. */
function sendPacket(
  lookAt: LookAt,
  sentAt: number,
  random: UniformRandom,
  mayBeLost = true,
): number | undefined {
  let time = sentAt;
  let moment = lookAt(time);
  if (mayBeLost && random() >= moment.passes) return undefined;
  while (moment.heldUntil > time) {
    time = moment.heldUntil;
    moment = lookAt(time);
    if (mayBeLost && moment.passes === 0) return undefined;
  }
  return time + moment.delay + moment.jitter + moment.detour + BASE_DELAY_MS;
}

/** Returns a function that sends on one TCP connection. Each retransmission meets the network of its moment. */
function createStream(lookAt: LookAt, interval: number, random: UniformRandom): (time: number) => number {
  let repairedAt = -Infinity;
  let lastArrival = -Infinity;
  return (time) => {
    // What is sent during a repair goes with the retransmission that succeeds.
    let arrival =
      time < repairedAt ? sendPacket(lookAt, repairedAt, random, false) : sendPacket(lookAt, time, random);
    if (arrival === undefined) {
      const roundTrip = 2 * lookAt(time).delay;
      repairedAt = time + roundTrip + Math.min(RETRANSMISSION_WAIT_MS, interval);
      arrival = sendPacket(lookAt, repairedAt, random);
      for (let wait = roundTrip + RETRANSMISSION_WAIT_MS; arrival === undefined; wait *= 2) {
        repairedAt += Math.min(wait, MAX_RETRANSMISSION_WAIT_MS);
        arrival = sendPacket(lookAt, repairedAt, random);
      }
    }
    lastArrival = Math.max(lastArrival, arrival);
    return lastArrival;
  };
}
