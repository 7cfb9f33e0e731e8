/**
 * Reads a directory of consecutive trace files (parts) as one trace, such as the daily files of `flatline
 * watch`.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Link, linkName, type Ms } from '../base/model/cluster.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { FlatlineError } from '../base/util/errors.ts';
import type { DamagedFile } from './damage.ts';
import type { RecentHeartbeatsQuery } from './decode.ts';
import { getWatchLog, shiftSpan } from './one-recording.ts';
import { readTrace, TraceFileReader } from './read.ts';
import { allocateHeartbeatColumns, SingleEntryCache } from './store.ts';
import type { TimeSpan } from './timeline.ts';
import type {
  ForgottenPeerEvent,
  Observation,
  ReceivedHeartbeats,
  Trace,
  TraceMetadata,
  Trial,
  WatchActivityLog,
} from './trace.ts';

/**
 * The most heartbeats to read from a directory of trace files, to limit memory. Older files are left out. The
 * limit equals eleven days of a hundred peers that each send one heartbeat per second.
 */
export const MAX_LOADED_HEARTBEATS = 100_000_000;

export interface TracePartFile {
  readonly path: string;
  readonly about: TraceMetadata & { readonly startedAt: number };
  /**
   * When the file was created, in ms since 1970. Time 0 of the trace can be hours earlier, because a file
   * starts by repeating each peer's last heartbeat from the previous file.
   */
  readonly began: number;
}

/**
 * Parses the date in the file name that `flatline watch` gives a trace. Returns ms since 1970, or undefined
 * if the name has no date.
 */
export function parseDateInFileName(path: string): number | undefined {
  const [, day, time] = /(\d{4}-\d\d-\d\d)T(\d\d-\d\d-\d\d)(?:-\d+)?\.fltrace(?:\.part)?$/.exec(path) ?? [];
  return time === undefined ? undefined : Date.parse(`${day}T${time.replaceAll('-', ':')}Z`);
}

/** Returns the date by which a trace file is sorted among the others in its directory. */
export function getPartSortTime({ about, began }: TracePartFile): number {
  return about.sortedAt ?? began;
}

/**
 * The trace files of a directory. Damaged files are skipped and reported, because the other files are still
 * usable.
 */
export class TracePartsFolder {
  /**
   * The trace files in chronological order. Traces without a start date and traces of scenarios are excluded.
   */
  readonly all: readonly TracePartFile[];
  readonly #damaged = new Map<string, FlatlineError>();

  constructor(folder: string) {
    const names = readdirSync(folder).filter((name) => /\.fltrace(\.part)?$/.test(name));
    this.all = names
      .flatMap((name): TracePartFile[] => {
        const path = join(folder, name);
        const file = this.#readOrRecordDamage(path, () => new TraceFileReader(resolveCurrentPath(path)));
        if (!file) return [];
        file.close();
        const { startedAt } = file.about;
        if (file.run || startedAt === undefined) return [];
        const dateFromName = file.about.watched ? parseDateInFileName(name) : undefined;
        return [{ path, about: { ...file.about, startedAt }, began: Math.max(startedAt, dateFromName || 0) }];
      })
      .sort((a, b) => getPartSortTime(a) - getPartSortTime(b) || a.path.length - b.path.length);
  }

