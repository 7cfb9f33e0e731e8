/** A recording for weeks: one trace per day, and the oldest are deleted. A gap that crosses midnight is in the later trace. */
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Link, Ms } from '../../base/model.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { hasRoom, makeFolder } from '../../base/util/files.ts';
import { formatDateIso } from '../../base/util/format-time.ts';
import { PART } from '../../trace/format.ts';
import { dateInName, RecordingParts, sortedAt } from '../../trace/parts.ts';
import type { RecorderOutput } from '../../trace/record/recorder.ts';
import type { Span } from '../../trace/timeline.ts';
import type { About, Gone } from '../../trace/trace.ts';
import { TraceWriter } from '../../trace/write.ts';

type Heartbeat = readonly [seq: number, sentAt: Ms, at: Ms, incarnation?: number];

interface Open {
  readonly link: Link;
  /** In the current trace; undefined until the peer is heard there. */
  number: number | undefined;
  last: Heartbeat | undefined;
}

export interface Rolling {
  readonly folder: string;
  readonly about: Omit<About, 'name' | 'startedAt'>;
  /** Time 0 of the recorder, in ms since 1970. */
  readonly startedAt: number;
  readonly every: Ms;
  /** Bytes of all traces together. */
  readonly most: number;
  /** Traces that ended longer ago are deleted (default: none). */
  readonly keep?: Ms;
  /** From when on the watch listens, and until when it has so far. Each trace notes its part of that time, also if no heartbeat comes. */
  readonly listens?: { readonly from: Ms; until(): Ms };
  /** Nothing can be recorded, or it can again. */
  readonly trouble?: (at: Ms, problem: FlatlineError | undefined) => void;
}

/** After so many intervals without a heartbeat, nobody knows whether the peer is still there. */
const SILENT_INTERVALS = 10;
/** A trace ends early if it would fill so much of the allowed space: then there is something older to delete. */
const LARGEST_SHARE = 1 / 8;

export class RollingTrace implements RecorderOutput {
  readonly #how: Rolling;
  #startedAt: number;
  readonly #open = new Map<number, Open>();
  #opened = 0;
  #stalls: Span[] = [];
  #writer: TraceWriter | undefined;
  #path = '';
  #about: Rolling['about'];
  /** Heartbeats that wait until it is known how often they come. */
  #held: (readonly [observation: number, heartbeat: Heartbeat])[] | undefined;
  /** On the recorder's clock. */
  #start: Ms = 0;
  #end: Ms = 0;
  #now: Ms = 0;
  /** Since when the current trace, or else the next one, has all that was heard. Undefined while nothing can be recorded. */
  #since: Ms | undefined;
  /** Until when the current trace says so. */
  #noted: Ms | undefined;
  /** Peers that were forgotten since then. */
  #gone: Gone[] = [];
  /** The place of the newest trace among those of the folder, and whether its date says so. */
  #place: { readonly sortedAt: number; readonly isByDate: boolean };
  /** Why nothing is recorded at the moment. */
  #problem: FlatlineError | undefined;
  /** Whether it is worth a try. */
  #hasRoom = true;

  constructor(how: Rolling) {
    this.#how = how;
    this.#startedAt = how.startedAt;
    this.#about = how.about;
    makeFolder(how.folder);
    this.#deleteOldest();
    this.#since = how.listens?.from;
    const newest = new RecordingParts(how.folder).all.at(-1);
    this.#place = { sortedAt: newest && how.listens ? sortedAt(newest) : 0, isByDate: true };
  }

