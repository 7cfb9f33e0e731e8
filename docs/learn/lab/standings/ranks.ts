/** Who is good on which network, at which speed. */
import {
  type MeasuredCandidate,
  PUBLISHED,
  STEPS,
  type Standings,
  SYSTEM,
} from '../../../../harness/dev/standings/data.ts';
import { networks, titles } from './names.ts';

/** A setting of a detector, as it was measured. Times in ms. */
export interface Shown {
  readonly candidate: string;
  readonly settings: string;
  readonly p50: number;
  readonly p99: number;
  readonly count: number;
  readonly perDay: number;
  readonly low: number;
  readonly high: number;
}

interface Ranked {
  readonly candidate: string;
  readonly best: Shown;
  /** Its interval overlaps that of the best. */
  readonly isEqual: boolean;
}

export interface Ranking {
  /** The most reliable first. */
  readonly fast: readonly Ranked[];
  /** Of all detectors but φ accrual as published, whose settings are all shown. */
  readonly best: Shown | undefined;
  /** How many detectors are as good as the best. */
  readonly equal: number;
}

/** A few milliseconds more than a limit do not count. */
export const SLACK = 50;

export class Board {
  readonly data: Standings;
  readonly networks: readonly string[];
  /** Names of detectors. */
  readonly detectors: readonly string[];
  /** Names as in `system:akka`. */
  readonly systems: readonly string[];
  readonly #results: ReadonlyMap<string, MeasuredCandidate>;
  readonly #shown = new Map<string, readonly Shown[]>();

  constructor(data: Standings) {
    this.data = data;
    this.#results = new Map(data.results.map((one) => [`${one.network} ${one.candidate}`, one]));
    const has = new Set(data.results.map(({ network }) => network));
    this.networks = Object.keys(networks).filter((name) => has.has(name));
    const candidates = [...new Set(data.results.map(({ candidate }) => candidate))];
    const known = Object.keys(titles).filter((name) => candidates.includes(name));
    const others = candidates.filter(
      (name) => !known.includes(name) && name !== STEPS && !name.startsWith(SYSTEM),
    );
    this.detectors = [...known, ...others];
    this.systems = candidates.filter((name) => name.startsWith(SYSTEM));
  }

  result(network: string, candidate: string): MeasuredCandidate | undefined {
    return this.#results.get(`${network} ${candidate}`);
  }

  /** From fast to patient. */
  points(network: string, candidate: string): readonly Shown[] {
    const name = `${network} ${candidate}`;
    const known = this.#shown.get(name) ?? shownFrom(this.#results.get(name));
    this.#shown.set(name, known);
    return known;
  }

  /** The most reliable setting of a detector that notices 99 of 100 crashes within a time. */
  within(network: string, candidate: string, seconds: number): Shown | undefined {
    let best: Shown | undefined;
    for (const point of this.points(network, candidate))
      if (point.p99 <= seconds * 1000 + SLACK && !(best && best.perDay <= point.perDay)) best = point;
    return best;
  }

  ranking(network: string, seconds: number): Ranking {
    const rows = this.detectors.flatMap((candidate) => {
      const best = this.within(network, candidate, seconds);
      return best ? [{ candidate, best }] : [];
    });
    rows.sort((a, b) => a.best.perDay - b.best.perDay || a.best.p50 - b.best.p50);
    const best = rows.find(({ candidate }) => candidate !== PUBLISHED)?.best;
    const fast = rows.map((row) => ({ ...row, isEqual: row.best.low <= (best?.high ?? 0) }));
    return { fast, best, equal: fast.filter((row) => row.isEqual && row.candidate !== PUBLISHED).length };
  }

  /** The fewest false alarms of any detector, as steps from fast to patient. */
  frontier(network: string): Shown[] {
    const all = this.detectors
      .filter((name) => name !== PUBLISHED)
      .flatMap((name) => this.points(network, name));
    const steps: Shown[] = [];
    for (const one of all.sort((a, b) => a.p99 - b.p99 || a.perDay - b.perDay))
      if (steps.length === 0 || one.perDay < steps.at(-1)!.perDay * 0.98) steps.push(one);
    return steps;
  }
}

function shownFrom(result: MeasuredCandidate | undefined): Shown[] {
  if (!result) return [];
  const { candidate, points } = result;
  return points.map(([settings, p50, p99, count, perDay, low, high]) => ({
    candidate,
    settings,
    count,
    perDay,
    low,
    p50: p50 ?? Number.POSITIVE_INFINITY,
    p99: p99 ?? Number.POSITIVE_INFINITY,
    high: high ?? Number.POSITIVE_INFINITY,
  }));
}

/** It suspects everybody for good: a crash would find it so. */
export const givesUp = ({ p50 }: Shown): boolean => p50 === 0;