  /**
   * Reads one trace file, or returns undefined if it is damaged. Heartbeats stay compressed in memory even
   * for a small file, because many files may be loaded at once.
   */
  read(path: string, last?: RecentHeartbeatsQuery): Trace | undefined {
    const trace = this.#readOrRecordDamage(path, () =>
      readTrace(resolveCurrentPath(path), { last, isPacked: true }),
    );
    for (const { problem } of trace?.damaged ?? [])
      this.#damaged.set(path, new FlatlineError('invalid-file', problem, { where: path }));
    return trace;
  }

  /** Counts the received heartbeats of a trace file without decoding them. */
  heardIn(path: string): number {
    return (
      this.#readOrRecordDamage(path, () => {
        const file = new TraceFileReader(resolveCurrentPath(path));
        try {
          return file.countHeard();
        } finally {
          file.close();
        }
      }) ?? 0
    );
  }

  /** The damaged files found so far. */
  get damaged(): DamagedFile[] {
    return Array.from(this.#damaged, ([path, { message }]) => ({ file: basename(path), problem: message }));
  }

  /** The error of the first damaged file, which explains why a directory has no readable traces. */
  get problem(): FlatlineError | undefined {
    return [...this.#damaged.values()][0];
  }

  #readOrRecordDamage<T>(path: string, read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      // Only `invalid-file` means damage. Other errors mean that the file was just created, or has expired
      // and was deleted.
      if (error.code === 'invalid-file') this.#damaged.set(path, error);
      return undefined;
    }
  }
}

/**
 * Returns the current path of a trace file. A running `flatline watch` can finish the file at any time, which
 * drops the `.part` suffix.
 */
function resolveCurrentPath(path: string): string {
  return existsSync(path) ? path : path.replace(/\.part$/, '');
}

/**
 * Selects the trace files to read from a directory. By default, the newest files are read, up to
 * `MAX_LOADED_HEARTBEATS`.
 */
interface PartChoice {
  /**
   * The start of the period, in ms since 1970. The file that was being written at that time is read from its
   * beginning.
   */
  readonly from?: number;
  readonly until?: number;
  /** The maximum total number of heartbeats to read. */
  readonly most?: number;
  /** If set, only the most recent heartbeats are read: at least this many per sender. */
  readonly last?: number;
}

/**
 * Reads the trace files of a directory as one trace. Files that were recorded without interruption form one
 * trial, in which a gap that spans two files counts once.
 */
export function readTraceParts(folder: string, choice: PartChoice = {}): Trace {
  const { from = 0, until = Number.POSITIVE_INFINITY, most: maxHeartbeats = MAX_LOADED_HEARTBEATS } = choice;
  const files = new TracePartsFolder(folder);
  const partsInPeriod = files.all.filter(
    ({ about, began }, i, { [i + 1]: next }) =>
      about.startedAt < until && (!next || next.began > from || next.began < began),
  );
  if (files.all.length === 0 && files.problem) throw files.problem;
  if (partsInPeriod.length === 0)
    throw new FlatlineError('not-enough-data', 'nothing was recorded in this period', { where: folder });
  const parts = selectNewestParts(
    partsInPeriod,
    files,
    choice.last === undefined ? maxHeartbeats : Number.POSITIVE_INFINITY,
  );
  const trace = joinTraceParts(files, parts, choice);
  if (trace.trials.length === 0 && files.problem) throw files.problem;
  const damage = (trace.damaged ?? []).map(({ file }) => `, with damage in ${file}`).join('');
  const newestOnly =
    parts.length < partsInPeriod.length
      ? `, the newest ${parts.length} of ${partsInPeriod.length} traces`
      : '';
  return {
    ...trace,
    about: { ...trace.about, name: `${basename(folder)}${newestOnly}${damage}` },
    parts: { read: parts.length, of: partsInPeriod.length },
  };
}

/**
 * Joins consecutive trace files with the same heartbeat interval into one trace, as `readTraceParts` does for
 * a directory.
 */
