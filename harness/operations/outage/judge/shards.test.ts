import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { ReadBackRecorder } from '../../../run/programs/read-back.ts';
import { RECORD_KIND } from '../../../trace/journal.ts';
import { BufferedWritesJournal } from '../trace/buffered-journal.ts';
import type { RecordedOutageTries } from '../trace/format.ts';
import { summarizeOutageShards } from './shards.ts';

const PACE_MS: Ms = 100;
const END: Ms = 20_000;

type ShardPredicate = (shard: number, at: Ms) => boolean;

/** Scores three shards with faults at 2 s and 12 s. Each try is healed after 5 s, and lasts 8 s. */
function summarize(isDown: ShardPredicate, isLost: ShardPredicate = () => false) {
  const journal = new BufferedWritesJournal(createTestFolder());
  journal.markAsSharded();
  const stored: number[] = [];
  let seq = 3;
  for (let at = PACE_MS; at <= END; at += PACE_MS) {
    for (let shard = 0; shard < 3; shard++, seq++) {
      journal.write({ kind: RECORD_KIND.wrote, flag: isDown(shard, at) ? 0 : 1, seq, at, other: at - 1 });
      if (!isDown(shard, at) && !isLost(shard, at)) stored.push(seq);
    }
  }
  new ReadBackRecorder(journal).found(stored, END);
  journal.close();
  const recorded: RecordedOutageTries = {
    pace: PACE_MS,
    shards: ['a', 'b', 'c'],
    patience: 5000,
    well: PACE_MS,
    tries: [2000, 12_000].map((struck) => ({
      setting: 0,
      struck,
      broken: struck,
      healed: struck + 5000,
      end: struck + 8000,
    })),
    milestones: [],
    reasons: [],
    end: END,
  };
  const { settings, confirmed, lost } = summarizeOutageShards(recorded, journal.read(), [undefined]);
  return { tries: settings[0]!.tries, confirmed, lost };
}

const isBetween = (at: Ms, from: Ms, until: Ms): boolean => at > from && at < until;

test('reports the worst shard of each try, although other shards accept writes', () => {
  const { tries, confirmed } = summarize(
    (shard, at) =>
      (shard === 1 && isBetween(at, 2000, 5000)) ||
      (shard === 0 && isBetween(at, 4000, 4500)) ||
      (shard === 2 && isBetween(at, 12_000, 13_000)),
  );
  expect(tries).toMatchObject([
    { failed: 3000, shard: 'b', refused: 29 + 4, shards: [{ failed: 500 }, { failed: 3000 }, { failed: 0 }] },
    { failed: 1000, shard: 'c', refused: 9 },
  ]);
  expect(confirmed).toBe(600 - 29 - 4 - 9);
});

test('adds up the lost writes of all shards, and names no shard without an outage', () => {
  const { tries, lost } = summarize(
    () => false,
    (shard, at) => (shard === 0 && isBetween(at, 2000, 2300)) || (shard === 2 && isBetween(at, 2000, 2600)),
  );
  expect(lost).toBe(7);
  expect(tries[0]).toMatchObject({ failed: 0, lost: { total: 7, old: 0 }, forgotten: 500 });
  expect(tries[0]!.shards!.map((shard) => shard.lost?.total)).toEqual([2, 0, 5]);
  expect(tries[0]!.shard).toBeUndefined();
});

test('a shard that fails only after the repair, and stays down, is not hidden by the worst one', () => {
  const { tries } = summarize(
    (shard, at) => (shard === 0 && isBetween(at, 12_000, 13_000)) || (shard === 1 && at > 17_500),
  );
  expect(tries[1]).toMatchObject({
    failed: 1000,
    shard: 'a',
    healed: { at: 5000, failed: 2500 },
    unrecovered: { state: 'stopped', after: 8000 },
  });
});
