/** A client of the product, on a machine that no fault strikes. It writes all the time, and journals what became of it. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model.ts';
import type { Member, SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import { JournalWriter } from '../../../trace/journal.ts';
import { LiveClock } from '../../../trace/record/clock.ts';
import { writesOf } from '../system-writes.ts';
import { PACE, WriteLoop } from '../write-loop.ts';
import { askWithin } from './ask.ts';
import { type ClientProcess, takeOrders } from './client-orders.ts';

export interface ClientOrder {
  /** Its name, or the path of its file. */
  readonly system: string;
  readonly members: readonly Member[];
  readonly journal: string;
  /** How long it waits for an answer. */
  readonly patience: Ms;
  /** The number of its first write, and the step to the next one: no two clients write the same. */
  readonly first: number;
  readonly step: number;
}

/** A product that cannot be written to in this time may never be. */
const FIRST_WRITE_LIMIT: Ms = 30_000;

takeOrders<ClientOrder>(writeAlways);

async function writeAlways(client: SystemClient, order: ClientOrder, me: ClientProcess): Promise<void> {
  const { members, journal: path, patience, first, step } = order;
  await writeOnce(client, order, me);
  me.tell('ready');
  const clock = new LiveClock(await me.origin);
  const journal = new JournalWriter(path);
  const loop = new WriteLoop({
    clock,
    journal,
    first: first + step,
    step,
    pace: PACE,
    // as `SystemClient` promises
    atOnce: 1,
    write: writesOf(client, members, askWithin(patience)),
  });
  loop.start();
  await me.over;
  loop.stop();
  journal.close();
}

/** Time 0 is after the first write: what a client needs to start is no outage. */
async function writeOnce(
  client: SystemClient,
  { members, first }: ClientOrder,
  me: ClientProcess,
): Promise<void> {
  const write = writesOf(client, members, askWithin(FIRST_WRITE_LIMIT));
  const late = performance.now() + FIRST_WRITE_LIMIT;
  while (!me.isOver && performance.now() < late) {
    try {
      return await write(first);
    } catch {
      await sleep(PACE);
    }
  }
}
