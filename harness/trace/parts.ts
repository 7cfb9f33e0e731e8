/** A recording in parts, one after the other, such as the folder of a watch with its trace for each day. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Link, linkName, type Ms } from '../base/model.ts';
import { firstFrom } from '../base/stats/arrays.ts';
import { FlatlineError } from '../base/util/errors.ts';
import type { DamagedFile } from './damage.ts';
import { movedSpan, watchLogOf } from './one-recording.ts';
import { type Packed, packedColumns, unpackInto } from './packed.ts';
import { type LastHeartbeats, readTrace, TraceFile } from './read.ts';
import type { Span } from './timeline.ts';
import {
  type About,
  type Gone,
  type Heard,
  type Lost,
  type Observation,
  sharedFloats,
  sharedInts,
  type Trace,
  type Trial,
  type WatchLog,
} from './trace.ts';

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

  /** Undefined if it is damaged. Takes what `readTrace` takes. */
  read(path: string, together: number, last?: LastHeartbeats): Trace | undefined {
    const trace = this.#orDamaged(path, () => readTrace(current(path), together, last));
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
 * Its parts as one trace. What was recorded without a break is one trial, in which a gap between two parts counts once. Heartbeats stay packed,
 * and one observation at a time is unpacked.
 * @param together see `readTrace`
 */
export function readParts(folder: string, together: number, choice: PartChoice = {}): Trace {
  const { from = 0, until = Number.POSITIVE_INFINITY, most = MOST_HEARTBEATS } = choice;
  const files = new RecordingParts(folder);
  const all = files.all.filter(
    ({ about, began }, i, { [i + 1]: next }) =>
      about.startedAt < until && (!next || next.began > from || next.began < began),
  );
  if (files.all.length === 0 && files.problem) throw files.problem;
  if (all.length === 0)
    throw new FlatlineError('not-enough-data', 'nothing was recorded in this time', { where: folder });
  const parts = newest(all, files, choice.last === undefined ? most : Number.POSITIVE_INFINITY);
  const trace = joinParts(files, parts, together, choice);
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
  together: number,
  { until = Number.POSITIVE_INFINITY, last: each }: Pick<PartChoice, 'until' | 'last'> = {},
): Trace {
  const wanted = each === undefined ? undefined : { each, found: new Map() };
  const ends =
    wanted &&
    parts
      .toReversed()
      .map(({ path }) => files.read(path, together, wanted))
      .reverse();
  const unpacked = new Unpacked();
  const stretches: Stretch[] = [];
  let unfinished = false;
  for (const [i, part] of parts.entries()) {
    const trace = ends ? ends[i] : files.read(part.path, together);
    for (const trial of trace?.trials ?? []) {
      const last = stretches.at(-1);
      if (last?.isContinuedBy(trial, part.about.startedAt)) last.add(trial, part, !unfinished);
      else stretches.push(new Stretch(trial, part, until, unpacked));
    }
    unfinished = trace?.unfinished ?? false;
  }
  const { damaged } = files;
  const { sortedAt: _, ...latest } = parts.at(-1)!.about;
  return {
    about: { ...latest, startedAt: parts[0]!.about.startedAt },
    trials: stretches.map((stretch) => stretch.trial()),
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
  readonly #unpacked: Unpacked;
  readonly #senders = new Map<string, Joined>();
  readonly #marks: Trial['marks'][number][] = [];
  readonly #listened: Span[] = [];
  readonly #pauses: Span[] = [];
  readonly #gone: Gone[] = [];

  constructor(first: Trial, part: PartFile, until: number, unpacked: Unpacked) {
    const { startedAt } = part.about;
    this.#startedAt = startedAt;
    this.#until = until - startedAt;
    this.#unpacked = unpacked;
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

  trial(): Trial {
    const observations = Array.from(this.#senders.values(), (one) => one.observation(this.#unpacked));
    const watch = { listened: this.#listened, pauses: this.#pauses, gone: this.#gone };
    return { observations, truth: [], marks: this.#marks, startedAt: this.#startedAt, watch };
  }
}

/** Times are whole microseconds, as in a file. */
function movedTime(time: Ms, by: Ms): Ms {
  return Math.round(1000 * (time + by)) / 1000;
}

function moved(times: Float64Array, by: Ms): Float64Array {
  return times.map((time) => movedTime(time, by));
}

interface Rows {
  readonly count: number;
  readonly packed: Packed;
  readonly incarnation?: Uint32Array | undefined;
}

/** What one observer received from one sender, in all parts. */
class Joined {
  readonly #link: Link;
  readonly #from: Ms;
  #until: Ms = 0;
  /** The last arrival. */
  last = Number.NEGATIVE_INFINITY;
  readonly #heard: Rows[] = [];
  readonly #lost: Rows[] = [];
  readonly #stalls: Span[] = [];

  constructor(link: Link, from: Ms) {
    this.#link = link;
    this.#from = from;
  }

  /** Another part begins. Unless the sender is in it, nobody knows when it stopped. */
  rest(): void {
    this.#until = this.last;
  }

  add({ heard, lost, until, stalls }: Observation, later: Ms, end: Ms): void {
    const all = moved(heard.at, later);
    const at = all.subarray(0, firstFrom(all, end));
    // a part begins with the last heartbeat of the one before, so that it has the whole gap between them
    const first = at.findIndex((time) => time > this.last);
    if (first >= 0) {
      this.#heard.push(
        rowsOf({
          at: at.subarray(first),
          seq: heard.seq.subarray(first, at.length),
          sentAt: moved(heard.sentAt.subarray(first, at.length), later),
          incarnation: heard.incarnation?.subarray(first, at.length),
        }),
      );
      this.last = at.at(-1)!;
    }
    if (lost.seq.length > 0) {
      const sentAt = moved(lost.sentAt, later);
      this.#lost.push(rowsOf({ at: sentAt, seq: lost.seq, sentAt }));
    }
    this.#until = Math.max(Math.min(until + later, end), this.last);
    for (const stall of stalls) this.#stalls.push({ from: stall.from + later, until: stall.until + later });
  }

  observation(unpacked: Unpacked): Observation {
    const rowsOfThis = (): Pick<Observation, 'heard' | 'lost'> => unpacked.of(this);
    return {
      ...{ link: this.#link, life: 0, from: this.#from, until: this.#until },
      ...{ stalls: this.#stalls, opinions: [] },
      rows: { heard: countOf(this.#heard), lost: countOf(this.#lost) },
      get heard() {
        return rowsOfThis().heard;
      },
      get lost() {
        return rowsOfThis().lost;
      },
    };
  }

  unpack(): Pick<Observation, 'heard' | 'lost'> {
    const { at: _, ...lost } = columnsOf(this.#lost);
    return { heard: columnsOf(this.#heard), lost };
  }
}

function rowsOf({
  incarnation,
  ...columns
}: Omit<Heard, 'incarnation'> & { readonly incarnation?: Uint32Array | undefined }): Rows {
  return { count: columns.at.length, packed: packedColumns(columns)!, incarnation };
}

function countOf(parts: readonly Rows[]): number {
  return parts.reduce((sum, { count }) => sum + count, 0);
}

function columnsOf(parts: readonly Rows[]): Heard & Lost {
  const count = countOf(parts);
  const [at, seq, sentAt] = [sharedFloats(count), sharedInts(count), sharedFloats(count)];
  const incarnation = parts.some((part) => part.incarnation) ? sharedInts(count) : undefined;
  let next = 0;
  for (const { count: rows, packed, incarnation: lives } of parts) {
    const to = next + rows;
    unpackInto(
      { at: at.subarray(next, to), seq: seq.subarray(next, to), sentAt: sentAt.subarray(next, to) },
      packed,
      0,
    );
    if (lives) incarnation!.set(lives, next);
    next = to;
  }
  return { at, seq, sentAt, ...(incarnation && { incarnation }) };
}

/** The heartbeats of one sender. Those of all would not fit into memory. */
class Unpacked {
  #sender: Joined | undefined;
  #rows: Pick<Observation, 'heard' | 'lost'> | undefined;

  of(sender: Joined): Pick<Observation, 'heard' | 'lost'> {
    if (this.#sender !== sender || !this.#rows) {
      this.#rows = undefined;
      [this.#sender, this.#rows] = [sender, sender.unpack()];
    }
    return this.#rows;
  }
}