export function joinTraceParts(
  files: TracePartsFolder,
  parts: readonly TracePartFile[],
  { until = Number.POSITIVE_INFINITY, last: each }: Pick<PartChoice, 'until' | 'last'> = {},
): Trace {
  const wanted = each === undefined ? undefined : { each, found: new Map() };
  const tails =
    wanted &&
    parts
      .toReversed()
      .map(({ path }) => files.read(path, wanted))
      .reverse();
  const store = new SingleEntryCache();
  const stretches: ContinuousParts[] = [];
  let unfinished = false;
  for (const [i, part] of parts.entries()) {
    const trace = tails ? tails[i] : files.read(part.path);
    for (const trial of trace?.trials ?? []) {
      const last = stretches.at(-1);
      if (last?.isContinuedBy(trial, part.about.startedAt)) last.add(trial, part, !unfinished);
      else stretches.push(new ContinuousParts(trial, part, until));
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

/**
 * Returns the newest trace files that fit within the heartbeat limit and have the same heartbeat interval as
 * the last file.
 */
function selectNewestParts(
  parts: readonly TracePartFile[],
  files: TracePartsFolder,
  maxHeartbeats: number,
): TracePartFile[] {
  const { interval } = parts.at(-1)!.about;
  let heard = 0;
  const tooOld = parts.findLastIndex(({ path, about }, i) => {
    if (Number.isFinite(maxHeartbeats)) heard += files.heardIn(path);
    return i < parts.length - 1 && (heard > maxHeartbeats || about.interval !== interval);
  });
  return parts.slice(tooOld + 1);
}

/**
 * A sequence of trace files that were recorded without interruption. Times are relative to the start of the
 * first file.
 */
class ContinuousParts {
  readonly #startedAt: number;
  /** The cut-off time. Heartbeats after it are dropped. */
  readonly #until: number;
  readonly #senders = new Map<string, JoinedObservation>();
  readonly #marks: Trial['marks'][number][] = [];
  readonly #listened: TimeSpan[] = [];
  readonly #pauses: TimeSpan[] = [];
  readonly #gone: ForgottenPeerEvent[] = [];

  constructor(first: Trial, part: TracePartFile, until: number) {
    const { startedAt } = part.about;
    this.#startedAt = startedAt;
    this.#until = until - startedAt;
    this.add(first, part, false);
  }

  /**
   * Returns whether a trial directly continues these trace files. It does if it begins by repeating the last
   * heartbeat of one of their senders.
   */
  isContinuedBy({ observations }: Trial, startedAt: number): boolean {
    return observations.some(
      ({ link, from }) =>
        this.#senders.get(linkName(link))?.last === shiftTime(from, startedAt - this.#startedAt),
    );
  }

  /**
   * Appends the trial of the next trace file.
   * @param isSeamless whether the previous file was finished, which is not the case if the disk was full
   */
  add(trial: Trial, { about, began }: TracePartFile, isSeamless: boolean): void {
    const { observations, marks } = trial;
    const later = about.startedAt - this.#startedAt;
    const from = isSeamless ? this.#listened.at(-1)!.until - later : began - about.startedAt;
    this.#addWatchLog(getWatchLog(trial, from), later);
    const seen = new Set<string>();
    for (const sender of this.#senders.values()) sender.rest();
    for (const observation of observations) {
      const name = linkName(observation.link);
      const sender =
        this.#senders.get(name) ?? new JoinedObservation(observation.link, observation.from + later);
      // A sender has a second observation in one file only if `flatline watch` had dropped it as gone.
      if (seen.has(name) && !trial.watch) this.#gone.push({ peer: observation.link.from, at: sender.last });
      seen.add(name);
      this.#senders.set(name, sender);
      sender.add(observation, later, this.#until);
    }
    for (const { at, text } of marks) this.#marks.push({ at: at + later, text });
  }

  #addWatchLog({ listened, pauses, gone }: WatchActivityLog, later: Ms): void {
    for (const { from, until } of listened.map((span) => shiftSpan(span, later)))
      this.#listened.push({ from, until: Math.max(from, Math.min(until, this.#until)) });
    for (const pause of pauses) this.#pauses.push(shiftSpan(pause, later));
    for (const departure of gone) this.#gone.push({ ...departure, at: departure.at + later });
  }

  trial(store: SingleEntryCache): Trial {
    const observations = Array.from(this.#senders.values(), (sender) => sender.observation(store));
    const watch = { listened: this.#listened, pauses: this.#pauses, gone: this.#gone };
    return { observations, truth: [], marks: this.#marks, startedAt: this.#startedAt, watch };
  }
}

/** Shifts a time and rounds it to whole microseconds, the precision of a trace file. */
function shiftTime(time: Ms, offset: Ms): Ms {
  return Math.round(1000 * (time + offset)) / 1000;
}

/**
 * Rows `from` to `to` (exclusive) of an observation in one trace file. `later` is the offset to add to their
 * times.
 */
interface RowRange {
  readonly observation: Observation;
  readonly from: number;
  readonly to: number;
  readonly later: Ms;
}

/** Collects the heartbeats that one observer received from one sender across all trace files. */
class JoinedObservation {
  readonly #link: Link;
  readonly #from: Ms;
  #until: Ms = 0;
  /** The time of the last arrival. */
  last = Number.NEGATIVE_INFINITY;
  readonly #heard: RowRange[] = [];
  readonly #lost: RowRange[] = [];
  readonly #stalls: TimeSpan[] = [];

  constructor(link: Link, from: Ms) {
    this.#link = link;
    this.#from = from;
  }

  /**
   * Ends the observation at its last arrival. Called when the next trace file begins: if the sender is
   * missing from that file, it is unknown when the sender stopped.
   */
  rest(): void {
    this.#until = this.last;
  }

  add(observation: Observation, later: Ms, end: Ms): void {
    const { heard, lost, until, stalls } = observation;
    const to = heard.at.findLastIndex((time) => shiftTime(time, later) < end) + 1;
    // A trace file repeats the last heartbeat of the previous file, so that it contains the whole gap between
    // them. Skip that repeat.
    const from = heard.at.subarray(0, to).findIndex((time) => shiftTime(time, later) > this.last);
    if (from >= 0) {
      this.#heard.push({ observation, from, to, later });
      this.last = shiftTime(heard.at[to - 1]!, later);
    }
    if (lost.seq.length > 0) this.#lost.push({ observation, from: 0, to: lost.seq.length, later });
    this.#until = Math.max(Math.min(until + later, end), this.last);
    for (const stall of stalls) this.#stalls.push({ from: stall.from + later, until: stall.until + later });
  }

  observation(store: SingleEntryCache): Observation {
    const metadata = {
      link: this.#link,
      life: 0,
      from: this.#from,
      until: this.#until,
      stalls: this.#stalls,
    };
    const rows = { heard: countRows(this.#heard), lost: countRows(this.#lost) };
    return store.observation({ ...metadata, opinions: [], rows }, () => {
      const { at: _, ...lost } = concatColumns(this.#lost, ({ lost }) => ({ ...lost, at: lost.sentAt }));
      return { heard: concatColumns(this.#heard, ({ heard }) => heard), lost };
    });
  }
}

function countRows(pieces: readonly RowRange[]): number {
  return sumBy(pieces, ({ from, to }) => to - from);
}

function concatColumns(
  pieces: readonly RowRange[],
  selectColumns: (observation: Observation) => ReceivedHeartbeats,
): ReceivedHeartbeats {
  const { at, seq, sentAt } = allocateHeartbeatColumns(countRows(pieces));
  let incarnation: Uint32Array | undefined;
  let next = 0;
  for (const { observation, from, to, later } of pieces) {
    const source = selectColumns(observation);
    seq.set(source.seq.subarray(from, to), next);
    if (source.incarnation) {
      incarnation ??= new Uint32Array(at.length);
      incarnation.set(source.incarnation.subarray(from, to), next);
    }
    for (let row = from; row < to; row++, next++) {
      at[next] = shiftTime(source.at[row]!, later);
      sentAt[next] = shiftTime(source.sentAt[row]!, later);
    }
  }
  return { at, seq, sentAt, ...(incarnation && { incarnation }) };
}
