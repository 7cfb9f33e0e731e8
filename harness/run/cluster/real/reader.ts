/**
 * Looks which writes are there. It is a process of its own, because reading many numbers takes long, and nobody could write meanwhile.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model.ts';
import type { Member, SystemClient } from '../../../catalogue/systems/run/shared/define.ts';
import { JournalWriter } from '../../../trace/journal.ts';
import { LiveClock } from '../../../trace/record/clock.ts';
import { ReadBack } from '../read-back.ts';
import { readsOf } from '../system-writes.ts';
import { askWithin } from './ask.ts';
import { type ClientProcess, takeOrders } from './client-orders.ts';

export interface ReaderOrder {
  /** Its name, or the path of its file. */
  readonly system: string;
  readonly members: readonly Member[];
  readonly journal: string;
  /** When to look, besides the end. */
  readonly quiet: readonly Ms[];
}

const READ_LIMIT: Ms = 10_000;
/** Before the end, the next fault may come first. */
const QUICK_READ_LIMIT: Ms = 1000;
/** The part of a limit in which members have to say who leads. */
const FIND_SHARE = 0.25;
const PAUSE: Ms = 20;

takeOrders<ReaderOrder>(readAll);

async function readAll(
  client: SystemClient,
  { members, journal: path, quiet }: ReaderOrder,
  me: ClientProcess,
): Promise<void> {
  me.tell('ready');
  const clock = new LiveClock(await me.origin);
  const journal = new JournalWriter(path);
  const readings = new ReadBack(journal);
  const stored = readsOf(client, members);
  const read = async (limit: Ms): Promise<void> => {
    const at = clock.now();
    readings.found(await stored(askWithin(limit), askWithin(limit * FIND_SHARE)), at);
  };
  for (const moment of client.readsOnce ? [] : quiet) {
    await Promise.race([sleep(Math.max(0, moment - clock.now())), me.over]);
    if (me.isOver) break;
    await read(QUICK_READ_LIMIT).catch(() => undefined);
  }
  await me.over;
  const late = clock.now() + READ_LIMIT;
  while (clock.now() < late) {
    try {
      await read(READ_LIMIT);
      break;
    } catch {
      await sleep(PAUSE);
    }
  }
  journal.close();
}
