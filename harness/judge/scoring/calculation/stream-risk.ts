/** The probability that retransmissions on a stream keep every heartbeat from counting until a deadline. */
import type { Ms } from '../../../base/model/cluster.ts';
import { memoize } from '../../../base/stats/memoize.ts';
import { Retransmission, type RetransmissionTiming } from '../../../base/tcp-stream.ts';

export interface LossyStream extends RetransmissionTiming {
  /** The probability with which each packet is lost. */
  readonly loss: number;
  /** 2 if each heartbeat is the reply to a ping. */
  readonly legs: 1 | 2;
  /** The longest time that retransmissions may add to a heartbeat that counts. */
  readonly maxLateness: Ms;
}

interface Outcome {
  readonly delay: Ms;
  readonly probability: number;
}

/** The last attempt comes after over an hour. */
const MAX_ATTEMPTS = 40;
/** Beyond this many heartbeats before the deadline, the risk is taken to be no smaller. */
const MAX_HEARTBEATS = 400;

/** Returns a function of the time from the sending of the next heartbeat until the deadline. */
export function createStreamRisk(stream: LossyStream): (timeLeft: Ms) => number {
  const { interval, maxLateness } = stream;
  const outcomes = listDelays(stream);
  const getRisk = memoize((timeLeft: Ms): number => {
    let risk = 0;
    for (const { delay, probability } of outcomes) {
      // The heartbeats that have queued up arrive with the lost one, and the newest is the least late.
      const newest = Math.floor(delay / interval) * interval;
      if (delay >= timeLeft) risk += probability;
      else if (delay - newest > maxLateness) risk += probability * getRiskOf(timeLeft - newest - interval);
    }
    return risk;
  });
  const getRiskOf = (timeLeft: Ms): number => (timeLeft > 0 ? getRisk(Math.ceil(timeLeft)) : 1);
  const canBeTooLate = maxLateness < interval;
  return (timeLeft) => getRiskOf(canBeTooLate ? Math.min(timeLeft, MAX_HEARTBEATS * interval) : timeLeft);
}

function listDelays(stream: LossyStream): Outcome[] {
  const { loss, legs } = stream;
  const oneWay: Outcome[] = [{ delay: 0, probability: 1 - loss }];
  for (const attempt = new Retransmission(0, stream); oneWay.length < MAX_ATTEMPTS; attempt.backOff())
    oneWay.push({ delay: attempt.at, probability: (1 - loss) * loss ** oneWay.length });
  oneWay.push({ delay: Number.POSITIVE_INFINITY, probability: loss ** MAX_ATTEMPTS });
  if (legs === 1) return oneWay;
  return oneWay.flatMap((ping) =>
    oneWay.map((reply) => ({
      delay: ping.delay + reply.delay,
      probability: ping.probability * reply.probability,
    })),
  );
}
