/** What happened to each peer in a week: from the events of a watch, and from its traces. */
import { basename } from 'node:path';
import type { Ms, NodeId } from '../../../base/model.ts';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { clockTime, type OneRecording, oneRecording } from '../../../trace/one-recording.ts';
import { readParts } from '../../../trace/parts.ts';
import { intersection, type Span, union } from '../../../trace/timeline.ts';
import { observationsIn, type Trace } from '../../../trace/trace.ts';
import { breaksIn } from '../../../trace/without-pauses.ts';
import { readEvents } from '../events.ts';
import type { WatchEvent } from '../peer.ts';
import { ENDS } from '../recall.ts';
import { replayPeer } from '../replay.ts';
import type { WatchedSettings } from '../settings.ts';
import { Watch } from '../watch.ts';

/** All times are in ms since 1970. */
export interface Week extends Span {
  /** When the watch was there. */
  readonly recorded: readonly Span[];
  /** When it did not run, although it was there. */
  readonly paused: readonly Span[];
  readonly peers: readonly PeerWeek[];
  readonly damaged?: Trace['damaged'];
}

export interface PeerWeek {
  readonly peer: NodeId;
  /** Its first and its last heartbeat, or event. */
  readonly first: number;
  readonly last: number;
  /** The heartbeat that came closest to its deadline, or furthest beyond. Absent if the detector was still learning. */
  readonly closest?: CloseCall;
  readonly nearMisses: number;
  readonly falsePositives: number;
  /** Suspicions that ended, of a sender without numbers: nobody knows whether it had restarted. */
  readonly cameBack: number;
  /** Suspicions that were right. */
  readonly restarts: number;
  /** It was suspected at the end of the week. */
  readonly isSuspected?: true;
}

export interface CloseCall {
  readonly at: number;
  /** Until the deadline; negative if the heartbeat came too late. */
  readonly left: Ms;
}

/** The setting in use. */
export interface JudgedBy {
  readonly interval: Ms;
  readonly settings: WatchedSettings;
}

/** Undefined if the folder knows nothing of this time. Without peers, everything is damaged. */
export function readWeek(folder: string, span: Span, setting: JudgedBy): Week | undefined {
  const told = readEvents(folder);
  // before the first line of the log of events, the traces have to tell; it has whole milliseconds
  const since = told.reduce((first, { at }) => Math.min(first, at), Number.POSITIVE_INFINITY) - 1;
  const peers = new Map<NodeId, PeerTally>();
  const tallyOf = (peer: NodeId): PeerTally => {
    const known = peers.get(peer) ?? new PeerTally(peer);
    peers.set(peer, known);
    return known;
  };
  const { recording, damaged } = recordingOf(folder, span);
  if (recording) replay(recording, span, setting, tallyOf, since);
  const dated = (spans: readonly Span[] = []): Span[] => {
    const byClock = spans.map(({ from, until }) => {
      const date = dateIn(recording!, from);
      return { from: date, until: date + until - from };
    });
    return intersection(union(byClock), [span]);
  };
  for (const event of told)
    if (event.at >= span.from && event.at < span.until && event.peer !== FLATLINE)
      tallyOf(event.peer).add(event);
  const heard = Array.from(peers.values(), (tally) => tally.result()).filter((one) => one !== undefined);
  if (heard.length === 0 && !damaged) return undefined;
  return {
    ...span,
    recorded: dated(recording?.listened),
    paused: dated(recording?.pauses),
    peers: heard,
    ...(damaged && { damaged }),
  };
}

/** The name under which a watch tells of itself. */
const FLATLINE = 'flatline';

/** Detectors learn from the heartbeats before the week, or a silence at its beginning would not count. */
const LEARNING: Ms = 600_000;

function recordingOf(
  folder: string,
  { from, until }: Span,
): Pick<Trace, 'damaged'> & { recording?: OneRecording } {
  try {
    const recording = oneRecording(readParts(folder, { from: from - LEARNING, until }));
    return { recording, ...(recording.damaged && { damaged: recording.damaged }) };
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    // the events are readable all the same
    const { code, where = folder, message } = error;
    if (code === 'invalid-file') return { damaged: [{ file: basename(where), problem: message }] };
    if (code === 'not-enough-data') return {};
    throw error;
  }
}

/** In ms since 1970. */
function dateIn({ about, clock }: OneRecording, at: Ms): number {
  return about.startedAt! + clockTime(clock, at);
}

/**
 * Shows the heartbeats to a watch, as if they came now. Those before the week only teach its detector.
 * @param toldSince later events are in the log
 */
function replay(
  recording: OneRecording,
  span: Span,
  { interval, settings }: JudgedBy,
  tallyOf: (peer: NodeId) => PeerTally,
  toldSince: number,
): void {
  const today = { ...settings, all: settings.all.filter(({ isToday }) => isToday) };
  const breaks = breaksIn(recording);
  const since = span.from - recording.about.startedAt!;
  for (const observation of observationsIn(recording)) {
    const { link, heard, lost } = observation;
    const { at, seq, incarnation } = heard;
    const first = lowerBound(at, since);
    if (first === at.length) continue;
    const tally = tallyOf(link.from);
    const tell = (event: WatchEvent): void => {
      const date = dateIn(recording, event.at);
      if (date >= span.from && date < Math.min(span.until, toldSince)) tally.add({ ...event, at: date });
    };
    const watch = new Watch({ settings: today, interval, startedAt: 0 }, [{ event: tell }]);
    // where heartbeats are counted as they come, no number is missing
    const numbered = lost.seq.length > 0 || incarnation !== undefined || seq.at(-1)! - seq[0]! >= at.length;
    replayPeer(watch, observation, breaks, { since, numbered });
    for (const row of [first, at.length - 1]) tally.heard(dateIn(recording, at[row]!));
    const closest = watch.peers.get(link.from)?.closest;
    if (closest) tally.compare({ ...closest, at: dateIn(recording, closest.at) });
  }
}

class PeerTally {
  readonly #peer: NodeId;
  #first = Number.POSITIVE_INFINITY;
  #last = Number.NEGATIVE_INFINITY;
  #closest: CloseCall | undefined;
  #isSuspected = false;
  readonly #counts = { nearMisses: 0, falsePositives: 0, cameBack: 0, restarts: 0 };

  constructor(peer: NodeId) {
    this.#peer = peer;
  }

  heard(at: number): void {
    this.#first = Math.min(this.#first, at);
    this.#last = Math.max(this.#last, at);
  }

  compare({ at, left }: CloseCall): void {
    if (!this.#closest || left < this.#closest.left) this.#closest = { at, left };
  }

  add(event: WatchEvent): void {
    if (event.what === 'suspected') this.#isSuspected = true;
    if (ENDS.includes(event.what)) this.#isSuspected = false;
    const counted = COUNTED[event.what as keyof typeof COUNTED];
    if (!counted) return;
    this.#counts[counted]++;
    this.heard(event.at);
    if (counted === 'nearMisses' || counted === 'falsePositives') this.compare(event);
  }

  /** Undefined if the peer was not there. */
  result(): PeerWeek | undefined {
    if (this.#last === Number.NEGATIVE_INFINITY) return undefined;
    return {
      peer: this.#peer,
      first: this.#first,
      last: this.#last,
      ...(this.#closest && { closest: this.#closest }),
      ...this.#counts,
      ...(this.#isSuspected && { isSuspected: true }),
    };
  }
}

const COUNTED = {
  'near miss': 'nearMisses',
  'false positive': 'falsePositives',
  'came back': 'cameBack',
  restarted: 'restarts',
} as const;
