/** A recording in parts, one after the other, such as the folder of a watch with its trace for each day. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Link, linkName, type Ms } from '../base/model.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { FlatlineError } from '../base/util/errors.ts';
import type { DamagedFile } from './damage.ts';
import type { LastHeartbeats } from './decode.ts';
import { movedSpan, watchLogOf } from './one-recording.ts';
import { readTrace, TraceFile } from './read.ts';
import { emptyColumns, OneAtATime } from './store.ts';
import type { Span } from './timeline.ts';
import type { About, Gone, Heard, Observation, Trace, Trial, WatchLog } from './trace.ts';

/** The newest parts that together have no more are read: eleven days of a hundred peers with a heartbeat a second. */
export const MOST_HEARTBEATS = 100_000_000;

export interface PartFile {
  readonly path: string;
  readonly about: About & { readonly startedAt: number };
  /** When it was created, in ms since 1970. Its time 0 can be hours earlier, with the last heartbeat of a silent peer. */
  readonly began: number;
}

/** The date in the name that a watch gives to a trace, in ms since 1970. */
export function dateInName(path: string): number | undefined {
  const [, day, time] = /(\d{4}-\d\d-\d\d)T(\d\d-\d\d-\d\d)(?:-\d+)?\.fltrace(?:\.part)?$/.exec(path) ?? [];
  return time === undefined ? undefined : Date.parse(`${day}T${time.replaceAll('-', ':')}Z`);
}

/** Decides about its place among the others. */
export function sortedAt({ about, began }: PartFile): number {
  return about.sortedAt ?? began;
}

/** The traces of a folder. What is damaged is left out and named, because the others are as good as ever. */
export class RecordingParts {
  /** In order. Traces without a date, and those of scenarios, are no parts. */
  readonly all: readonly PartFile[];
  readonly #damaged = new Map<string, FlatlineError>();

  constructor(folder: string) {
    const names = readdirSync(folder).filter((name) => /\.fltrace(\.part)?$/.test(name));
    this.all = names
      .flatMap((name): PartFile[] => {
        const path = join(folder, name);
        const file = this.#orDamaged(path, () => new TraceFile(current(path)));
        if (!file) return [];
        file.close();
        const { startedAt } = file.about;
        if (file.run || startedAt === undefined) return [];
        const named = file.about.watched ? dateInName(name) : undefined;
        return [{ path, about: { ...file.about, startedAt }, began: Math.max(startedAt, named || 0) }];
      })
      .sort((a, b) => sortedAt(a) - sortedAt(b) || a.path.length - b.path.length);
  }

  /** Undefined if it is damaged. Its heartbeats are packed, however few they are: other parts come on top. */
  read(path: string, last?: LastHeartbeats): Trace | undefined {
    const trace = this.#orDamaged(path, () => readTrace(current(path), { last, isPacked: true }));
    for (const { problem } of trace?.damaged ?? [])
      this.#damaged.set(path, new FlatlineError('invalid-file', problem, { where: path }));
    return trace;
  }

  /** How many heartbeats it has, without reading them. */
  heardIn(path: string): number {
    return (
      this.#orDamaged(path, () => {
        const file = new TraceFile(current(path));
        try {
          return file.countHeard();
        } finally {
          file.close();
        }
      }) ?? 0
    );
  }

  /** Those that were found so far. */
  get damaged(): DamagedFile[] {
    return Array.from(this.#damaged, ([path, { message }]) => ({ file: basename(path), problem: message }));
  }

  /** Why there are none. */
  get problem(): FlatlineError | undefined {
    return [...this.#damaged.values()][0];
  }

  #orDamaged<T>(path: string, read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      // otherwise, it has just begun, or was deleted because it is old
      if (error.code === 'invalid-file') this.#damaged.set(path, error);
      return undefined;
    }
  }
}

/** A watch can complete its trace at any time, which renames it. */
function current(path: string): string {
  return existsSync(path) ? path : path.replace(/\.part$/, '');
}

/** Which parts to read (default: the newest ones that fit into memory). */
interface PartChoice {
  /** In ms since 1970. The part that was being written at this time is read from its beginning. */
  readonly from?: number;
  readonly until?: number;
  /** Heartbeats. */
  readonly most?: number;
  /** Of each sender, its last so many heartbeats are enough. */
  readonly last?: number;
}

/**
 * Its parts as one trace. What was recorded without a break is one trial, in which a gap between two parts counts once.
 */
