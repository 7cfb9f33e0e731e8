/** Replaces `trace:mine.fltrace` in a scenario with the distribution of the delays in that trace. */
import { resolve } from 'node:path';
import { linkName, type Ms } from '../../base/model.ts';
import { empiricalDistribution } from '../../base/stats/distributions.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import type { Problem } from '../../base/util/problems.ts';
import { SeenSlots } from '../../trace/info/link.ts';
import { readTrace } from '../../trace/read.ts';
import { type Observation, observationsIn, type Trace } from '../../trace/trace.ts';

const TRACE = /^\s*trace:(.*)$/s;
/** The parts of a scenario that can contain distributions. */
const PARTS = ['simulated', 'background', 'faults', 'phases'] as const;

/**
 * Writes the distributions as quantiles, so that the scenario no longer needs the trace.
 * @param folder the folder that paths of traces are relative to
 */
export function withTraceDelays(scenario: unknown, folder: string): { value: unknown; problems: Problem[] } {
  const problems: Problem[] = [];
  const known = new Map<string, string>();
  const distributionOf = (file: string): string => {
    const path = resolve(folder, file);
    const distribution = known.get(path) ?? measureDelays(path);
    known.set(path, distribution);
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
      return distributionOf(file.trim());
    } catch (error) {
      problems.push({ path, message: `cannot use the delays of ${file.trim()}: ${reasonOf(error)}` });
      return value;
    }
  };
  if (typeof scenario !== 'object' || scenario === null) return { value: scenario, problems };
  const value: Record<string, unknown> = { ...scenario };
  for (const part of PARTS) if (part in value) value[part] = replace(value[part], [part]);
  return { value, problems };
}

function measureDelays(path: string): string {
  const trace = readTrace(path);
  if (trace.about.sendTimes === 'unknown') throw new Error('the trace has no send times');
  const delays = delaysOf(trace);
  if (delays.length === 0) throw new Error('the trace has no heartbeats');
  return empiricalDistribution(delays);
}

function reasonOf(error: unknown): string {
  const fix = error instanceof FlatlineError ? error.fix : undefined;
  return [messageOf(error), fix].filter(Boolean).join('; ');
}

/**
 * The delays of all heartbeats on all links. If a clock is so far ahead that heartbeats seem to arrive before they are sent,
 * the smallest delay of that link counts as zero.
 */
function delaysOf(trace: Trace): Float64Array {
  const links = [...Map.groupBy(observationsIn(trace), ({ link }) => linkName(link)).values()];
  return Float64Array.from(
    links.flatMap((ofLink) => {
      const delays = ofLink.flatMap(firstArrivals);
      const least = delays.reduce((smallest, delay) => Math.min(smallest, delay), 0);
      return delays.map((delay) => delay - least);
    }),
  );
}

/** Without duplicates, whose delays are those of the copy. */
function firstArrivals({ heard: { at, seq, sentAt, incarnation } }: Observation): Ms[] {
  const seen = new Map<number, SeenSlots>();
  const delays: Ms[] = [];
  for (let i = 0; i < at.length; i++) {
    const life = incarnation?.[i] ?? 0;
    const slots = seen.get(life) ?? new SeenSlots();
    seen.set(life, slots);
    if (slots.add(seq[i]!)) delays.push(at[i]! - sentAt[i]!);
  }
  return delays;
}
