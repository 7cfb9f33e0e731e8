/** Explains why two runs of a connection system with another interval or timeout cannot be compared. */
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDurationExact, formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import type { ComparisonSideScenario } from '../result.ts';

/** The fields of a scenario that can be relative to the system's settings. */
const TIMED_FIELDS = ['phases', 'background', 'warmup', 'rewarm'];

/**
 * Throws if a connection system's scenario differs only in its timed fields. A result records the timeout only
 * if `--system` set it, so an edited scenario file can look the same as a changed timeout.
 */
export function rejectDifferentConnectionTiming(
  a: ComparisonSideScenario,
  b: ComparisonSideScenario,
  changed: readonly string[],
): void {
  if (![a, b].every(({ rows }) => rows.some(({ connection }) => connection))) return;
  if (!changed.every((field) => TIMED_FIELDS.includes(field))) return;
  const setting = a.interval === b.interval ? 'timeout' : 'interval';
  const describeSetting = (side: ComparisonSideScenario): string =>
    setting === 'interval' ? formatDurationExact(side.interval) : describeTimeouts(side);
  const before = describeSetting(a);
  const after = describeSetting(b);
  const cause =
    before === after
      ? 'either the scenario changed, or the system’s timeout did, by which the scenario is timed'
      : `the system’s ${setting}, by which the scenario is timed, changed from ${before} to ${after}`;
  const times = [a, b].flatMap((side) => describeDetectionTime(side) ?? []);
  const effect = times.length === 2 ? `. Detection time p50: ${times.join(', then ')}` : '';
  throw new FlatlineError(
    'not-comparable',
    `the two sides of ${a.name} differ in ${changed.join(', ')}: ${cause}${effect}`,
    {
      fix: `to compare values of ${setting}, sweep them in one run, as in \`flatline run silent --system "./heartbeat.js:${setting}=1s|2s"\`. To keep the new value, save any baseline again with --update-baseline`,
    },
  );
}

function describeTimeouts({ rows }: ComparisonSideScenario): string {
  const timeouts = rows.map(({ params: { timeout } }) =>
    typeof timeout === 'number' ? formatDurationExact(timeout) : 'the file’s value',
  );
  return [...new Set(timeouts)].join('|');
}

/** Returns undefined for a sweep, or if nothing was detected. */
function describeDetectionTime({ rows }: ComparisonSideScenario): string | undefined {
  if (rows.length !== 1) return undefined;
  const { metrics } = rows[0]!;
  const medians = [metrics['unreachable_time_p50'], metrics['detection_time_p50']];
  const median = medians.find((estimate) => typeof estimate?.value === 'number');
  if (!median) return undefined;
  return `${formatMeasuredSeconds(median.value)}${median.n === undefined ? '' : ` (n = ${median.n})`}`;
}
