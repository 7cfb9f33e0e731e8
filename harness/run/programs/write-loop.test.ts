import { join } from 'node:path';
import { expect, test } from 'vitest';
import { VirtualClock } from '../../dev/testing/heartbeats.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { computeOutagePerFault } from '../../judge/scoring/programs/write-downtime.ts';
import { JournalReader, JournalWriter } from '../../trace/journal.ts';
import { summarizeClientWrites } from '../../trace/programs/writes.ts';
import { createSystemWriter } from './system-writes.ts';
import { WRITE_INTERVAL_MS, WriteLoop } from './write-loop.ts';

const SILENT = 1000;
const TAKEN_OVER = 2200;
const END = 8000;
const members = [1, 2, 3].map((number) => ({
  number,
  name: `n${number}`,
  address: `n${number}`,
  folder: '',
}));

/** n1 leads and falls silent, and n2 takes over. */
async function failover(atOnce: number, patience: number) {
  const clock = new VirtualClock();
  const after = (time: number) => new Promise<void>((resolve) => void clock.at(clock.now() + time, resolve));
  const written: number[] = [];
  let waiting = 0;
  let mostWaiting = 0;
  let searches = 0;
  const client = {
    async find() {
      searches++;
      return { address: clock.now() < TAKEN_OVER ? 'n1' : 'n2', port: 1 };
    },
    async write(number: number, { address }: { address: string }) {
      const isSilent = address === 'n1' && clock.now() >= SILENT;
      mostWaiting = Math.max(mostWaiting, ++waiting);
      await after(isSilent ? patience : 1);
      waiting--;
      if (isSilent) throw new Error('no answer');
      written.push(number);
    },
    read: async () => written,
  };
  const path = join(createTestFolder(), 'writes.journal');
  const journal = new JournalWriter(path);
  const write = createSystemWriter(client, members, undefined as never);
  const loop = new WriteLoop({ clock, journal, first: 2, step: 3, pace: WRITE_INTERVAL_MS, atOnce, write });
  loop.start();
  for (let at = 0; at <= END; at += 5) {
    clock.advance(at);
    await new Promise((resolve) => setImmediate(resolve));
  }
  loop.stop();
  journal.close();
  const strike = { at: SILENT, healed: Number.POSITIVE_INFINITY };
  const [outage] = computeOutagePerFault([strike], summarizeClientWrites(new JournalReader(path), END), END);
  return { outage: outage!.time, mostWaiting, searches, written };
}

test.each([500, 5000])(
  'writes on schedule tell when anybody can write, whatever the patience: %d ms',
  async (patience) => {
    const { outage } = await failover(200, patience);
    expect(Math.abs(outage - (TAKEN_OVER - SILENT))).toBeLessThanOrEqual(WRITE_INTERVAL_MS);
  },
);

test.each([
  [500, 1500, 4],
  [5000, 5000, 2],
])(
  'one write at a time, with a patience of %d ms, cannot write for %d ms',
  async (patience, expected, searches) => {
    const found = await failover(1, patience);
    expect(Math.abs(found.outage - expected)).toBeLessThanOrEqual(WRITE_INTERVAL_MS);
    // Users' clients rely on this: writes are sequential, and the node is looked up at the start and after
    // each failure.
    expect(found).toMatchObject({ mostWaiting: 1, searches });
    expect(found.written.slice(0, 3)).toEqual([2, 5, 8]);
  },
);