  /** It took until now to open the ports. */
  listensFrom(now: Ms): void {
    if (this.#since !== undefined) this.#since = now;
  }

  forgot(gone: Gone): void {
    this.#gone.push(gone);
  }

  /** Writes nothing until `release`: the description of a trace has its interval. */
  hold(): void {
    this.#held = [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const [observation, heartbeat] of held) this.heard(observation, ...heartbeat);
  }

  describe(about: Rolling['about']): void {
    // a trace has one interval
    if (about.interval !== this.#about.interval) this.#endTrace(this.#latest());
    this.#about = about;
    this.#orStop(() => this.#writer?.describe(this.#aboutTrace()));
  }

  /** The clock of this machine was set, so another trace begins. @param startedAt time 0 of the recorder */
  dateIs(startedAt: number): void {
    this.#endTrace(this.#latest());
    if (this.#since !== undefined && !this.#held) this.#since = this.#latest();
    this.#startedAt = startedAt;
  }

  startObservation(link: Link): number {
    this.#open.set(this.#opened, { link, number: undefined, last: undefined });
    return this.#opened++;
  }

  heard(observation: number, ...heartbeat: Heartbeat): void {
    const open = this.#open.get(observation)!;
    this.#now = heartbeat[2];
    if (this.#held) {
      this.#held.push([observation, heartbeat]);
      return;
    }
    this.#orStop(() => {
      const writer = this.#writerAt(this.#now);
      if (!writer) return;
      if (open.number === undefined) {
        const first = open.last ?? heartbeat;
        // the last one of the day before starts the first gap of this day
        open.number = writer.startObservation(open.link, Math.max(0, first[2] - this.#start));
        if (open.last && open.last[2] >= this.#start) this.#write(open.number, open.last);
      }
      this.#write(open.number, heartbeat);
    });
    open.last = heartbeat;
  }

  lost(observation: number, seq: number, sentAt: Ms): void {
    const { number } = this.#open.get(observation)!;
    if (number !== undefined) this.#orStop(() => this.#writer?.lost(number, seq, sentAt - this.#start));
  }

  events({ marks = [] }: Parameters<TraceWriter['events']>[0]): void {
    const own = marks.map(({ at, text }) => ({ at: at - this.#start, text }));
    this.#orStop(() => this.#writer?.events({ marks: own }));
  }

  paused(from: Ms, until: Ms): void {
    this.#stalls.push({ from, until });
    this.#orStop(() => this.#writer?.paused(from - this.#start, until - this.#start));
  }

  ended(observation: number, until: Ms): void {
    this.release();
    const { number } = this.#open.get(observation)!;
    this.#open.delete(observation);
    if (number !== undefined) this.#orStop(() => this.#endObservation(number, until));
  }

  flush(): void {
    const { most, folder, listens, trouble } = this.#how;
    this.#orStop(() => {
      if (listens && !this.#held && this.#latest() !== this.#since) this.#writerAt(this.#latest());
      if (!this.#writer) return;
      this.#save(this.#latest());
      if (this.#problem) trouble?.(this.#latest(), undefined);
      this.#problem = undefined;
      if (statSync(`${this.#path}${PART}`).size > most * LARGEST_SHARE) this.#endTrace(this.#latest());
    });
    if (!this.#hasRoom) this.#hasRoom = hasRoom(folder);
  }

  finish(): void {
    this.#orStop(() => this.#writer?.finish());
    this.#writer = undefined;
  }

  #latest(): Ms {
    return Math.max(this.#now, this.#how.listens?.until() ?? 0);
  }

  #save(now: Ms): void {
    this.#writer!.flush();
    if (!this.#how.listens || (now === this.#noted && this.#gone.length === 0)) return;
    const gone = this.#gone.map((one) => ({ ...one, at: one.at - this.#start }));
    this.#writer!.listened({ from: this.#since! - this.#start, until: now - this.#start }, gone);
    this.#noted = now;
    this.#gone = [];
  }

  /** After an error, it goes on without recording. */
  #orStop(work: () => void): void {
    try {
      work();
    } catch (thrown) {
      const error = problemOf(thrown, this.#how.folder);
      this.#writer?.abandon();
      this.#writer = undefined;
      this.#hasRoom = false;
      this.#since = undefined;
      for (const open of this.#open.values()) open.number = undefined;
      if (this.#problem) return;
      this.#problem = error;
      this.#how.trouble?.(this.#latest(), error);
    }
  }

  #write(number: number, [seq, sentAt, at, incarnation]: Heartbeat): void {
    this.#writer!.heard(number, seq, sentAt - this.#start, at - this.#start, incarnation);
  }

  #writerAt(at: Ms): TraceWriter | undefined {
    if (!this.#hasRoom) return undefined;
    if (this.#writer && at < this.#end) return this.#writer;
    this.#endTrace(at);
    if (!this.#hasRoom) return undefined;
    const { every, folder } = this.#how;
    // a little earlier, so that the last heartbeats of the day before fit in
    const earliest = Array.from(this.#open.values(), ({ last }) => last?.[2] ?? at).filter(
      (last) => last > at - every / 10,
    );
    this.#since ??= at;
    const first = this.#how.listens ? Math.min(this.#since, at) : at;
    this.#start = Math.floor(earliest.reduce((least, last) => Math.min(least, last), first));
    this.#end = (Math.floor((this.#startedAt + at) / every) + 1) * every - this.#startedAt;
    this.#stalls = this.#stalls.filter(({ until }) => until > this.#start);
    this.#path = newPath(folder, this.#startedAt + at);
    const began = Math.max(this.#startedAt + this.#start, dateInName(this.#path)!);
    const place = Math.max(began, this.#place.sortedAt + 1);
    this.#place = { sortedAt: place, isByDate: place === began };
    this.#writer = new TraceWriter(this.#path, this.#aboutTrace());
    this.#noted = undefined;
    for (const { from, until } of this.#stalls) this.#writer.paused(from - this.#start, until - this.#start);
    return this.#writer;
  }

  /** Another one begins with the next heartbeat. */
  #endTrace(at: Ms): void {
    if (!this.#writer) return;
    const silent = SILENT_INTERVALS * this.#about.interval;
    this.#orStop(() => {
      for (const open of this.#open.values()) {
        const last = open.last?.[2] ?? at;
        if (open.number !== undefined) this.#endObservation(open.number, at - last > silent ? last : at);
        open.number = undefined;
      }
      this.#save(at);
      this.#since = at;
    });
    this.finish();
    this.#orStop(() => this.#deleteOldest());
  }

  #endObservation(number: number, until: Ms): void {
    const stalls = this.#stalls
      .filter((stall) => stall.from < until)
      .map((stall) => ({ from: stall.from - this.#start, until: stall.until - this.#start }));
    this.#writer?.ended(number, Math.max(0, until - this.#start), stalls);
  }

  #aboutTrace(): About {
    const startedAt = this.#startedAt + this.#start;
    const { isByDate, sortedAt } = this.#place;
    return { ...this.#about, name: nameOf(startedAt), startedAt, ...(!isByDate && { sortedAt }) };
  }

  #deleteOldest(): void {
    const { folder, most, keep = Number.POSITIVE_INFINITY } = this.#how;
    const now = this.#startedAt + this.#now;
    let total = 0;
    for (const file of tracesOfDays(folder).reverse()) {
      total += statSync(file).size;
      if (total > most || now - dateInName(file)! > keep + this.#how.every) rmSync(file);
    }
  }
}

/** Paths, in order of time. */
export function tracesOfDays(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => dateInName(name) !== undefined);
  // without their ends, a second one of the same second comes after the first
  const start = (name: string): string => name.slice(0, name.indexOf('.'));
  return names.sort((a, b) => (start(a) < start(b) ? -1 : 1)).map((name) => join(folder, name));
}

function nameOf(date: number): string {
  return formatDateIso(date).replaceAll(':', '-');
}

/** Two can begin in the same second, and clocks can be set back. */
function newPath(folder: string, date: number): string {
  const path = join(folder, nameOf(date));
  for (let copy = 1; ; copy++) {
    const own = `${path}${copy === 1 ? '' : `-${copy}`}.fltrace`;
    if (!existsSync(own) && !existsSync(`${own}${PART}`)) return own;
  }
}

/** Whatever the system says about the folder is a problem of the user. Anything else is a bug. */
function problemOf(error: unknown, folder: string): FlatlineError {
  if (error instanceof FlatlineError) return error;
  if (!(error instanceof Error && 'syscall' in error)) throw error;
  return new FlatlineError('write-failed', messageOf(error), { where: folder, cause: error });
}
