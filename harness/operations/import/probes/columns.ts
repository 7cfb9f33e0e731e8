/** The probes of one series in memory. Times are in microseconds, and NaN stands for an unknown value. */
import { sumBy } from '../../../base/stats/arrays.ts';

const COLUMN_NAMES = ['time', 'latency', 'seq', 'incarnation', 'line'] as const;

export type ProbeColumns = Readonly<Record<(typeof COLUMN_NAMES)[number], Float64Array>>;

/** The latency of a probe that got no reply. */
export const LOST: number = Number.POSITIVE_INFINITY;

function mapColumns(create: (name: keyof ProbeColumns) => Float64Array): ProbeColumns {
  return Object.fromEntries(COLUMN_NAMES.map((name) => [name, create(name)])) as ProbeColumns;
}

export function createProbeColumns(count: number): ProbeColumns {
  return mapColumns(() => new Float64Array(count));
}

export function sliceProbes(probes: ProbeColumns, from: number, to: number): ProbeColumns {
  return mapColumns((name) => probes[name].subarray(from, to));
}

export function concatProbes(parts: readonly ProbeColumns[]): ProbeColumns {
  if (parts.length === 1) return parts[0]!;
  const joined = createProbeColumns(sumBy(parts, ({ time }) => time.length));
  let row = 0;
  for (const part of parts) {
    for (const name of COLUMN_NAMES) joined[name].set(part[name], row);
    row += part.time.length;
  }
  return joined;
}

/** Returns the indexes of the probes that pass a test. */
export function findProbes({ time }: ProbeColumns, test: (row: number) => boolean): Uint32Array {
  const rows = new Uint32Array(time.length);
  let count = 0;
  for (let row = 0; row < time.length; row++) if (test(row)) rows[count++] = row;
  return rows.subarray(0, count);
}

export function filterProbes(probes: ProbeColumns, test: (row: number) => boolean): ProbeColumns {
  const rows = findProbes(probes, test);
  return rows.length === probes.time.length ? probes : pickProbes(probes, rows);
}

/** Sorts by the first key, then by the second, and so on. Probes that are already in order are not copied. */
export function sortProbes(probes: ProbeColumns, ...keys: readonly Float64Array[]): ProbeColumns {
  const compare = (a: number, b: number): number => {
    for (let i = 0; i < keys.length; i++) {
      const difference = keys[i]![a]! - keys[i]![b]!;
      if (difference) return difference;
    }
    return 0;
  };
  if (findProbes(probes, (row) => row > 0 && compare(row - 1, row) > 0).length === 0) return probes;
  // Unlike that of a typed array, the sort of an array takes linear time if the rows are nearly in order.
  return pickProbes(probes, Array.from(probes.time.keys()).sort(compare));
}

function pickProbes(probes: ProbeColumns, rows: ArrayLike<number>): ProbeColumns {
  return mapColumns((name) => {
    const column = probes[name];
    const picked = new Float64Array(rows.length);
    for (let i = 0; i < rows.length; i++) picked[i] = column[rows[i]!]!;
    return picked;
  });
}

/** Returns the lower median of values that it may reorder, or NaN if there are none. */
export function lowerMedian(values: Float64Array): number {
  return values.sort()[Math.ceil(values.length / 2) - 1] ?? Number.NaN;
}

/** Returns the differences between neighbouring values. */
export function listSteps(values: Float64Array): Float64Array {
  return values.subarray(1).map((value, i) => value - values[i]!);
}
