/** Writes the directory that `flatline watch` would leave behind after a simulated period. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { RollingTraceWriter } from '../../operations/watch/judge/rolling-trace.ts';

const DAY_MS: Ms = 86_400_000;

interface PeerEvent {
  readonly peer: NodeId;
  /** The start of the event, relative to the start of the watch. */
  readonly at: Ms;
  readonly length: Ms;
}

export interface SimulatedWatchOptions {
  /** The start of the watch, in ms since 1970. */
  readonly startedAt: number;
  readonly length: Ms;
  /** The time that each trace file covers (default: a day). */
  readonly every?: Ms;
  readonly interval?: Ms;
  readonly peers: readonly NodeId[];
  /** Periods in which all of a peer's heartbeats are lost. */
  readonly outages?: readonly PeerEvent[];
  /** Periods in which a peer's process is down. A new incarnation starts after each period. */
  readonly restarts?: readonly PeerEvent[];
  /** Periods in which the watch itself is paused. It reads the queued heartbeats afterwards. */
  readonly pauses?: readonly Omit<PeerEvent, 'peer'>[];
}

export function writeSimulatedWatchFolder(
  folder: string,
  { startedAt, length, every = DAY_MS, interval = 1000, peers, ...faults }: SimulatedWatchOptions,
): void {
  const { outages = [], restarts = [], pauses = [] } = faults;
  const about = {
    interval,
    watched: true,
    sendTimes: 'stamped',
    clock: 'one clock',
    origin: 'simulated',
  } as const;
  const trace = new RollingTraceWriter({ folder, about, startedAt, every, most: Number.POSITIVE_INFINITY });
  const random = new Rng(1, 'watched time');
  const senders = peers.map((peer, i) => ({
    peer,
    observation: trace.startObservation({ from: peer, to: 'observer' }),
    phase: Math.round((i * interval) / peers.length),
    first: 0,
    incarnation: 0,
    isDown: false,
  }));
  const isAffected = (events: readonly PeerEvent[], peer: NodeId, at: Ms): boolean =>
    events.some((event) => event.peer === peer && at >= event.at && at < event.at + event.length);
  let next = 0;
  for (let slot = 0; slot < length / interval; slot++) {
    for (const sender of senders) {
      const sentAt = slot * interval + sender.phase;
      if (isAffected(restarts, sender.peer, sentAt)) {
        sender.isDown = true;
        continue;
      }
      if (sender.isDown) {
        sender.incarnation++;
        sender.first = slot;
        sender.isDown = false;
      }
      if (isAffected(outages, sender.peer, sentAt)) continue;
      const arrival = sentAt + Math.round(1000 * random.exponential(1)) / 1000;
      const pause = pauses.find(({ at, length }) => arrival >= at && arrival < at + length);
      if (pause && next <= pause.at) trace.paused(pause.at, pause.at + pause.length);
      next = Math.max(next, pause ? pause.at + pause.length : arrival);
      trace.heard(sender.observation, slot - sender.first, sentAt, next, sender.incarnation);
    }
    if (slot % 60_000 === 0) trace.flush();
  }
  senders.forEach(({ observation }) => trace.ended(observation, next));
  trace.finish();
}
