/**
 * Serialises trials that a worker sends back. They travel in the trace format, which takes a fifth of their
 * size in memory.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TraceFileReader } from './read.ts';
import type { RecordedTrial, TracedScenarioRun } from './trace.ts';
import { buildRunTraceMetadata, isRecordedTrial } from './trial.ts';
import { TraceWriter } from './write.ts';

const TRACE_FILE_NAME = 'trials.fltrace';

/**
 * Encodes trials as the bytes of a trace file.
 * @param run the scenario run that the trials belong to
 */
export function packTrials(run: TracedScenarioRun, trials: readonly RecordedTrial[]): Buffer {
  return withTempFolder((folder) => {
    const path = join(folder, TRACE_FILE_NAME);
    const plans = trials.map(({ plan }) => plan);
    const planned = { trials: plans.map((_, i) => i), planOf: (i: number) => plans[i]! };
    const writer = new TraceWriter(path, buildRunTraceMetadata(run, planned), run);
    for (const trial of trials) writer.addTrial(trial);
    writer.finish();
    return readFileSync(path);
  });
}

export function unpackTrials(packed: Uint8Array): RecordedTrial[] {
  return withTempFolder((folder) => {
    const path = join(folder, TRACE_FILE_NAME);
    writeFileSync(path, packed);
    const file = new TraceFileReader(path);
    try {
      return [...file.batches()].flat().filter(isRecordedTrial);
    } finally {
      file.close();
    }
  });
}

function withTempFolder<T>(work: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'flatline-trials-'));
  try {
    return work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
