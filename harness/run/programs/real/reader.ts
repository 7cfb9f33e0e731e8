/**
 * The entry point of the process that reads writes back. Reading many values is slow, so it runs in a
 * separate process where it cannot block the writers.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Member, SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import { JournalWriter } from '../../../trace/journal.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { ReadBackRecorder } from '../read-back.ts';
import { createSystemReader, readFromAnyMember } from '../system-writes.ts';
import { createRequesterWithTimeout } from './ask.ts';
import { type ClientProcessControl, runClientProcess } from './client-orders.ts';

export interface ReadClientConfig {
  /** The system's name, or the path of the file that defines it. */
  readonly system: string;
  readonly members: readonly Member[];
  readonly journal: string;
  /** The times at which to read the writes back during the trial. A final read always follows at the end. */
  readonly quiet: readonly Ms[];
}

const FINAL_READ_TIMEOUT_MS: Ms = 10_000;
/** Reads during the trial have a short timeout, because the next fault is about to start. */
const QUICK_READ_TIMEOUT_MS: Ms = 1000;
/** The fraction of a read's timeout within which the nodes must report who the leader is. */
const FIND_LEADER_FRACTION = 0.25;
const RETRY_DELAY_MS: Ms = 20;

runClientProcess<ReadClientConfig>(readAll);

async function readAll(
  client: SystemClient,
  { members, journal: path, quiet }: ReadClientConfig,
  control: ClientProcessControl,
): Promise<void> {
  control.tell('ready');
  const clock = new LiveClock(await control.origin);
  const journal = new JournalWriter(path);
  const readings = new ReadBackRecorder(journal);
  const readStored = createSystemReader(client, members);
  const read = async (timeout: Ms): Promise<void> => {
    const at = clock.now();
    readings.found(
      await readStored(
        createRequesterWithTimeout(timeout),
        createRequesterWithTimeout(timeout * FIND_LEADER_FRACTION),
      ),
      at,
    );
  };
  for (const moment of client.readsOnce ? [] : quiet) {
    await Promise.race([sleep(Math.max(0, moment - clock.now())), control.over]);
    if (control.isOver) break;
    await read(QUICK_READ_TIMEOUT_MS).catch(() => undefined);
  }
  await control.over;
  const deadline = clock.now() + FINAL_READ_TIMEOUT_MS;
  while (clock.now() < deadline) {
    try {
      await readFromAnyMember(members, () => read(FINAL_READ_TIMEOUT_MS));
      break;
    } catch {
      await sleep(RETRY_DELAY_MS);
    }
  }
  journal.close();
}
