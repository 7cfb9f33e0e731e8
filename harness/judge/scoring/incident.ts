/** One silence of a peer: what each heartbeat before it allowed, what came, and why. Uses nothing but what an observer heard and what is known of its surroundings. */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model.ts';
import { finite } from '../../base/result/values.ts';
import type { Incident, IncidentCause, IncidentHeartbeat, Met } from '../../base/result.ts';
import { lowerBound } from '../../base/stats/arrays.ts';
import { wholeMicroseconds } from '../../base/util/units.ts';
import type { Span } from '../../trace/timeline.ts';
import { newTally, Replay, type SenderLife } from '../candidates/replay.ts';
import type { CountedFalsePositive } from './counted-false-positives.ts';

/** What an observer heard of one life of a peer, and what happened meanwhile. */
export interface LifeStory extends SenderLife {
  /** In order. */
  readonly met: readonly Met[];
  /** How it ended. Absent if the observation ended first. */
  readonly ending?: 'restarted' | 'gone';
  /** Its heartbeats only stand for the life: a protocol decides by itself, or nothing was heard. */
  readonly isImplied?: true;
  /** Set if a pattern sends at an interval of its own. Sequence numbers then still count intervals of the scenario. */
  readonly ownInterval?: Ms;
  /** By the clock, if pauses of the observer are no part of its time. */
  time?(at: Ms): Ms;
}

/** What a setting made of a life. */
export interface JudgedLife {
  /** After each heartbeat. */
  readonly deadlines: Float64Array;
  /** In order. Suspicions that touch are one. */
  readonly suspicions: readonly Span[];
}

export function judgeLife(life: SenderLife, detector: Detector): JudgedLife {
  const deadlines = new Float64Array(life.at.length);
  const suspicions: { from: Ms; until: Ms }[] = [];
  let next = 0;
  const noting: Detector = {
    ...(detector.overtaken && { overtaken: detector.overtaken.bind(detector) }),
    ...(detector.stalled && { stalled: detector.stalled.bind(detector) }),
    heartbeat: (at, seq, sentAt) => {
      const deadline = detector.heartbeat(at, seq, sentAt);
      deadlines[next++] = deadline;
      return deadline;
    },
  };
  const tally = newTally(undefined, (from, until) => {
    const last = suspicions.at(-1);
    if (last?.until === from) last.until = until;
    else suspicions.push({ from, until });
  });
  new Replay(noting, life).replay(0, life.at.length, tally);
  return { deadlines, suspicions };
}

/** So many heartbeats are shown. */
const SHOWN = 20;

interface Silence {
  readonly kind: Incident['kind'];
  /** The heartbeat before it. */
  readonly row: number;
  /** When the peer was suspected, if that was not at the deadline. */
  readonly suspected?: Ms | undefined;
}

/** @param memory after so many heartbeats, the setting forgets a gap */
export function incidentOf(
  life: LifeStory,
  { deadlines }: Pick<JudgedLife, 'deadlines'>,
  { kind, row, suspected }: Silence,
  scenarioInterval: Ms,
  memory?: number,
): Incident {
  const { at, link, ownInterval: interval = scenarioInterval } = life;
  const first = Math.max(0, row - SHOWN + 1);
  const heartbeats = Array.from({ length: row + 1 - first }, (_, i) =>
    shownHeartbeat(life, deadlines, first + i),
  );
  const { next: silence, deadline } = heartbeats.at(-1)!;
  const allowed = suspected === undefined ? deadline : wholeMicroseconds(suspected - at[row]!);
  return {
    kind,
    peer: link.from,
    observer: link.to,
    at: wholeMicroseconds(at[row]!),
    allowed,
    silence,
    interval,
    cause:
      (kind === 'slow detection' ? learned(life, deadlines, row, memory) : undefined) ??
      causeOf(life, row, allowed ?? Number.POSITIVE_INFINITY, interval),
    heartbeats,
  };
}

/** The last heartbeat before a suspicion; -1 if there is none. */
export function rowBefore(
  { at }: LifeStory,
  { deadlines }: Pick<JudgedLife, 'deadlines'>,
  suspected: Ms,
): number {
  let row = lowerBound(at, suspected) - 1;
  // a heartbeat of the same instant ends the silence, as after a stall of the observer, unless it caused the suspicion
  if (row >= 0 && deadlines[row]! <= suspected) return row;
  while (at[row + 1] === suspected) row++;
  return row;
}

/** A false positive that the scoring of a run has found. */
export function incidentOfFalsePositive(
  life: LifeStory,
  judged: Pick<JudgedLife, 'deadlines'>,
  { at, until, persisted, persistence }: CountedFalsePositive,
  interval: Ms,
): Incident {
  const row = life.isImplied ? -1 : rowBefore(life, judged, at);
  const incident =
    row < 0
      ? incidentOfOpinion(life, { from: at, until }, life.ownInterval ?? interval)
      : incidentOf(life, judged, { kind: 'false positive', row, suspected: at }, interval);
  if (!persistence) return incident;
  const heard = lowerBound(life.at, persistence.until) - lowerBound(life.at, persistence.from);
  return {
    ...incident,
    ...(persisted && { cause: { what: 'not trusted again' } }),
    persistence: {
      from: wholeMicroseconds(persistence.from),
      until: wholeMicroseconds(persistence.until),
      heartbeats: life.isImplied ? null : heard,
    },
  };
}

/** How long before a protocol changes its opinion the reason may lie, in intervals. */
const REASON = 5;

