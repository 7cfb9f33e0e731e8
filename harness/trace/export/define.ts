/**
 * The interface that export formats implement, and helpers that turn a trace's heartbeats into table rows.
 */

import type { Ms } from '../../base/model/cluster.ts';
import { getTrialNumber } from '../../base/trial-number.ts';
import { listModelledSystems } from '../model-heartbeats.ts';
import type { Observation, Trace, Trial } from '../trace.ts';
import { isRecordedTrial } from '../trial.ts';

export interface ExportFormat {
  /** A one-line description for lists of formats. */
  readonly description: string;
  /** The suffix of the default output name, such as `.csv`. */
  readonly ending: string;
  /** Set if the format writes a directory of files instead of a single file. */
  readonly folder?: true;
  /**
   * Writes the whole trace to a new file or directory. The caller then renames it, or removes it after an
   * error.
   * @param stop Aborts the export. It is checked every 65,536 heartbeats.
   */
  write(trace: Trace, path: string, stop: AbortSignal): Promise<void>;
}

const BLOCK_ROWS = 65_536;

/** A block of `count` heartbeats, stored as one array per column. */
export interface HeartbeatRowBlock {
  readonly count: number;
  readonly seq: Uint32Array;
  readonly sentAt: Float64Array;
  /** Arrival times in ms, with NaN for a lost heartbeat. */
  readonly at: Float64Array;
  readonly incarnation: Uint32Array;
}

/**
 * Yields the heartbeats of an observation in blocks, so that a long trace is never in memory twice. Arrivals
 * keep their order. A lost heartbeat is placed before the first arrival that was sent after it. The
 * incarnation of a lost heartbeat is unknown, so it gets the incarnation of the preceding arrival.
 */
export function* iterateRowBlocks({ heard, lost }: Observation): Generator<HeartbeatRowBlock> {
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

/** Copies the first `count` rows out of a block, because the block's arrays are reused. */
function copyRows(block: Omit<HeartbeatRowBlock, 'count'>, count: number): HeartbeatRowBlock {
  return {
    count,
    seq: block.seq.slice(0, count),
    sentAt: block.sentAt.slice(0, count),
    at: block.at.slice(0, count),
    incarnation: block.incarnation.slice(0, count),
  };
}

/** Returns the number of heartbeats in an observation, received or lost. */
export function countHeartbeatRows({ heard, lost }: Observation): number {
  return heard.at.length + lost.seq.length;
}

/** Returns whether any sender restarted, in which case the export needs an incarnation column. */
export function hasSenderRestarts({ trials }: Trace): boolean {
  return trials.some(({ observations }) =>
    observations.some(({ heard }) => heard.incarnation?.some((life) => life > 0)),
  );
}

/**
 * Returns the 1-based number of a trial. With several models, the trials of all of them are numbered in the
 * order of the plan, because an export has no other column to tell them apart.
 * @param index The trial's position in the trace. It is only a fallback, because a trace may hold just some
 * of a scenario's trials.
 */
export function getExportedTrialNumber({ run }: Trace, trial: Trial, index: number): number {
  if (!isRecordedTrial(trial)) return index + 1;
  return listModelledSystems(run).length === 1 ? getTrialNumber(trial.plan) : trial.plan.trialIndex + 1;
}
