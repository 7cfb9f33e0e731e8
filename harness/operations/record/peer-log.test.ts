import { describe, expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { PeerHeartbeatTracker, REORDER_WINDOW_HEARTBEATS, type SenderClockMode } from './peer-log.ts';

type Row = readonly [seq: number, sentAt: number, at: number, incarnation: number];

/** Creates a tracker for a peer with an interval of 100 ms, and collects the heartbeats that it reports. */
function peer(clock: SenderClockMode = 'own') {
  const heard: Row[] = [];
  const lost: (readonly [seq: number, sentAt: number])[] = [];
  const rows = {
    heard: (...row: Row) => void heard.push(row),
    lost: (seq: number, sentAt: number) => void lost.push([seq, sentAt]),
  };
  const log = new PeerHeartbeatTracker(rows, 100, clock);
  return {
    log,
    heard,
    lost,
    /** Receives heartbeats with these sequence numbers, one per interval. */
    receive: (seqs: readonly number[], from = heard.length) =>
      seqs.forEach((seq, i) => log.heard({ seq }, 100 * (from + i))),
    seqs: () => heard.map(([seq]) => seq),
    lives: () => heard.map(([, , , incarnation]) => incarnation),
  };
}

describe('heartbeats', () => {
  test('without numbers are numbered in order of arrival', () => {
    const { log, heard } = peer();
    for (const at of [5, 108, 203]) log.heard({}, at);
    expect(heard).toEqual([
      [0, 5, 5, 0],
      [1, 108, 108, 0],
      [2, 203, 203, 0],
    ]);
  });

  test('that are missing at the end are lost, with estimated send times', () => {
    const { log, lost, receive } = peer();
    receive([3, 4]);
    log.heard({ seq: 8 }, 520);
    expect(lost).toEqual([]);
    log.end();
    expect(lost).toEqual([
      [5, 205],
      [6, 310],
      [7, 415],
    ]);
    expect(log.counts).toMatchObject({ heard: 3, lost: 3, restarts: 0 });
  });

  test('that arrive late are not lost, and repeated ones are duplicates', () => {
    const { log, lost, receive, seqs } = peer();
    receive([10, 13, 12, 11, 12, 14, 9]);
    log.end();
    expect(seqs()).toEqual([10, 13, 12, 11, 14, 9]);
    expect(lost).toEqual([]);
    expect(log.counts).toMatchObject({ heard: 6, duplicates: 1, restarts: 0 });
  });

  test('that are missing are lost after 1024 later numbers', () => {
    const { lost, receive } = peer();
    receive([0, 2]);
    for (let seq = 3; seq <= REORDER_WINDOW_HEARTBEATS + 1; seq++) receive([seq]);
    expect(lost).toEqual([]);
    receive([REORDER_WINDOW_HEARTBEATS + 2, REORDER_WINDOW_HEARTBEATS + 3]);
    expect(lost.map(([seq]) => seq)).toEqual([1]);
  });

  test('after an outage continue the numbering, and all between are lost', () => {
    const { log, lost } = peer();
    log.heard({ seq: 0 }, 0);
    log.heard({ seq: 36_000 }, 3_600_000);
    log.end();
    expect(lost.map(([seq]) => seq)).toEqual(Array.from({ length: 35_999 }, (_, i) => i + 1));
    expect(lost[17_999]![1]).toBeCloseTo(1_800_000, 6);
  });
});

describe('a restart', () => {
  test.each([
    ['starts at 0 again', [500, 501, 0, 1, 2], [0, 0, 1, 1, 1]],
    ['starts at 1 again', [500, 501, 1, 2], [0, 0, 1, 1]],
    ['may happen after few heartbeats', [0, 1, 2, 0, 1, 2, 3], [0, 0, 0, 1, 1, 1, 1]],
    ['may start at any much lower number', [5000, 5001, 17, 18], [0, 0, 1, 1]],
    [
      'may start at a number too high for the elapsed time',
      [0, 1, 4_000_000_000, 4_000_000_001],
      [0, 0, 1, 1],
    ],
    ['follows the highest possible number', [4_294_967_294, 4_294_967_295, 0, 1], [0, 0, 1, 1]],
  ])('%s', (_, seqs, lives) => {
    const log = peer();
    log.receive(seqs);
    expect(log.seqs()).toEqual(seqs);
    expect(log.lives()).toEqual(lives);
    expect(log.log.counts.restarts).toBe(1);
  });

  test('is a lower number that was sent later', () => {
    const { log, lives } = peer();
    [3, 4, 5].forEach((seq, i) => log.heard({ seq, sentAt: 7000 + 100 * i }, 100 * i));
    log.heard({ seq: 3, sentAt: 7900 }, 900);
    expect(lives()).toEqual([0, 0, 0, 1]);
  });

  test('turns missing heartbeats into lost ones', () => {
    const { lost, receive } = peer();
    receive([40, 42, 0]);
    expect(lost.map(([seq]) => seq)).toEqual([41]);
  });

  test.each([
    ['a repeated heartbeat', [0, 0, 0]],
    ['a late heartbeat', [0, 3, 1, 2]],
    ['a late first heartbeat', [2, 3, 1, 0]],
  ])('is not %s', (_, seqs) => {
    const log = peer();
    log.receive(seqs);
    expect(log.log.counts.restarts).toBe(0);
  });
});

describe('send times', () => {
  test('are shifted so that the first heartbeat took 0 ms, which can make other delays negative', () => {
    const { log, heard } = peer();
    log.heard({ seq: 0, sentAt: 1_760_000_000_000 }, 50);
    log.heard({ seq: 1, sentAt: 1_760_000_000_100 }, 147);
    expect(heard).toEqual([
      [0, 50, 50, 0],
      [1, 150, 147, 0],
    ]);
  });

  test('are shifted again after a restart', () => {
    const { log, heard } = peer();
    log.heard({ seq: 70, sentAt: 9000 }, 50);
    log.heard({ seq: 0, sentAt: 3 }, 950);
    expect(heard.at(-1)).toEqual([0, 950, 950, 1]);
  });

  test('are not shifted on a shared clock', () => {
    const { log, heard } = peer('shared');
    log.heard({ seq: 0, sentAt: 40 }, 50);
    expect(heard).toEqual([[0, 40, 50, 0]]);
    expect(log.counts.clockJumps).toBe(0);
  });

  test.each(['own', 'shared'] as const)(
    'are shifted again when the clock jumps by hours (%s clock)',
    (clock) => {
      const { log, heard } = peer(clock);
      log.heard({ seq: 0, sentAt: 40 }, 50);
      log.heard({ seq: 1, sentAt: 8e12 }, 150);
      log.heard({ seq: 2, sentAt: 8e12 + 100 }, 255);
      expect(heard.slice(1)).toEqual([
        [1, 150, 150, 0],
        [2, 250, 255, 0],
      ]);
      expect(log.counts.clockJumps).toBe(1);
    },
  );

  test('in the future show that the clock is not shared', () => {
    const { log, heard } = peer('shared');
    log.heard({ seq: 0, sentAt: 900 }, 50);
    log.heard({ seq: 1, sentAt: 1000 }, 149);
    expect(heard.map(([, sentAt]) => sentAt)).toEqual([50, 150]);
    expect(log.counts.clockJumps).toBe(1);
  });

  test('that are missing are replaced by arrival times', () => {
    const { log, heard } = peer();
    log.heard({ seq: 0 }, 50);
    log.heard({ seq: 1 }, 150);
    expect(heard.map(([, sentAt]) => sentAt)).toEqual([50, 150]);
  });
});

const fields = fc.record(
  {
    seq: fc.oneof(fc.nat({ max: 20 }), fc.nat({ max: 3000 }), fc.constantFrom(4_294_967_295, 2 ** 31)),
    sentAt: fc.oneof(fc.nat({ max: 10_000 }), fc.constantFrom(8e12, 0)),
  },
  { requiredKeys: [] },
);

prop.prop([fc.array(fc.tuple(fields, fc.nat({ max: 300 })), { maxLength: 60 })])(
  'records any input in order, with unique numbers in each life and plausible delays',
  (all) => {
    const { log, heard, lost } = peer();
    let at = 0;
    for (const [heartbeat, gap] of all) {
      at += gap;
      log.heard(heartbeat, at);
    }
    log.end();
    const { counts } = log;
    expect(counts.heard + counts.duplicates).toBe(all.length);
    expect([heard.length, lost.length]).toEqual([counts.heard, counts.lost]);
    const names = heard.map(([seq, , , life]) => `${life}:${seq}`);
    expect(new Set(names).size).toBe(names.length);
    for (const [i, [seq, sentAt, arrived, life]] of heard.entries()) {
      expect(seq >>> 0).toBe(seq);
      expect(Math.abs(arrived - sentAt)).toBeLessThanOrEqual(3_600_000);
      expect(life).toBeGreaterThanOrEqual(heard[i - 1]?.[3] ?? 0);
    }
    // The elapsed time limits how far sequence numbers can jump.
    expect(lost.length).toBeLessThanOrEqual(60 * 1100 + (10 * at) / 100);
  },
);
