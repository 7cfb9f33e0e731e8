import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { buildSteadyHeartbeats, buildTestObservation, type TestHeartbeat } from '../../dev/testing/traces.ts';
import { countHeartbeatRows, iterateRowBlocks } from './define.ts';

/** Returns the heartbeats of an observation as one list of exported rows. */
const allRows = (observation: ReturnType<typeof buildTestObservation>) =>
  [...iterateRowBlocks(observation)].flatMap(({ count, seq, sentAt, at, incarnation }) =>
    Array.from({ length: count }, (_, i) => ({
      seq: seq[i],
      sentAt: sentAt[i]!,
      at: at[i]!,
      incarnation: incarnation[i],
    })),
  );

const beat = fc.record({ seq: fc.nat(9), sentAt: fc.nat(20), delay: fc.nat(9), lost: fc.boolean() });

prop.prop([fc.array(beat, { maxLength: 40 })])(
  'every heartbeat is a row; arrivals keep their order, and losses come before later heartbeats',
  (given) => {
    const beats = given
      .map(
        ({ seq, sentAt, delay, lost }): TestHeartbeat => ({
          seq,
          sentAt,
          ...(!lost && { at: sentAt + delay }),
        }),
      )
      .sort((a, b) => (a.at ?? a.sentAt) - (b.at ?? b.sentAt));
    const observation = buildTestObservation(beats);
    const rows = allRows(observation);
    expect(rows.length).toBe(countHeartbeatRows(observation));
    const heard = rows.filter(({ at }) => !Number.isNaN(at));
    expect(heard.map(({ seq, sentAt, at }) => [seq, sentAt, at])).toEqual(
      beats.filter(({ at }) => at !== undefined).map(({ seq, sentAt, at }) => [seq, sentAt, at]),
    );
    rows.forEach(({ sentAt, at }, i) => {
      if (Number.isNaN(at))
        for (const later of heard.filter((row) => rows.indexOf(row) > i).slice(0, 1))
          expect(later.sentAt).toBeGreaterThanOrEqual(sentAt);
    });
    expect(rows.filter(({ at }) => Number.isNaN(at)).length).toBe(observation.lost.seq.length);
  },
);

test.each([1, 3, 65_536])(
  'returns every row once if there are several blocks (every %dth heartbeat lost)',
  (every) => {
    const observation = buildTestObservation(
      buildSteadyHeartbeats(200_001, 100, (seq) => (seq % every === 0 && every > 1 ? null : 1)),
    );
    let next = 0;
    for (const { count, seq, at } of iterateRowBlocks(observation)) {
      expect(count).toBe(seq.length);
      for (let i = 0; i < count; i++, next++) {
        if (seq[i] !== next || Number.isNaN(at[i]!) !== (next % every === 0 && every > 1))
          throw new Error(`row ${next} has number ${seq[i]} and arrival ${at[i]}`);
      }
    }
    expect(next).toBe(200_001);
  },
);

test('a lost heartbeat takes the incarnation of the arrival before it', () => {
  const observation = buildTestObservation([
    { seq: 0, sentAt: 0, at: 1 },
    { seq: 1, sentAt: 100 },
    { seq: 0, sentAt: 200, at: 201, incarnation: 3 },
    { seq: 1, sentAt: 300 },
  ]);
  expect(allRows(observation).map(({ incarnation }) => incarnation)).toEqual([0, 0, 3, 3]);
});
