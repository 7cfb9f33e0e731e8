/** Replaces `trace:mine.fltrace` in a scenario with the distribution of the delays in that trace. */
import { resolve } from 'node:path';
import { linkName, type Ms } from '../../base/model/cluster.ts';
import { formatEmpiricalDistribution } from '../../base/stats/distributions.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import type { ValidationProblem } from '../../base/util/problems.ts';
import { SequenceNumberSet } from '../../trace/info/link.ts';
import { readTrace } from '../../trace/read.ts';
import { listObservations, type Observation, type Trace } from '../../trace/trace.ts';

const TRACE = /^\s*trace:(.*)$/s;
/** The top-level keys of a scenario that can contain distributions. */
const DISTRIBUTION_KEYS = ['simulated', 'background', 'faults', 'phases'] as const;

/**
 * Replaces each `trace:` distribution with the quantiles of that trace's delays, so that the scenario is
 * self-contained.
 * @param folder the directory against which the paths of traces are resolved
 */
export function inlineTraceDelayDistributions(
  scenario: unknown,
  folder: string,
): { value: unknown; problems: ValidationProblem[] } {
  const problems: ValidationProblem[] = [];
  const cache = new Map<string, string>();
  const loadDistribution = (file: string): string => {
    const path = resolve(folder, file);
    const distribution = cache.getOrInsertComputed(path, () => measureDelays(path));
    return distribution;
  };
  const replace = (value: unknown, path: (string | number)[]): unknown => {
    if (Array.isArray(value)) return value.map((item, i) => replace(item, [...path, i]));
    if (typeof value === 'object' && value !== null) {
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, replace(item, [...path, key])]),
      );
    }
    const file = typeof value === 'string' ? TRACE.exec(value)?.[1] : undefined;
    if (file === undefined) return value;
    try {
      return loadDistribution(file.trim());
    } catch (error) {
      problems.push({ path, message: `cannot use the delays of ${file.trim()}: ${describeError(error)}` });
      return value;
    }
  };
  if (typeof scenario !== 'object' || scenario === null) return { value: scenario, problems };
  const value: Record<string, unknown> = { ...scenario };
  for (const part of DISTRIBUTION_KEYS) if (part in value) value[part] = replace(value[part], [part]);
  return { value, problems };
}

function measureDelays(path: string): string {
  const trace = readTrace(path);
  if (trace.about.sendTimes === 'unknown') throw new Error('the trace has no send times');
  const delays = collectDelays(trace);
  if (delays.length === 0) throw new Error('the trace has no heartbeats');
  return formatEmpiricalDistribution(delays);
}

function describeError(error: unknown): string {
  const fix = error instanceof FlatlineError ? error.fix : undefined;
  return [getErrorMessage(error), fix].filter(Boolean).join('; ');
}

/**
 * Returns the delays of all heartbeats on all links. If a clock is so far ahead that heartbeats seem to
 * arrive before they are sent, the smallest delay of that link counts as zero.
 */
function collectDelays(trace: Trace): Float64Array {
  const links = [...Map.groupBy(listObservations(trace), ({ link }) => linkName(link)).values()];
  return Float64Array.from(
    links.flatMap((observations) => {
      const delays = observations.flatMap(firstArrivalDelays);
      const clockOffset = delays.reduce((smallest, delay) => Math.min(smallest, delay), 0);
      return delays.map((delay) => delay - clockOffset);
    }),
  );
}

/**
 * Returns the delay of each heartbeat's first arrival. Later duplicates are skipped, because they would
 * overstate the link's delay.
 */
function firstArrivalDelays({ heard: { at, seq, sentAt, incarnation } }: Observation): Ms[] {
  const seen = new Map<number, SequenceNumberSet>();
  const delays: Ms[] = [];
  for (let i = 0; i < at.length; i++) {
    const life = incarnation?.[i] ?? 0;
    const slots = seen.getOrInsertComputed(life, () => new SequenceNumberSet());
    if (slots.add(seq[i]!)) delays.push(at[i]! - sentAt[i]!);
  }
  return delays;
}
