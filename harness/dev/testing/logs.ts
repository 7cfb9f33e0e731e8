/** Test helpers that import logs as traces. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect } from 'vitest';
import type { Ms } from '../../base/model/cluster.ts';
import type { ImportFormatOptions, LogOptions } from '../../operations/import/define.ts';
import { type ImportFormatsByName, importLog } from '../../operations/import/index.ts';
import { createLogReadStream } from '../../operations/import/lines.ts';
import type { ImportSummary } from '../../operations/import/probes/index.ts';
import { readTrace } from '../../trace/read.ts';
import type { Observation, Trace, Trial } from '../../trace/trace.ts';
import { createTestFolder } from './projects.ts';

interface ImportRequest extends ImportFormatOptions, LogOptions {
  readonly from?: string;
  readonly formats?: ImportFormatsByName;
}

export interface ImportedTrace {
  readonly trace: Trace;
  /** The only trial of the trace. */
  readonly trial: Trial;
  readonly imported: ImportSummary;
  /** The lines that the import logged. */
  readonly said: readonly string[];
}

/**
 * Imports `text` as if it were the file x.log. Asserts that the import leaves only the trace behind, or
 * nothing after an error.
 */
export async function importLogText(
  text: string | Buffer,
  request: ImportRequest = {},
): Promise<ImportedTrace> {
  return await importFrom(Readable.from([Buffer.from(text)]), 'x.log', request);
}

export async function importLogFileForTest(
  path: string,
  request: ImportRequest = {},
): Promise<ImportedTrace> {
  return await importFrom(createLogReadStream(path), path, request);
}

async function importFrom(
  source: Readable,
  path: string,
  { from, formats, interval, peer, ignoreUnread, timeZone, longGaps, ...options }: ImportRequest,
): Promise<ImportedTrace> {
  const folder = createTestFolder();
  const out = join(folder, 'x.fltrace');
  const logLines: string[] = [];
  try {
    const imported = await importLog(
      source,
      path,
      { from, formats, out, name: 'x', interval, peer, options, ignoreUnread, timeZone, longGaps },
      (line) => logLines.push(line),
      new AbortController().signal,
    );
    expect(readdirSync(folder)).toEqual(['x.fltrace']);
    const trace = readTrace(out);
    const [trial] = trace.trials as [Trial];
    return { trace, trial, imported, said: logLines };
  } catch (error) {
    expect(readdirSync(folder)).toEqual([]);
    throw error;
  }
}

/** Returns `[seq, sentAt, arrivedAt]` for each heartbeat that arrived. */
export function listArrivedHeartbeatRows({ heard: { seq, sentAt, at } }: Observation): number[][] {
  return Array.from(at, (arrival, i) => [seq[i]!, sentAt[i]!, arrival]);
}

/** Returns `[seq, sentAt]` for each lost heartbeat. */
export function listLostHeartbeatRows({ lost: { seq, sentAt } }: Observation): number[][] {
  return Array.from(seq, (slot, i) => [slot, sentAt[i]!]);
}

/**
 * Counts the gaps longer than `timeout`, which a fixed timeout would report as false positives. Reordered
 * heartbeats are ignored.
 */
export function countGapsOverTimeout(timeout: Ms, { heard: { seq, at } }: Observation): number {
  let gaps = 0;
  let newest = -1;
  let last = Number.NaN;
  for (let i = 0; i < at.length; i++) {
    if (seq[i]! <= newest) continue;
    newest = seq[i]!;
    if (at[i]! - last > timeout) gaps++;
    last = at[i]!;
  }
  return gaps;
}
