/** For how long nothing came where others have measured it. Only figures that were confirmed at their source stand here. */
import type { Ms } from '../../base/model.ts';
import { HOUR } from '../../base/util/units.ts';

/** What a place says about silences of a certain length. */
export interface Yardstick {
  readonly where: string;
  /** For how long somebody measured; absent if nobody did. */
  readonly observed?: Ms;
  /** How many silences were longer. Each bound is absent if it is unknown. */
  readonly atLeast?: number;
  readonly atMost?: number;
  readonly longest?: Ms;
  /** What the source says instead of counts. */
  readonly stated?: string;
  /** Absent where nothing is known. */
  readonly source?: { readonly name: string; readonly date: string; readonly licence: string };
}

interface Place extends Omit<Yardstick, 'atLeast' | 'atMost'> {
  /** How many silences were longer than each of `LENGTHS`, until none was. */
  readonly counts?: readonly number[];
}

export const LENGTHS: readonly Ms[] = [
  200, 300, 400, 500, 700, 900, 1000, 1500, 2000, 3000, 4000, 5000, 6000, 7000, 8000, 10_000, 12_000, 15_000,
  20_000, 25_000, 30_000, 40_000, 50_000, 60_000, 90_000,
];

/** Recordings 003 and 011. After each answer of 1 kB, the next question followed at once, over TCP. So what TCP sent again is part of these silences. */
const TYRELL = {
  name: 'Fernández-Madrigal and others, doi:10.5281/zenodo.14967644',
  date: 'autumn 2023',
  licence: 'GPL-3.0',
};

const PLACES: readonly Place[] = [
  {
    where: 'one phone on 4G',
    observed: 24.4 * HOUR,
    counts: [349, 201, 144, 89, 64, 34, 26, 5, 4, 3, 2],
    longest: 4692,
    source: TYRELL,
  },
  {
    where: 'one laptop on Wi-Fi',
    observed: 25.8 * HOUR,
    counts: [
      14_021, 5188, 1109, 700, 229, 134, 113, 77, 59, 48, 44, 34, 28, 26, 26, 14, 14, 14, 6, 6, 6, 3, 2, 2, 1,
    ],
    longest: 682_136,
    source: TYRELL,
  },
  {
    where: 'Azure updates a host',
    longest: 30_000,
    stated: 'mostly under 10 s, rarely 30 s',
    source: {
      name: 'Microsoft, Maintenance for virtual machines in Azure',
      date: 'April 2026',
      licence: 'CC BY 4.0',
    },
  },
  { where: 'data centers' },
];

/** Whether anything was silent for longer than that. */
export function yardsticksFor(time: Ms): Yardstick[] {
  return PLACES.map(({ counts, ...place }) => {
    if (time >= (place.longest ?? Number.POSITIVE_INFINITY)) return { ...place, atLeast: 0, atMost: 0 };
    if (!counts) return place;
    const atMost = counts[LENGTHS.findLastIndex((length) => length <= time)];
    // the longest one was
    const atLeast = counts[LENGTHS.findIndex((length) => length >= time)] ?? 1;
    return { ...place, atLeast, ...(atMost !== undefined && { atMost }) };
  });
}
