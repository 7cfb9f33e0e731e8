/**
 * The one rule for time in which `flatline watch` did not listen: it is no silence of any peer. In a pause, its time stands still. Of a silence
 * across a gap of the recording, the longer of the two parts that were heard counts. The live view applies this to each heartbeat, and everything
 * that judges a recording of it does so through `withoutPauses`.
 */
import type { Ms } from '../base/model.ts';
import { wholeMicroseconds } from '../base/util/units.ts';
import { clockTime, gapsIn, type OneRecording, oneRecording } from './one-recording.ts';
import { emptyColumns, OneAtATime } from './store.ts';
import { BLINK, type Span } from './timeline.ts';
import { FreshnessFilter, type Heard, type Observation, type Shift, type Trace } from './trace.ts';

/** A pause, after which the watch reads what has waited for it, or a gap, of which nothing is known. */
export interface Break extends Span {
  /** Of a gap: time between heartbeats of most senders. */
  readonly interval?: Ms;
}

/** In order. */
export function breaksIn(recording: OneRecording): Break[] {
  const { interval } = recording.about;
  const gaps = gapsIn(recording).map((gap) => ({ ...gap, interval }));
  return [...recording.pauses, ...gaps].sort((a, b) => a.from - b.from);
}

/** A heartbeat that is late by so much of an interval is still the next one. */
const JITTER = 0.05;
/** What waited for the observer is read within this part of an interval after its pause. */
const READ_TOGETHER = 0.1;

/** The heartbeats of one peer as they look to an observer whose time stands still in pauses. Their numbers have no gap there either. */
export class UnpausedPeer {
  readonly #interval: Ms;
  readonly #fresh = new FreshnessFilter();
  /** How long the observer did not run, with and without the latest pause. */
  #pausedFor: Ms = 0;
  #before: Ms = 0;
  /** When the latest pause was over. */
  #resumed: Ms = Number.NEGATIVE_INFINITY;
  /** Heartbeats that were due in pauses of this life of the peer. */
  #skipped = 0;
  /** The latest arrival and number that were returned. */
  #at: Ms = 0;
  #seq = -1;
  /** As they came: the first and the latest heartbeat of this life of the peer. */
  #first = { at: 0, seq: 0 };
  #latest = { at: 0, seq: 0 };
  /** When the first heartbeat of this life came, or the first after a gap. */
  #begunAt: Ms = 0;
  /** After a gap, until the next heartbeat: its time stays here until the new silence is as long as the one before. */
  #gap: { readonly heardUntil: Ms; readonly interval: Ms } | undefined;

  constructor(interval: Ms) {
    this.#interval = interval;
  }

