/**
 * Published measurements of silences on real networks, for comparison with a timeout. Every value here was
 * confirmed against its source.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { HOUR } from '../../base/util/units.ts';

/** How often silences exceeded a given length in one environment, according to a published source. */
export interface PublishedSilenceStatistics {
  readonly where: string;
  /** The duration of the measurement. Absent if the source is not a measurement. */
  readonly observed?: Ms;
  /** A lower bound on the number of silences that exceeded the given length. Absent if unknown. */
  readonly atLeast?: number;
  /** An upper bound on the number of silences that exceeded the given length. Absent if unknown. */
  readonly atMost?: number;
  readonly longest?: Ms;
  /** The source's own statement, if it gives no counts. */
  readonly stated?: string;
  /** The publication that the data comes from. Absent if no data is known for this environment. */
  readonly source?: { readonly name: string; readonly date: string; readonly licence: string };
}

interface Environment extends Omit<PublishedSilenceStatistics, 'atLeast' | 'atMost'> {
  /**
   * The number of silences longer than each entry of `SILENCE_LENGTH_THRESHOLDS_MS`. Trailing zeros are
   * omitted.
   */
  readonly counts?: readonly number[];
}

export const SILENCE_LENGTH_THRESHOLDS_MS: readonly Ms[] = [
  200, 300, 400, 500, 700, 900, 1000, 1500, 2000, 3000, 4000, 5000, 6000, 7000, 8000, 10_000, 12_000, 15_000,
  20_000, 25_000, 30_000, 40_000, 50_000, 60_000, 90_000,
];

/**
 * The public data set with the 4G and Wi-Fi measurements (its recordings 003 and 011). Each request was sent
 * over TCP immediately after the previous 1 kB response, so the silences include TCP retransmissions.
 */
const TYRELL = {
  name: 'Fernández-Madrigal and others, doi:10.5281/zenodo.14967644',
  date: 'autumn 2023',
  licence: 'GPL-3.0',
};

const ENVIRONMENTS: readonly Environment[] = [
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
    where: 'Azure host maintenance',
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

/** Returns, for each environment, bounds on the number of silences that lasted longer than `time`. */
export function countPublishedSilencesLongerThan(time: Ms): PublishedSilenceStatistics[] {
  return ENVIRONMENTS.map(({ counts, ...environment }) => {
    if (time >= (environment.longest ?? Number.POSITIVE_INFINITY))
      return { ...environment, atLeast: 0, atMost: 0 };
    if (!counts) return environment;
    const atMost = counts[SILENCE_LENGTH_THRESHOLDS_MS.findLastIndex((length) => length <= time)];
    // If the published counts end before `time`, only the longest silence is known to have exceeded it.
    const atLeast = counts[SILENCE_LENGTH_THRESHOLDS_MS.findIndex((length) => length >= time)] ?? 1;
    return { ...environment, atLeast, ...(atMost !== undefined && { atMost }) };
  });
}
