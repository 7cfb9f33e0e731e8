/** Collects the probes of a log, link by link. Times are in microseconds. */
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { ScratchExtent, ScratchFile } from '../scratch.ts';
import { createProbeColumns, LOST, type ProbeColumns } from './columns.ts';
import { LabelTracker } from './labels.ts';

/** What a log says about one heartbeat, request or check. */
export interface Probe {
  readonly isLost: boolean;
  /** When the probe was sent, or when its reply arrived. Only a numbered probe may lack it. */
  readonly time?: number | undefined;
  /** The step in which the time is written, such as a second (default: the time is exact). */
  readonly resolution?: number | undefined;
  readonly latency?: number | undefined;
  readonly seq?: number | undefined;
  readonly incarnation?: number | undefined;
  readonly line?: number | undefined;
}

const NUMBERS_PER_PROBE = 5;
/** A series moves its probes to disk in blocks of this many numbers. */
const NUMBERS_PER_BLOCK = 2048 * NUMBERS_PER_PROBE;
/** A log with more links than this probably has times or numbers in its sender column. */
const MAX_LINKS = 65_535;
/** Almost four months at ten heartbeats a second. More than this means that the times were misread. */
const MAX_PROBES_PER_SERIES = 100_000_000;

/** The probes of one link from a time in which it was watched without a restart of the logger. */
export class ProbeSeries {
  /** Undefined if the log does not name the sender. */
  peer: string | undefined;
  observer: string | undefined;
  /** The interval, if the log states it. */
  interval: Ms | undefined;
  /** A known send time, from which all others follow by their numbers. Set it if the probes have no usable times. */
  schedule: { readonly seq: number; readonly time: number } | undefined;
  count = 0;
  /** The finest step in which a time is written. */
  resolution = Number.POSITIVE_INFINITY;
  readonly #scratch: ScratchFile;
  readonly #blocks: ScratchExtent[] = [];
  #pending: number[] = [];

  constructor(scratch: ScratchFile) {
    this.#scratch = scratch;
  }

  /** Probes may be added in any order. */
  add({ isLost, time, resolution = 0, latency, seq, incarnation, line = 0 }: Probe): void {
    const delay = isLost ? LOST : (latency ?? Number.NaN);
    this.#pending.push(time ?? Number.NaN, delay, seq ?? Number.NaN, incarnation ?? Number.NaN, line);
    this.count++;
    if (time !== undefined) this.resolution = Math.min(this.resolution, resolution);
    if (this.#pending.length < NUMBERS_PER_BLOCK) return;
    this.#blocks.push(this.#scratch.append(new Uint8Array(Float64Array.from(this.#pending).buffer)));
    this.#pending = [];
  }

  /** Returns the probes in the order in which they were added. */
  load(): ProbeColumns {
    const probes = createProbeColumns(this.count);
    let row = 0;
    for (const extent of [...this.#blocks, undefined]) {
      const block = extent ? new Float64Array(this.#scratch.read(extent)) : Float64Array.from(this.#pending);
      for (let i = 0; i < block.length; i += NUMBERS_PER_PROBE, row++) {
        probes.time[row] = block[i]!;
        probes.latency[row] = block[i + 1]!;
        probes.seq[row] = block[i + 2]!;
        probes.incarnation[row] = block[i + 3]!;
        probes.line[row] = block[i + 4]!;
      }
    }
    return probes;
  }
}

export class ProbeCollector {
  readonly series: ProbeSeries[] = [];
  readonly labels: LabelTracker = new LabelTracker();
  /** The times of rows that are no probes, at most one for each minute. */
  readonly otherRows: Map<number, number> = new Map();
  readonly #scratch: ScratchFile;
  readonly #byLink = new Map<string | undefined, ProbeSeries>();

  constructor(scratch: ScratchFile) {
    this.#scratch = scratch;
  }

  /** Returns the series of a link, and starts it if the link is new. */
  of(peer?: string, observer?: string): ProbeSeries {
    const key = observer === undefined ? peer : `${peer}\n${observer}`;
    return this.#byLink.getOrInsertComputed(key, () => {
      if (this.#byLink.size === MAX_LINKS)
        throw new FlatlineError('too-large', `the log has more than ${MAX_LINKS} links`);
      return this.start(peer, observer);
    });
  }

  /** Starts another series, even if its link already has one. */
  start(peer?: string, observer?: string, series: ProbeSeries = new ProbeSeries(this.#scratch)): ProbeSeries {
    series.peer = peer;
    series.observer = observer;
    this.series.push(series);
    return series;
  }

  /** Notes a row without a probe, which still shows that the logger was running. */
  addOtherRow(time: number): void {
    this.otherRows.set(Math.floor(time / (1000 * MINUTE)), time);
  }
}

/** Throws before a format generates an absurd number of probes. */
export function requireProbeCountWithinLimit(count: number, where: string): void {
  if (count <= MAX_PROBES_PER_SERIES) return;
  throw new FlatlineError('too-large', `the log would give over ${MAX_PROBES_PER_SERIES} heartbeats`, {
    where,
    fix: 'check the unit of the times, or increase --interval',
  });
}