  /** Call it before anything else that happens after the break. */
  skip({ from, until, interval: usual }: Break): void {
    if (usual !== undefined && this.#seq >= 0) {
      this.#gap = { heardUntil: this.time(from), interval: usual };
      this.#pausedFor = until - this.#at;
      this.#resumed = Number.NEGATIVE_INFINITY;
      return;
    }
    this.#before = this.#pausedFor;
    this.#pausedFor += until - from;
    this.#resumed = until;
    if (this.#seq < 0) return;
    const first = this.#first;
    const latest = this.#latest;
    // rather too long: a heartbeat that is skipped too much would leave a silence
    const interval = (latest.at - first.at + this.#interval / 2) / (latest.seq - first.seq);
    this.#skipped += Math.floor((until - from) / interval);
  }

  /** An instant that is not before the latest break. */
  time(at: Ms): Ms {
    return Math.max(at - this.#pausedFor, this.#gap?.heardUntil ?? Number.NEGATIVE_INFINITY);
  }

  /** Whether a heartbeat that is read now came in the latest pause. */
  hasWaited(at: Ms): boolean {
    return at < this.#resumed + READ_TOGETHER * this.#interval;
  }

  /** What to add to its time now to get that of the observer. */
  get behind(): Ms {
    return this.#pausedFor;
  }

  /** Undefined if it does not count: a newer one has come, or it was due in a pause. */
  heartbeat(
    at: Ms,
    seq: number,
    sentAt: Ms,
    incarnation = 0,
  ): { at: Ms; seq: number; sentAt: Ms } | undefined {
    const freshness = this.#fresh.judge(incarnation, seq);
    if (freshness === 'stale') return undefined;
    const hasWaited = this.hasWaited(at);
    if (this.#gap || this.#seq < 0 || freshness === 'restarted') this.#begunAt = at;
    else if (hasWaited && this.#begunAt >= this.#resumed) {
      // nobody knew that it was sending in the pause, so the first one stands for all that have waited
      this.#skipped = seq - this.#seq;
      this.#jumpTo(at, seq);
      return undefined;
    }
    if (this.#gap) this.#bridge(at, seq, this.#gap.interval);
    if (freshness === 'restarted') {
      this.#skipped = 0;
      this.#seq = -1;
    }
    if (seq - this.#skipped <= this.#seq) {
      if (hasWaited) return undefined;
      // it sent fewer heartbeats than expected
      this.#skipped = seq - this.#seq - 1;
    }
    this.#latest = { at, seq };
    if (this.#seq < 0) this.#first = this.#latest;
    this.#seq = seq - this.#skipped;
    const sent =
      sentAt < this.#resumed ? Math.min(sentAt - this.#before, this.time(this.#resumed)) : this.time(sentAt);
    // whole microseconds, like all times of a recording
    this.#at = Math.max(this.#at, Math.round(1000 * this.time(at)) / 1000);
    return { at: this.#at, seq: this.#seq, sentAt: Math.round(1000 * sent) / 1000 };
  }

  /** The first heartbeat after a gap. A peer that was never late keeps its rhythm, so that detectors learn nothing from the gap. */
  #bridge(at: Ms, seq: number, interval: Ms): void {
    const first = this.#first;
    const latest = this.#latest;
    const usual = (latest.at - first.at) / (latest.seq - first.seq) || interval;
    const silence = Math.max(this.time(at) - this.#at, Math.min(usual, interval));
    const behind = at - (this.#at + silence);
    this.#before += behind - this.#pausedFor;
    this.#pausedFor = behind;
    this.#gap = undefined;
    // rather too many: a detector that counts them would find all later ones late
    const steps = Math.max(1, Math.min(Math.ceil(silence / usual - JITTER), seq - latest.seq));
    this.#skipped = seq - this.#seq - steps;
    this.#jumpTo(at, seq);
  }

  /** The way there says nothing about how often it sends. */
  #jumpTo(at: Ms, seq: number): void {
    const first = this.#first;
    const latest = this.#latest;
    this.#first = { at: first.at + at - latest.at, seq: first.seq + seq - latest.seq };
    this.#latest = { at, seq };
  }
}

/**
 * A recording of `flatline watch` as one trial, without the time in which it did not listen. All others stay as they are: they were made where
 * the cluster decides, which pauses too.
 */
export function withoutPauses(trace: Trace): Trace {
  return trace.about.watched ? withoutBreaks(oneRecording(trace)) : trace;
}

/**
 * An observation ends with its last heartbeat, because nobody knows whether the peer was alive after that. Computes the heartbeats of one
 * observation at a time and keeps no others.
 */
export function withoutBreaks(recording: OneRecording): Trace {
  const { about, unfinished, parts, damaged, trials } = recording;
  const breaks = breaksIn(recording);
  const store = new OneAtATime();
  const observations = trials[0].observations.map((observation): Observation => {
    const unpaused = store.lazy(() => heardWithout(breaks, observation, recording));
    let span: Span | undefined;
    const spanOf = (): Span =>
      (span ??= { from: unpaused().heard.at[0]!, until: unpaused().heard.at.at(-1)! });
    return {
      link: observation.link,
      life: 0,
      opinions: [],
      stalls: [],
      get from() {
        return spanOf().from;
      },
      get until() {
        return spanOf().until;
      },
      get heard() {
        return unpaused().heard;
      },
      get clock() {
        return unpaused().clock;
      },
      get lost() {
        return observation.lost;
      },
    };
  });
  return {
    about,
    unfinished,
    trials: [{ ...trials[0], observations }],
    ...(parts && { parts }),
    ...(damaged && { damaged }),
  };
}

interface Unpaused {
  readonly heard: Heard;
  readonly clock: readonly Shift[];
}

function heardWithout(breaks: readonly Break[], { heard }: Observation, recording: OneRecording): Unpaused {
  if (breaks.length === 0) return { heard, clock: [] };
  const { incarnation } = heard;
  const { at, seq, sentAt } = emptyColumns(heard.at.length);
  const lives = incarnation && new Uint32Array(heard.at.length);
  const peer = new UnpausedPeer(recording.about.interval);
  const clock: Shift[] = [];
  const setClock = (from: Ms, now: Ms): void => {
    while (clock.length > 0 && clock.at(-1)!.from >= from) clock.pop();
    clock.push({ from, by: wholeMicroseconds(peer.behind + clockTime(recording.clock, now) - now) });
  };
  let count = 0;
  let next = 0;
  let isAfterBreak = false;
  const skipUntil = (time: Ms): void => {
    for (; next < breaks.length && breaks[next]!.until <= time; next++) {
      const from = peer.time(breaks[next]!.from);
      peer.skip(breaks[next]!);
      setClock(from + BLINK, breaks[next]!.until);
      isAfterBreak = true;
    }
  };
  for (let row = 0; row < heard.at.length; row++) {
    skipUntil(heard.at[row]!);
    const one = peer.heartbeat(heard.at[row]!, heard.seq[row]!, heard.sentAt[row]!, incarnation?.[row]);
    if (!one) continue;
    if (isAfterBreak) setClock(one.at, heard.at[row]!);
    isAfterBreak = false;
    at[count] = one.at;
    seq[count] = one.seq;
    sentAt[count] = one.sentAt;
    if (lives) lives[count] = incarnation[row]!;
    count++;
  }
  skipUntil(Number.POSITIVE_INFINITY);
  const rows = { at: at.subarray(0, count), seq: seq.subarray(0, count), sentAt: sentAt.subarray(0, count) };
  return { heard: { ...rows, ...(lives && { incarnation: lives.subarray(0, count) }) }, clock };
}