export function readParts(folder: string, choice: PartChoice = {}): Trace {
  const { from = 0, until = Number.POSITIVE_INFINITY, most = MOST_HEARTBEATS } = choice;
  const files = new RecordingParts(folder);
  const all = files.all.filter(
    ({ about, began }, i, { [i + 1]: next }) =>
      about.startedAt < until && (!next || next.began > from || next.began < began),
  );
  if (files.all.length === 0 && files.problem) throw files.problem;
  if (all.length === 0)
    throw new FlatlineError('not-enough-data', 'nothing was recorded in this period', { where: folder });
  const parts = newest(all, files, choice.last === undefined ? most : Number.POSITIVE_INFINITY);
  const trace = joinParts(files, parts, choice);
  if (trace.trials.length === 0 && files.problem) throw files.problem;
  const damage = (trace.damaged ?? []).map(({ file }) => `, with damage in ${file}`).join('');
  const newestOnly = parts.length < all.length ? `, the newest ${parts.length} of ${all.length} traces` : '';
  return {
    ...trace,
    about: { ...trace.about, name: `${basename(folder)}${newestOnly}${damage}` },
    parts: { read: parts.length, of: all.length },
  };
}

/** As `readParts`, for parts that follow one another and have the same interval. */
export function joinParts(
  files: RecordingParts,
  parts: readonly PartFile[],
  { until = Number.POSITIVE_INFINITY, last: each }: Pick<PartChoice, 'until' | 'last'> = {},
): Trace {
  const wanted = each === undefined ? undefined : { each, found: new Map() };
  const ends =
    wanted &&
    parts
      .toReversed()
      .map(({ path }) => files.read(path, wanted))
      .reverse();
  const store = new OneAtATime();
  const stretches: Stretch[] = [];
  let unfinished = false;
  for (const [i, part] of parts.entries()) {
    const trace = ends ? ends[i] : files.read(part.path);
    for (const trial of trace?.trials ?? []) {
      const last = stretches.at(-1);
      if (last?.isContinuedBy(trial, part.about.startedAt)) last.add(trial, part, !unfinished);
      else stretches.push(new Stretch(trial, part, until));
    }
    unfinished = trace?.unfinished ?? false;
  }
  const { damaged } = files;
  const { sortedAt: _, ...latest } = parts.at(-1)!.about;
  return {
    about: { ...latest, startedAt: parts[0]!.about.startedAt },
    trials: stretches.map((stretch) => stretch.trial(store)),
    unfinished,
    ...(damaged.length > 0 && { damaged }),
  };
}

/** With the same heartbeat interval as the last one. */
function newest(all: readonly PartFile[], files: RecordingParts, most: number): PartFile[] {
  const { interval } = all.at(-1)!.about;
  let heard = 0;
  const tooOld = all.findLastIndex(({ path, about }, i) => {
    if (Number.isFinite(most)) heard += files.heardIn(path);
    return i < all.length - 1 && (heard > most || about.interval !== interval);
  });
  return all.slice(tooOld + 1);
}

/** Parts that follow one another without a break. Their times count from the start of the first one. */
class Stretch {
  readonly #startedAt: number;
  /** Later heartbeats do not count. */
  readonly #until: number;
  readonly #senders = new Map<string, Joined>();
  readonly #marks: Trial['marks'][number][] = [];
  readonly #listened: Span[] = [];
  readonly #pauses: Span[] = [];
  readonly #gone: Gone[] = [];

  constructor(first: Trial, part: PartFile, until: number) {
    const { startedAt } = part.about;
    this.#startedAt = startedAt;
    this.#until = until - startedAt;
    this.add(first, part, false);
  }

  /** Whether it begins with the last heartbeat of a sender. */
  isContinuedBy({ observations }: Trial, startedAt: number): boolean {
    return observations.some(
      ({ link, from }) =>
        this.#senders.get(linkName(link))?.last === movedTime(from, startedAt - this.#startedAt),
    );
  }

