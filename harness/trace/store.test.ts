import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Rng } from '../base/stats/random.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { readTrace } from './read.ts';
import {
  allocateHeartbeatColumns,
  HEARTBEATS_PER_BLOCK,
  HeartbeatPacker,
  SingleEntryCache,
  toSharedColumns,
  unpackHeartbeats,
} from './store.ts';
import { listObservations } from './trace.ts';
import { TraceWriter } from './write.ts';

/** Generates heartbeats with jitter, losses, restarts, and late arrivals from the previous incarnation. */
function heartbeats(count: number) {
  const random = new Rng(count);
  const heard = { ...allocateHeartbeatColumns(count), incarnation: new Uint32Array(count) };
  for (let i = 0, slot = 0, life = 0; i < count; i++) {
    if (random.below(1000) === 0) {
      slot = 0;
      life = life + 1;
    }
    slot += 1 + random.below(2);
    heard.seq[i] = slot;
    heard.sentAt[i] = (100_000 * i + random.below(1000)) / 1000;
    heard.at[i] = (100_000 * i + 1000 + random.below(50_000)) / 1000;
    heard.incarnation[i] = life > 0 && random.below(500) === 0 ? life - 1 : life;
  }
  const { incarnation, ...columns } = heard;
  return incarnation.some((life) => life > 0) ? heard : columns;
}

test.each([
  0,
  1,
  HEARTBEATS_PER_BLOCK - 1,
  HEARTBEATS_PER_BLOCK,
  HEARTBEATS_PER_BLOCK + 1,
  3 * HEARTBEATS_PER_BLOCK + 7,
])('keeps %i heartbeats that come in pieces', (count) => {
  const given = heartbeats(count);
  const packer = new HeartbeatPacker(count);
  for (let from = 0; from < count; from += 1000) {
    const piece = Object.entries(given).map(([name, column]) => [name, column.subarray(from, from + 1000)]);
    packer.add(Object.fromEntries(piece));
  }
  expect(unpackHeartbeats(packer.finish())).toEqual(given);
  expect(packer.isExact).toBe(true);
});

test.each([0, 255, 256, 65_535, 65_536, 2 ** 32 - 1, 2 ** 32, 2 ** 45])(
  'keeps heartbeats whose delays differ by %i µs',
  (range) => {
    const sent = [0, 1000, 2000 + range, 3000 + range];
    const delays = [-7, range - 7, -7, -7];
    const given = {
      at: Float64Array.from(sent, (time, i) => (time + delays[i]) / 1000),
      seq: Uint32Array.of(5, 2 ** 32 - 1, 0, 1),
      sentAt: Float64Array.from(sent, (time) => time / 1000),
    };
    expect(unpackHeartbeats(new HeartbeatPacker(4).add(given).finish())).toEqual(given);
  },
);

test('columns of any length are shared with other threads, and do not overlap', () => {
  const given = [1, 3, 70_001, 5].map(heartbeats).map(({ at, seq, sentAt }) => ({ at, seq, sentAt }));
  const stored = given.map(toSharedColumns);
  expect(stored).toEqual(given);
  for (const { at } of stored) expect(at.buffer).toBeInstanceOf(SharedArrayBuffer);
  expect(toSharedColumns(stored[0]!).at).toBe(stored[0]!.at);
});

test('computes when somebody reads, and keeps only what was read last', () => {
  const store = new SingleEntryCache();
  const computed: string[] = [];
  const [a, b] = ['a', 'b', 'c'].map((name) => store.lazy(() => computed.push(name)));
  expect([a!(), a!(), b!(), a!()]).toEqual([1, 1, 2, 3]);
  expect(computed).toEqual(['a', 'b', 'a']);
});

test('a packed file has the same heartbeats, however it was flushed, also while it is written', () => {
  const path = join(createTestFolder(), 'x.fltrace');
  const writer = new TraceWriter(path, {
    name: 'x',
    interval: 100,
    sendTimes: 'stamped',
    clock: '',
    origin: '',
  });
  const random = new Rng(1);
  const peers = ['a', 'b', 'silent'].map((from) => writer.startObservation({ from, to: 'observer' }));
  for (let slot = 0; slot < 3 * HEARTBEATS_PER_BLOCK; slot++) {
    for (const peer of peers.slice(0, 2)) {
      const life = peer === 0 && slot > HEARTBEATS_PER_BLOCK ? 1 : 0;
      if (random.below(2) === 0) writer.lost(peer, slot, 100 * slot);
      else writer.heard(peer, slot, 100 * slot, 100 * slot + random.below(50), life);
    }
    if (random.below(700) === 0) writer.flush();
  }
  const read = (file: string, isPacked: boolean) =>
    listObservations(readTrace(file, { isPacked })).map(({ rows: _, ...observation }) => observation);
  expect(read(`${path}.part`, true)).toEqual(read(`${path}.part`, false));
  writer.finish();
  expect(read(path, true)).toEqual(read(path, false));
  expect(read(path, true).map(({ heard }) => heard.incarnation !== undefined)).toEqual([true, false, false]);
});
