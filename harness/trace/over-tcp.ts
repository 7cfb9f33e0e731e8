/**
 * Estimates how recorded heartbeats would have arrived over a persistent TCP connection, which retransmits
 * lost packets.
 */
import type { Ms } from '../base/model/cluster.ts';
import { findTransmissionTime } from '../base/tcp-stream.ts';
import { allocateHeartbeatColumns, type HeardAndLostHeartbeats, SingleEntryCache } from './store.ts';
import type { Observation, Trace } from './trace.ts';

export function simulateTcpDelivery(trace: Trace): Trace {
  const store = new SingleEntryCache();
  const withRetransmissions = (observation: Observation): Observation => {
    const { link, life, from, until, stalls, opinions, clock } = observation;
    return store.observation({ link, life, from, until, stalls, opinions, ...(clock && { clock }) }, () =>
      retransmitLost(observation),
    );
  };
  const trials = trace.trials.map((trial) => ({
    ...trial,
    observations: trial.observations.map(withRetransmissions),
  }));
  return { ...trace, trials };
}

/**
 * Recomputes the arrivals of one observation with retransmissions. If the sender restarted, the observation
 * is returned unchanged, because its lost heartbeats cannot be attributed to a connection.
 */
function retransmitLost({ heard, lost, until }: Observation): HeardAndLostHeartbeats {
  if (lost.seq.length === 0 || heard.incarnation) return { heard, lost };
  const { seq, sentAt, at } = insertLostHeartbeats({ heard, lost });
  const network = new SampledNetwork(sentAt, at);
  // Assume no fast retransmission, which needs a following heartbeat: the system's own heartbeats may be
  // rarer than the recorded ones.
  const timing = { roundTrip: 0, interval: Number.POSITIVE_INFINITY };
  const arrivals = new Float64Array(at.length);
  let delay: Ms = 0;
  let blockedUntil: Ms = Number.NEGATIVE_INFINITY;
  let newest: Ms = 0;
  let count = 0;
  for (let i = 0; i < at.length; i++) {
    const firstSentAt = sentAt[i]!;
    const isLost = Number.isNaN(at[i]!);
    // Assume that a lost heartbeat would have had the same delay as the previous heartbeat.
    if (!isLost) delay = at[i]! - firstSentAt;
    const isLostAt = (time: Ms): boolean => time === firstSentAt || network.loses(time);
    if (isLost && firstSentAt >= blockedUntil)
      blockedUntil = findTransmissionTime(firstSentAt, timing, isLostAt, Infinity);
    const transmittedAt = Math.max(firstSentAt, blockedUntil);
    // Round to whole microseconds, like all times in a trace. Finer times take four times the memory.
    newest = Math.max(newest, Math.round(1000 * (transmittedAt + delay)) / 1000);
    arrivals[i] = newest;
    if (newest <= until) count++;
  }
  // Arrivals are sorted, so the heartbeats that arrive after the observation ends come last.
  return {
    heard: {
      at: arrivals.subarray(0, count),
      seq: seq.subarray(0, count),
      sentAt: sentAt.subarray(0, count),
    },
    lost: { seq: seq.subarray(count), sentAt: sentAt.subarray(count) },
  };
}

/**
 * Inserts the lost heartbeats among the received ones by their send times, with NaN as their arrival time.
 * The received ones stay in the order of their arrival, so send times can go backwards.
 */
function insertLostHeartbeats({ heard, lost }: HeardAndLostHeartbeats) {
  const count = heard.seq.length + lost.seq.length;
  const { seq, sentAt, at } = allocateHeartbeatColumns(count);
  for (let i = 0, row = 0; i < count; i++) {
    const missing = i - row;
    const isLost =
      row === heard.seq.length || (missing < lost.seq.length && lost.sentAt[missing]! <= heard.sentAt[row]!);
    const from = isLost ? lost : heard;
    const place = isLost ? missing : row;
    seq[i] = from.seq[place]!;
    sentAt[i] = from.sentAt[place]!;
    at[i] = isLost ? Number.NaN : heard.at[row++]!;
  }
  return { seq, sentAt, at };
}

/**
 * Infers network outages from the recorded heartbeats. Consecutive losses indicate an outage, whereas a
 * single loss says nothing about other packets.
 */
class SampledNetwork {
  readonly #sentAt: Float64Array;
  readonly #at: Float64Array;
  #nearest = 0;

  constructor(sentAt: Float64Array, at: Float64Array) {
    this.#sentAt = sentAt;
    this.#at = at;
  }

  /** Returns whether a retransmission at this time would be lost. Call it with ascending times. */
  loses(time: Ms): boolean {
    const sentAt = this.#sentAt;
    while (
      this.#nearest < sentAt.length - 1 &&
      sentAt[this.#nearest + 1]! - time <= time - sentAt[this.#nearest]!
    )
      this.#nearest++;
    // The state of the network after the last heartbeat is unknown, so assume that the packet is delivered.
    if (time > sentAt.at(-1)! || !this.#isLost(this.#nearest)) return false;
    return this.#isLost(this.#nearest - 1) || this.#isLost(this.#nearest + 1);
  }

  #isLost(i: number): boolean {
    return Number.isNaN(this.#at[i] ?? 0);
  }
}
