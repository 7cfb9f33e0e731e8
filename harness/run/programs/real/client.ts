/**
 * The entry point of a write client for a real system. The client runs in a network namespace that no fault
 * targets, writes continuously, and records each outcome in a journal.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Member, SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import { JournalWriter } from '../../../trace/journal.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { createSystemWriter } from '../system-writes.ts';
import { WRITE_INTERVAL_MS, WriteLoop } from '../write-loop.ts';
import { createRequesterWithTimeout } from './ask.ts';
import { type ClientProcessControl, runClientProcess } from './client-orders.ts';

export interface WriteClientConfig {
  /** The system's name, or the path of the file that defines it. */
  readonly system: string;
  readonly members: readonly Member[];
  readonly journal: string;
  /** The client's request timeout. */
  readonly patience: Ms;
  /** The interval between writes. */
  readonly pace: Ms;
  /** If set, the client writes on a schedule instead of waiting for each response. */
  readonly overlapping?: {
    /** The timeout of the requests that look up the node to write to. */
    readonly findTimeout: Ms;
  };
  /**
   * The sequence number of the first write. Later writes add `step`, so that no two clients write the same
   * number.
   */
  readonly first: number;
  readonly step: number;
}

/**
 * How long the client retries its first write before the trial starts anyway. A system that accepts no write
 * within this time may never become writable.
 */
const FIRST_WRITE_TIMEOUT_MS: Ms = 30_000;

runClientProcess<WriteClientConfig>(writeContinuously);

async function writeContinuously(
  client: SystemClient,
  config: WriteClientConfig,
  control: ClientProcessControl,
): Promise<void> {
  const { members, journal: path, patience, pace, overlapping, first, step } = config;
  await performFirstWrite(client, config, control);
  control.tell('ready');
  const clock = new LiveClock(await control.origin);
  const journal = new JournalWriter(path);
  const loop = new WriteLoop({
    clock,
    journal,
    first: first + step,
    step,
    pace,
    // The request timeouts limit the number of overlapping writes.
    atOnce: overlapping ? Number.POSITIVE_INFINITY : 1,
    write: createSystemWriter(
      client,
      members,
      createRequesterWithTimeout(patience),
      createRequesterWithTimeout(overlapping?.findTimeout ?? patience),
    ),
  });
  loop.start();
  await control.over;
  loop.stop();
  journal.close();
}

/**
 * Retries the first write until it succeeds or times out. This happens before time 0, so that client startup
 * does not count as downtime.
 */
async function performFirstWrite(
  client: SystemClient,
  { members, first }: WriteClientConfig,
  control: ClientProcessControl,
): Promise<void> {
  const write = createSystemWriter(client, members, createRequesterWithTimeout(FIRST_WRITE_TIMEOUT_MS));
  const deadline = performance.now() + FIRST_WRITE_TIMEOUT_MS;
  while (!control.isOver && performance.now() < deadline) {
    try {
      return await write(first);
    } catch {
      await sleep(WRITE_INTERVAL_MS);
    }
  }
}
