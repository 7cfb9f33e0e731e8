/** Test helpers that build small traces, and locate recorded traces outside the repository. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { linkName, type Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { packageRoot } from '../../base/util/host.ts';
import {
  allocateSharedFloat64,
  allocateSharedUint32,
  type Observation,
  type Trace,
  type TraceMetadata,
  type Trial,
} from '../../trace/trace.ts';
import { isRecordedTrial } from '../../trace/trial.ts';
import { TraceWriter } from '../../trace/write.ts';

/** A heartbeat in a test trace. A heartbeat without an arrival time `at` was lost. */
export interface TestHeartbeat {
  readonly seq: number;
  readonly sentAt: Ms;
  readonly at?: Ms;
  readonly incarnation?: number;
}

export const TEST_TRACE_METADATA: TraceMetadata = {
  name: 'a test',
  interval: 100,
  sendTimes: 'stamped',
  clock: 'one clock',
  origin: 'made by a test',
};

/**
 * Builds an observation whose heartbeats arrive in the order of `beats`. The observation ends at the last
 * arrival.
 */
export function buildTestObservation(
  beats: readonly TestHeartbeat[],
  overrides: Partial<Observation> = {},
): Observation {
  const heard = beats.filter((beat) => beat.at !== undefined);
  const lost = beats.filter((beat) => beat.at === undefined);
  const restarted = heard.some(({ incarnation = 0 }) => incarnation > 0);
  return {
    link: { from: 'n1', to: 'observer' },
    life: 0,
    from: 0,
    until: heard.reduce((last, { at }) => Math.max(last, at!), 0),
    heard: {
      at: floats(heard.map(({ at }) => at!)),
      seq: ints(heard.map(({ seq }) => seq)),
      sentAt: floats(heard.map(({ sentAt }) => sentAt)),
      ...(restarted && { incarnation: ints(heard.map(({ incarnation = 0 }) => incarnation)) }),
    },
    lost: { seq: ints(lost.map(({ seq }) => seq)), sentAt: floats(lost.map(({ sentAt }) => sentAt)) },
    stalls: [],
    opinions: [],
    ...overrides,
  };
}

/** Builds a trace with one trial, like a trace recorded outside a flatline run. */
export function buildTestTrace(
  observations: readonly Observation[],
  {
    about,
    truth = [],
    marks = [],
  }: Partial<Pick<Trial, 'truth' | 'marks'>> & { readonly about?: Partial<TraceMetadata> } = {},
): Trace {
  return {
    about: { ...TEST_TRACE_METADATA, ...about },
    trials: [{ observations, truth, marks }],
    unfinished: false,
  };
}

export function writeTestTrace(path: string, { about, run, trials }: Omit<Trace, 'unfinished'>): void {
  const writer = new TraceWriter(path, about, run);
  try {
    for (const trial of trials) {
      if (isRecordedTrial(trial)) writer.addTrial(trial);
      else writeRows(writer, trial);
    }
    writer.finish();
  } catch (error) {
    writer.discard();
    throw error;
  }
}

/** Writes a trial one heartbeat at a time, the way traces from outside a run are written. */
function writeRows(writer: TraceWriter, { observations, truth, marks }: Trial): void {
  for (const { link, from, until, heard, lost, stalls } of observations) {
    const observation = writer.startObservation(link, from);
    for (let i = 0; i < heard.at.length; i++)
      writer.heard(observation, heard.seq[i]!, heard.sentAt[i]!, heard.at[i]!, heard.incarnation?.[i]);
    for (let i = 0; i < lost.seq.length; i++) writer.lost(observation, lost.seq[i]!, lost.sentAt[i]!);
    writer.ended(observation, until, stalls);
  }
  writer.events({ truth, marks });
}

/** Builds heartbeats sent at a fixed interval. A heartbeat is lost if `delay` returns null for it. */
export function buildSteadyHeartbeats(
  count: number,
  interval: Ms,
  delay: (seq: number) => Ms | null = () => 1,
): readonly TestHeartbeat[] {
  return Array.from({ length: count }, (_, seq): TestHeartbeat => {
    const sentAt = seq * interval;
    const late = delay(seq);
    return { seq, sentAt, ...(late !== null && { at: sentAt + late }) };
  });
}

/** Converts an observation's typed arrays to plain objects, for equality assertions. */
export function observationToPlainObject({ link, from, until, heard, lost, stalls }: Observation) {
  return {
    link: linkName(link),
    from,
    until,
    heard: [...heard.at].map((at, i) => ({
      at,
      seq: heard.seq[i],
      sentAt: heard.sentAt[i],
      incarnation: heard.incarnation?.[i] ?? 0,
    })),
    lost: [...lost.seq].map((seq, i) => ({ seq, sentAt: lost.sentAt[i] })),
    stalls,
  };
}

function floats(values: readonly number[]): Float64Array {
  const column = allocateSharedFloat64(values.length);
  column.set(values);
  return column;
}

function ints(values: readonly number[]): Uint32Array {
  const column = allocateSharedUint32(values.length);
  column.set(values);
  return column;
}

/** Generates a trace with 2% loss, rare outages and up to 20 ms of jitter, in whole milliseconds. */
export function generateSmallLossyTrace(count: number, seed = 7, about: Partial<TraceMetadata> = {}): Trace {
  const { interval } = { ...TEST_TRACE_METADATA, ...about };
  const random = new Rng(seed, 'small trace');
  const beats: TestHeartbeat[] = [];
  for (let seq = 0, outage = 0, last = 0; seq < count; seq++, outage--) {
    const sentAt = seq * interval;
    if (random.float() < 0.004) outage = random.below(12);
    if (outage > 0 || random.float() < 0.02) beats.push({ seq, sentAt });
    else {
      last = Math.max(last + 1, sentAt + 5 + random.below(20));
      beats.push({ seq, sentAt, at: last });
    }
  }
  const link = { from: 'sender', to: 'observer' };
  return buildTestTrace([buildTestObservation(beats, { link })], {
    about: { name: 'small', seed, ...about },
  });
}

/**
 * Returns the path of a recorded trace that is kept outside the repository, or undefined if the file is
 * missing. Tests that need a missing trace are skipped.
 */
export function findExternalTraceFile(path: string): string | undefined {
  const folder = process.env['FLATLINE_SHARED_TRACES'] ?? resolve(packageRoot(), '..', 'shared', 'traces');
  const file = join(folder, path);
  return existsSync(file) ? file : undefined;
}
