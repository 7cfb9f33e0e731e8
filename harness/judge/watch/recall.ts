/** What the last watch knew, so that a restart forgets nothing: dead peers stay suspected, and detectors need not learn again. */
import { existsSync } from 'node:fs';
import type { Ms, NodeId } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { DAY } from '../../base/util/units.ts';
import { clockTime, type OneRecording, oneRecording } from '../../trace/one-recording.ts';
import { readParts } from '../../trace/parts.ts';
import type { LastHeartbeat } from '../../trace/record/peer-log.ts';
import { type Observation, observationsIn, type Trace } from '../../trace/trace.ts';
import { breaksIn } from '../../trace/without-pauses.ts';
import { readEvents } from './events.ts';
import type { WatchEvent, What } from './peer.ts';
import { replayPeer } from './replay.ts';
import { diedInRecordingGap } from './unrecorded-death.ts';
import type { Watch } from './watch.ts';

/** Of each peer: detectors remember a thousand. A system that sends less often than its senders needs more, and few peers get them. */
const HEARTBEATS = { fewest: 1100, most: 20_000, together: 200_000 };
/** A detector that gets only the last heartbeats of a peer is wrong about the first ones. */
const WARM_UP = 100;

export interface EarlierWatch {
  /** Time 0, in ms since 1970. */
  readonly startedAt: number;
  /** Time between heartbeats of its senders. */
  readonly interval?: Ms;
  /** The last heartbeats of each peer, on its clock. */
  readonly recording?: OneRecording;
  /** From when on that has the heartbeats of all peers. */
  readonly since: Ms;
  /** Peers that it had not forgotten, with their last heartbeats as they were recorded. */
  readonly known: ReadonlyMap<NodeId, LastHeartbeat>;
  /** Peers that it suspected at its end, with the date of their last heartbeats. */
  readonly suspected: ReadonlyMap<NodeId, number>;
  /** Peers that it heard again after a suspicion, but could not record any more. */
  readonly back: ReadonlySet<NodeId>;
}

/**
 * @param date in ms since 1970
 * @param forget what is older does not matter
 */
export function earlierWatch(folder: string, date: number, forget: Ms): EarlierWatch {
  // if the clock was set back, the end of a suspicion has an earlier date
  const events = readEvents(folder, date - forget - DAY);
  const stillSuspected = suspectedAfter(events);
  const suspected = new Map([...lastDates(stillSuspected)].filter(([, last]) => last >= date - forget));
  const { trace, each = 0 } = lastHeartbeats(folder, date - Math.max(forget, DAY)) ?? {};
  if (!trace) {
    const startedAt = Math.floor([...suspected.values()].reduce((least, one) => Math.min(least, one), date));
    return { startedAt, since: date - startedAt, known: new Map(), suspected, back: new Set() };
  }
  const recording = oneRecording(trace);
  const { about, listened, clock, end } = recording;
  const written = new Map(observationsIn(trace).flatMap(lastOf));
  const ends = new Map(events.filter(({ what }) => ENDS.includes(what)).map((one) => [one.peer, one]));
  const known = new Map<NodeId, LastHeartbeat>();
  const back = new Set<NodeId>();
  let since = listened[0]!.from;
  for (const { link, heard, until } of observationsIn(recording)) {
    const last = about.startedAt! + clockTime(clock, heard.at.at(-1)!);
    const told = ends.get(link.from);
    const isOver = told !== undefined && !stillSuspected.has(link.from);
    const unrecorded = isOver && told.at > last + SAME_TIME ? told.what : undefined;
    if (until < end || last <= date - forget || unrecorded === 'gone') continue;
    known.set(link.from, written.get(link.from)!);
    if (unrecorded) back.add(link.from);
    if (heard.at.length >= each) since = Math.max(since, heard.at[WARM_UP]!);
  }
  // if the clock was set back, now is after the end all the same
  const startedAt = Math.min(about.startedAt!, Math.floor(date - end - SAME_TIME));
  return { startedAt, interval: about.interval, recording, since, known, suspected, back };
}

/** Events have whole milliseconds. */
const SAME_TIME: Ms = 1;

function lastHeartbeats(folder: string, from: number): { trace: Trace; each: number } | undefined {
  if (!existsSync(folder)) return undefined;
  try {
    const { fewest, most, together } = HEARTBEATS;
    const trace = readParts(folder, { from, last: fewest });
    const peers = new Set(observationsIn(trace).map(({ link }) => link.from)).size;
    const each = Math.min(most, Math.floor(together / peers));
    if (each <= fewest) return { trace, each: fewest };
    return { trace: readParts(folder, { from, last: each }), each };
  } catch (error) {
    // it has just begun, or is damaged: then there is less to know
    if (error instanceof FlatlineError) return undefined;
    throw error;
  }
}

function lastOf({ link, heard: { seq, incarnation } }: Observation): [NodeId, LastHeartbeat][] {
  return seq.length === 0 ? [] : [[link.from, { seq: seq.at(-1)!, incarnation: incarnation?.at(-1) ?? 0 }]];
}

/**
 * Shows a new watch what earlier ones have heard, up to the end of their recording.
 * @returns the last heartbeats, so that restarts since then are noticed
 */
export function recall(watch: Watch, earlier: EarlierWatch): Map<NodeId, LastHeartbeat> {
  const { recording, since, suspected, back } = earlier;
  const known = new Map(earlier.known);
  watch.since = watch.dateOf(since);
  if (!recording) return known;
  const { end } = recording;
  const breaks = breaksIn(recording);
  for (const observation of observationsIn(recording)) {
    const { link, heard, until } = observation;
    const last = known.get(link.from);
    if (!last || until < end) continue;
    // the next heartbeat has the number of restarts that the recorder knows
    replayPeer(watch, observation, breaks, { since, incarnation: last.incarnation });
    const peer = watch.peers.get(link.from);
    const told = suspected.get(link.from);
    if (told !== undefined) {
      peer?.wasSuspected();
      if (peer && diedInRecordingGap(recording, told)) peer.lastDate = Math.max(peer.lastDate, told);
    } else if (peer?.isSuspected && back.has(link.from)) {
      // it stands for those that were not recorded, or the end of this suspicion would be told twice
      const next = { seq: last.seq + 1, incarnation: last.incarnation };
      const delay = heard.at.at(-1)! - heard.sentAt.at(-1)!;
      watch.heartbeat({ peer: link.from, at: end, sentAt: end - delay, numbered: true, ...next });
      known.set(link.from, next);
    }
  }
  return known;
}

/** Whom the watch of a folder takes for dead, with the dates of their last heartbeats. @param since in ms since 1970 */
export function suspectedIn(folder: string, since: number): Map<NodeId, number> {
  return lastDates(suspectedAfter(readEvents(folder, since)));
}

function lastDates(suspected: ReadonlyMap<NodeId, WatchEvent>): Map<NodeId, number> {
  return new Map(Array.from(suspected, ([peer, { at, silence }]) => [peer, at - silence]));
}

/** What ends a suspicion. */
export const ENDS: readonly What[] = ['false positive', 'came back', 'restarted', 'gone'];

/** Whom a watch takes for dead after these events, and how it said so. */
export function suspectedAfter(events: readonly WatchEvent[]): Map<NodeId, WatchEvent> {
  const suspected = new Map<NodeId, WatchEvent>();
  for (const event of events) {
    if (event.what === 'suspected') suspected.set(event.peer, event);
    else if (ENDS.includes(event.what)) suspected.delete(event.peer);
  }
  return suspected;
}
