/** The contract of export formats, and the heartbeats of a trace as rows of a table. */
import type { Ms } from '../../base/model.ts';
import type { Observation, Trace, Trial } from '../trace.ts';
import { isRecorded } from '../trial.ts';

export interface ExportFormat {
  /** Shown in lists, on one line. */
  readonly description: string;
  /** The end of the default name, such as `.csv`. */
  readonly ending: string;
  /** The export is a folder of files. */
  readonly folder?: true;
  /**
   * Writes the whole trace to a new file or folder. The caller renames it, or removes it after an error.
   * @param stop checked every 65,536 heartbeats
   */
  write(trace: Trace, path: string, stop: AbortSignal): Promise<void>;
}

const BLOCK_ROWS = 65_536;

/** A block of heartbeats in columns. */
export interface RowBlock {
  readonly count: number;
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  /** NaN for a lost heartbeat. */
  readonly at: Float64Array;
  readonly incarnation: Uint32Array;
}

/**
 * The heartbeats of an observation in blocks, so that a long trace is never in memory twice.
 * Arrivals keep their order. A lost heartbeat comes before the first arrival that was sent after it, and takes the incarnation
 * of the arrival before it, because its own is unknown.
 */
export function* rowsOf({ heard, lost }: Observation): Generator<RowBlock> {
  const block = {
    seq: new Uint32Array(BLOCK_ROWS),
    sentAt: new Float64Array(BLOCK_ROWS),
    at: new Float64Array(BLOCK_ROWS),
    incarnation: new Uint32Array(BLOCK_ROWS),
  };
  let count = 0;
  let incarnation = 0;
  const add = (seq: number, sentAt: Ms, at: Ms): void => {
    block.seq[count] = seq;
    block.sentAt[count] = sentAt;
    block.at[count] = at;
    block.incarnation[count++] = incarnation;
  };
  let nextLost = 0;
  for (let i = 0; i <= heard.at.length; i++) {
    const sentBefore = heard.sentAt[i] ?? Number.POSITIVE_INFINITY;
    for (; nextLost < lost.seq.length && lost.sentAt[nextLost]! <= sentBefore; nextLost++) {
      add(lost.seq[nextLost]!, lost.sentAt[nextLost]!, Number.NaN);
      if (count === BLOCK_ROWS) yield copyRows(block, count);
      count %= BLOCK_ROWS;
    }
    if (i === heard.at.length) break;
    incarnation = heard.incarnation?.[i] ?? 0;
    add(heard.seq[i]!, heard.sentAt[i]!, heard.at[i]!);
    if (count === BLOCK_ROWS) yield copyRows(block, count);
    count %= BLOCK_ROWS;
  }
  if (count > 0) yield copyRows(block, count);
}

/** A copy, because the block is reused. */
function copyRows(block: Omit<RowBlock, 'count'>, count: number): RowBlock {
  return {
    count,
    seq: block.seq.slice(0, count),
    sentAt: block.sentAt.slice(0, count),
    at: block.at.slice(0, count),
    incarnation: block.incarnation.slice(0, count),
  };
}

export function countRows({ heard, lost }: Observation): number {
  return heard.at.length + lost.seq.length;
}

/** Whether any sender restarted, so that the export needs a column for incarnations. */
export function hasRestarts({ trials }: Trace): boolean {
  return trials.some(({ observations }) =>
    observations.some(({ heard }) => heard.incarnation?.some((life) => life > 0)),
  );
}

/** The number of a trial, from 1. @param index within the trace, which may lack trials of a scenario */
export function trialNumber(trial: Trial, index: number): number {
  return isRecorded(trial) ? trial.plan.trialIndex + 1 : index + 1;
}