  /** @param isSeamless whether the part before it was completed, which it is not on a full disk */
  add(trial: Trial, { about, began }: PartFile, isSeamless: boolean): void {
    const { observations, marks } = trial;
    const later = about.startedAt - this.#startedAt;
    const from = isSeamless ? this.#listened.at(-1)!.until - later : began - about.startedAt;
    this.#note(watchLogOf(trial, from), later);
    const seen = new Set<string>();
    for (const sender of this.#senders.values()) sender.rest();
    for (const observation of observations) {
      const name = linkName(observation.link);
      const sender = this.#senders.get(name) ?? new Joined(observation.link, observation.from + later);
      // only a sender that was forgotten begins again
      if (seen.has(name) && !trial.watch) this.#gone.push({ peer: observation.link.from, at: sender.last });
      seen.add(name);
      this.#senders.set(name, sender);
      sender.add(observation, later, this.#until);
    }
    for (const { at, text } of marks) this.#marks.push({ at: at + later, text });
  }

  #note({ listened, pauses, gone }: WatchLog, later: Ms): void {
    for (const { from, until } of listened.map((one) => movedSpan(one, later)))
      this.#listened.push({ from, until: Math.max(from, Math.min(until, this.#until)) });
    for (const pause of pauses) this.#pauses.push(movedSpan(pause, later));
    for (const one of gone) this.#gone.push({ ...one, at: one.at + later });
  }

  trial(store: OneAtATime): Trial {
    const observations = Array.from(this.#senders.values(), (one) => one.observation(store));
    const watch = { listened: this.#listened, pauses: this.#pauses, gone: this.#gone };
    return { observations, truth: [], marks: this.#marks, startedAt: this.#startedAt, watch };
  }
}

/** Times are whole microseconds, as in a file. */
function movedTime(time: Ms, by: Ms): Ms {
  return Math.round(1000 * (time + by)) / 1000;
}

/** Rows `from` to `to` (exclusive) of an observation in one part, and what to add to their times. */
interface Piece {
  readonly observation: Observation;
  readonly from: number;
  readonly to: number;
  readonly later: Ms;
}

/** What one observer received from one sender, in all parts. */
class Joined {
  readonly #link: Link;
  readonly #from: Ms;
  #until: Ms = 0;
  /** The last arrival. */
  last = Number.NEGATIVE_INFINITY;
  readonly #heard: Piece[] = [];
  readonly #lost: Piece[] = [];
  readonly #stalls: Span[] = [];

  constructor(link: Link, from: Ms) {
    this.#link = link;
    this.#from = from;
  }

  /** Another part begins. Unless the sender is in it, nobody knows when it stopped. */
  rest(): void {
    this.#until = this.last;
  }

  add(observation: Observation, later: Ms, end: Ms): void {
    const { heard, lost, until, stalls } = observation;
    const to = heard.at.findLastIndex((time) => movedTime(time, later) < end) + 1;
    // a part begins with the last heartbeat of the one before, so that it has the whole gap between them
    const from = heard.at.subarray(0, to).findIndex((time) => movedTime(time, later) > this.last);
    if (from >= 0) {
      this.#heard.push({ observation, from, to, later });
      this.last = movedTime(heard.at[to - 1]!, later);
    }
    if (lost.seq.length > 0) this.#lost.push({ observation, from: 0, to: lost.seq.length, later });
    this.#until = Math.max(Math.min(until + later, end), this.last);
    for (const stall of stalls) this.#stalls.push({ from: stall.from + later, until: stall.until + later });
  }

  observation(store: OneAtATime): Observation {
    const known = { link: this.#link, life: 0, from: this.#from, until: this.#until, stalls: this.#stalls };
    const rows = { heard: countOf(this.#heard), lost: countOf(this.#lost) };
    return store.observation({ ...known, opinions: [], rows }, () => {
      const { at: _, ...lost } = columnsOf(this.#lost, ({ lost }) => ({ ...lost, at: lost.sentAt }));
      return { heard: columnsOf(this.#heard, ({ heard }) => heard), lost };
    });
  }
}

function countOf(pieces: readonly Piece[]): number {
  return sumBy(pieces, ({ from, to }) => to - from);
}

function columnsOf(pieces: readonly Piece[], rowsOf: (observation: Observation) => Heard): Heard {
  const { at, seq, sentAt } = emptyColumns(countOf(pieces));
  let incarnation: Uint32Array | undefined;
  let next = 0;
  for (const { observation, from, to, later } of pieces) {
    const own = rowsOf(observation);
    seq.set(own.seq.subarray(from, to), next);
    if (own.incarnation) {
      incarnation ??= new Uint32Array(at.length);
      incarnation.set(own.incarnation.subarray(from, to), next);
    }
    for (let row = from; row < to; row++, next++) {
      at[next] = movedTime(own.at[row]!, later);
      sentAt[next] = movedTime(own.sentAt[row]!, later);
    }
  }
  return { at, seq, sentAt, ...(incarnation && { incarnation }) };
}