/** A suspicion of a protocol that decides by itself. Nobody knows which heartbeats it heard. */
function incidentOfOpinion(life: LifeStory, { from, until }: Span, interval: Ms): Incident {
  const since = from - REASON * interval;
  const [longest] = meetings(life, since, from).sort((a, b) => b.until - b.from - (a.until - a.from));
  return {
    kind: 'false positive',
    peer: life.link.from,
    observer: life.link.to,
    at: wholeMicroseconds(from),
    allowed: null,
    silence: wholeMicroseconds(until - from),
    interval,
    cause: longest ?? { what: 'unknown' },
    heartbeats: [],
  };
}

function shownHeartbeat(life: LifeStory, deadlines: Float64Array, row: number): IncidentHeartbeat {
  const { at } = life;
  const from = at[row]!;
  const isLast = row + 1 === at.length;
  const until = isLast ? life.until : at[row + 1]!;
  const met = meetings(life, from, Math.max(until, Math.min(deadlines[row]!, life.until))).map((one) => ({
    ...one,
    from: wholeMicroseconds(one.from - from),
    until: wholeMicroseconds(one.until - from),
  }));
  return {
    at: wholeMicroseconds(from),
    // a deadline in the past allows no silence at all
    deadline: finite(wholeMicroseconds(Math.max(0, deadlines[row]! - from))),
    next: isLast ? null : wholeMicroseconds(until - from),
    lost: isLast ? 0 : lostAfter(life, row),
    ...(met.length > 0 && { met }),
  };
}

/** Heartbeats that are missing between this one and the next. */
function lostAfter({ seq, sentAt, ownInterval }: LifeStory, row: number): number {
  if (ownInterval === undefined) return seq[row + 1]! - seq[row]! - 1;
  return Math.max(0, Math.round((sentAt[row + 1]! - sentAt[row]!) / ownInterval) - 1);
}

function meetings({ met }: LifeStory, from: Ms, until: Ms): Met[] {
  return met.filter((one) => one.from < until && one.until > from);
}

/** Gaps up to so many intervals are as they should be. */
const ORDINARY = 1.5;

function causeOf(life: LifeStory, row: number, allowed: Ms, interval: Ms): IncidentCause {
  const { at, sentAt, ending, until } = life;
  const from = at[row]!;
  const next = at[row + 1];
  const length = (next ?? until) - from;
  // what lasted only a moment does not explain a silence
  const enough = Math.max(0, (length - interval) / 2);
  const overlap = (one: Met): Ms => Math.min(one.until, from + length) - Math.max(one.from, from);
  const [longest] = meetings(life, from, from + length).sort((a, b) => overlap(b) - overlap(a));
  if (longest && next !== undefined && overlap(longest) >= enough && length > ORDINARY * interval)
    return longest;
  if (next === undefined) return { what: ending ?? 'gone' };
  const count = lostAfter(life, row);
  const by = wholeMicroseconds(length - interval);
  if (count > 0) return stoodStill(life, row) ? { what: 'sent late', by } : { what: 'lost', count };
  if (allowed < interval) return { what: 'not due' };
  const sent = sentAt[row + 1]! - sentAt[row]!;
  // without send times, those of the arrivals replace them
  if (sentAt[row] === from && sentAt[row + 1] === next) return { what: 'late', by };
  return { what: sent - interval > by / 2 ? 'sent late' : 'carried late', by };
}

/** A heartbeat is off the schedule if it was sent later by so much of an interval, and by so many times what is usual. */
const OFF = { part: 0.05, usual: 3 };

/** Numbers are missing, but the next heartbeat was sent when none was due: the sender skipped them while it did not run. */
function stoodStill({ at, seq, sentAt, time, ownInterval }: LifeStory, row: number): boolean {
  const first = Math.max(0, row - SHOWN);
  if (first === row || ownInterval !== undefined) return false;
  // arrivals replace missing send times
  if (sentAt[row] === at[row] && sentAt[row + 1] === at[row + 1]) return false;
  const from = at[row]!;
  const next = at[row + 1]!;
  if (time && time(next) - time(from) > next - from + 1) return false;
  const interval = (sentAt[row]! - sentAt[first]!) / (seq[row]! - seq[first]!);
  const late = (i: number): Ms => sentAt[i + 1]! - sentAt[i]! - interval * (seq[i + 1]! - seq[i]!);
  let usual = 0;
  for (let i = first; i < row; i++) usual = Math.max(usual, Math.abs(late(i)));
  return late(row) > Math.max(OFF.part * interval, OFF.usual * usual);
}

/** The longest gap that the setting still remembers, if it waited for less time before. */
function learned(
  { at }: LifeStory,
  deadlines: Float64Array,
  row: number,
  memory = Number.POSITIVE_INFINITY,
): IncidentCause | undefined {
  let longest = 0;
  let length = 0;
  for (let i = Math.max(0, row - memory); i < row; i++) {
    const gap = at[i + 1]! - at[i]!;
    if (gap > length) {
      longest = i;
      length = gap;
    }
  }
  const before = deadlines[longest]! - at[longest]!;
  if (length === 0 || before >= deadlines[row]! - at[row]!) return undefined;
  return {
    what: 'learned',
    at: wholeMicroseconds(at[longest]!),
    length: wholeMicroseconds(length),
    before: wholeMicroseconds(Math.max(0, before)),
    ...(Number.isFinite(memory) && { memory }),
  };
}
