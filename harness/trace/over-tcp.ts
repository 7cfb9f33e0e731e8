/** How recorded heartbeats would have arrived on a lasting TCP connection, which sends again what the network loses. */
import type { Ms } from '../base/model.ts';
import { TcpStream } from './generate/tcp.ts';
import { emptyColumns, type ObservedRows, OneAtATime } from './store.ts';
import type { Observation, Trace } from './trace.ts';

export function overTcp(trace: Trace): Trace {
  const store = new OneAtATime();
  const carried = (observation: Observation): Observation => {
    const { link, life, from, until, stalls, opinions, clock } = observation;
    return store.observation({ link, life, from, until, stalls, opinions, ...(clock && { clock }) }, () =>
      sentAgain(observation),
    );
  };
  const trials = trace.trials.map((trial) => ({ ...trial, observations: trial.observations.map(carried) }));
  return { ...trace, trials };
}

/** Nobody knows which connection lost heartbeats belong to if the sender was restarted, so these stay lost. */
function sentAgain({ heard, lost, until }: Observation): ObservedRows {
  if (lost.seq.length === 0 || heard.incarnation) return { heard, lost };
  const { seq, sentAt, at } = inOrderOfSending({ heard, lost });
  const network = new SampledNetwork(sentAt, at);
  const stream = new TcpStream(0);
  const arrivals = new Float64Array(at.length);
  let [delay, newest, count]: [Ms, Ms, number] = [0, 0, 0];
  for (let i = 0; i < at.length; i++) {
    const own = sentAt[i]!;
    const isLost = Number.isNaN(at[i]!);
    // a lost heartbeat would have taken as long as the one before
    if (!isLost) delay = at[i]! - own;
    const passed = stream.passes(own, (time) => (time === own ? isLost : network.loses(time)));
    // whole microseconds, like all times of a recording; those with more digits take four times the memory
    newest = Math.max(newest, Math.round(1000 * (passed + delay)) / 1000);
    arrivals[i] = newest;
    if (newest <= until) count++;
  }
  // arrivals are in order, so those after the end come last
  return {
    heard: {
      at: arrivals.subarray(0, count),
      seq: seq.subarray(0, count),
      sentAt: sentAt.subarray(0, count),
    },
    lost: { seq: seq.subarray(count), sentAt: sentAt.subarray(count) },
  };
}

/** All heartbeats, the lost ones with NaN as their arrival. */
function inOrderOfSending({ heard, lost }: ObservedRows) {
  const count = heard.seq.length + lost.seq.length;
  const { seq, sentAt, at } = emptyColumns(count);
  for (let i = 0, row = 0; i < count; i++) {
    const missing = i - row;
    const isLost =
      row === heard.seq.length || (missing < lost.seq.length && lost.sentAt[missing]! <= heard.sentAt[row]!);
    const [from, place] = isLost ? [lost, missing] : [heard, row];
    seq[i] = from.seq[place]!;
    sentAt[i] = from.sentAt[place]!;
    at[i] = isLost ? Number.NaN : heard.at[row++]!;
  }
  return { seq, sentAt, at };
}

/** Heartbeats show when the network lost everything. A single loss shows only that this packet was lost. */
class SampledNetwork {
  readonly #sentAt: Float64Array;
  readonly #at: Float64Array;
  #nearest = 0;

  constructor(sentAt: Float64Array, at: Float64Array) {
    this.#sentAt = sentAt;
    this.#at = at;
  }

  /** Whether it loses what is sent again at this time. Call with ascending times. */
  loses(time: Ms): boolean {
    const sentAt = this.#sentAt;
    while (
      this.#nearest < sentAt.length - 1 &&
      sentAt[this.#nearest + 1]! - time <= time - sentAt[this.#nearest]!
    )
      this.#nearest++;
    // after the last heartbeat, nobody knows
    if (time > sentAt.at(-1)! || !this.#isLost(this.#nearest)) return false;
    return this.#isLost(this.#nearest - 1) || this.#isLost(this.#nearest + 1);
  }

  #isLost(i: number): boolean {
    return Number.isNaN(this.#at[i] ?? 0);
  }
}
