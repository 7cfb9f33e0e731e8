import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

const ROWS = Array.from({ length: 120 }, (_, i) => i);

/** A round trip of 20 to 40 ms that is unrelated to its number. */
const roundTrip = (i: number): number => 20 + ((i * i * 7919) % 2003) / 100;
const shuffle = (i: number): number => (i * 49) % ROWS.length;

function importTable(header: string, formatRow: (i: number) => string) {
  return importLogText([header, ...ROWS.map(formatRow)].join('\n'));
}

test.each<[string, string, (i: number) => string]>([
  ['with a counter', 'seq,time_ms', (i) => `${i},${roundTrip(i).toFixed(2)}`],
  ['in whole milliseconds', 'seq,time_ms', (i) => `${i},${Math.round(roundTrip(i))}`],
  ['of only two values', 'seq,time_ms', (i) => `${i},${roundTrip(i) < 30 ? 27 : 28}`],
  ['of a queue that drains', 'seq,time_ms', (i) => `${i},${20 + ((i * 7919) % 2003) / 100}`],
  ['of a queue that fills', 'seq,time_ms', (i) => `${i},${20 + (i % 10) + i / 1000}`],
  ['without a counter', 'host,time_ms', (i) => `db1,${roundTrip(i).toFixed(2)}`],
])('refuses round trips %s', async (_, header, formatRow) => {
  await expect(importTable(header, formatRow)).rejects.toMatchObject({
    code: 'invalid-file',
    fix: expect.stringContaining('--from rtt'),
  });
});

test('refuses a few round trips that would give a negative interval', async () => {
  const rows = [30.2, 31.3, 29.2, 34.8, 34.4, 29.1, 30.1, 27.8].map((ms, i) => `${i},${ms}`);
  await expect(importLogText(['seq,time_ms', ...rows].join('\n'))).rejects.toMatchObject({
    code: 'invalid-file',
    fix: expect.stringContaining('--from rtt'),
  });
});

test.each<[string, string, (i: number) => string]>([
  ['newest first', 'seq,time_ms', (i) => `${119 - i},${1000 * (119 - i)}`],
  ['shuffled', 'seq,time_ms', (i) => `${shuffle(i)},${1000 * shuffle(i)}`],
  ['shuffled, without a counter', 'host,time_ms', (i) => `db1,${1000 * shuffle(i)}`],
  ['shuffled, with restarts', 'seq,time_ms', (i) => `${shuffle(i) % 30},${1000 * shuffle(i)}`],
  [
    'sorted by a counter that restarted',
    'seq,time_ms',
    (i) => `${i >> 1},${1000 * (i >> 1) + 60_000 * (i % 2)}`,
  ],
  ['often overtaken, 1 ms apart', 'seq,time_ms', (i) => `${i},${i + (i % 3 === 1 ? 1.5 : 0)}`],
  ['often overtaken', 'seq,time_ms', (i) => `${i},${1000 * i + (i % 3 === 1 ? 1500 : 0)}`],
])('imports arrival times that are %s', async (_, header, formatRow) => {
  const { trial } = await importTable(header, formatRow);
  expect(trial.observations[0]!.heard.at).toHaveLength(120);
});

test.each([',', ';', '\t'])(
  'recognizes a time and a number without a header, separated by %j',
  async (separator) => {
    const text = ROWS.map((i) => `${1_700_000_000 + 5 * i}${separator}${Math.round(roundTrip(i))}`).join(
      '\n',
    );
    const { trace, trial, said } = await importLogText(text);
    expect(said.slice(0, 2)).toEqual([
      'recognized as csv',
      expect.stringContaining('--columns "1=sent,2=latency"'),
    ]);
    expect(trace.about.interval).toBe(5000);
    expect(trial.observations[0]!.heard.at).toHaveLength(120);
  },
);

/** The whole second in which a heartbeat falls, with a period that wanders between 1.002 and 1.009 s. */
const wander = (i: number): string => {
  const at = 1005.5 * i + 100 * Math.sin(i / 30);
  return new Date(Date.UTC(2026, 10, 2, 8) + at).toISOString().slice(0, 19);
};

test.each([
  ['ping', '', (i: number) => `${wander(i)} 64 bytes from db1: icmp_seq=${i} ttl=60 time=20.${i % 7} ms`],
  ['a table', 'seq,time', (i: number) => `${i},${wander(i)}`],
])(
  'whole seconds make no gap in %s that the numbers rule out, and hide none',
  async (_, header, formatRow) => {
    const rows = Array.from({ length: 1200 }, (_, i) => i).filter((i) => i !== 700);
    const { imported } = await importLogText([header, ...rows.map(formatRow), ''].join('\n'));
    const [longest, second] = imported.silences.map(({ length }) => length / 1005.5);
    expect([imported.lost, longest, second]).toEqual([1, expect.closeTo(2, 0.8), expect.closeTo(1, 1)]);
  },
);

test('numbers of 16 bits wrap around, also in an outage', async () => {
  const { imported } = await importTable('seq,time_ms', (i) => {
    const seq = 65_500 + i + (i > 30 ? 20 : 0);
    return `${seq % 65_536},${1000 * seq}`;
  });
  expect([imported.lost, imported.silences[0]!.length]).toEqual([20, 21_000]);
});

test('a sender that restarts is no outage, even if its first heartbeats are lost', async () => {
  const { imported } = await importTable('seq,time_ms', (i) => `${i < 80 ? i : i - 77},${1000 * i}`);
  expect([imported.heard, imported.lost, imported.silences[0]!.length]).toEqual([120, 0, 1000]);
});

test.each([65_000, 130_500])('numbers of 16 bits keep an outage of %i heartbeats', async (missed) => {
  const seqs = Array.from({ length: 2000 }, (_, i) => (i < 1000 ? i : i + missed));
  const text = `seq,time_ms\n${seqs.map((seq) => `${seq % 65_536},${10 * seq}\n`).join('')}`;
  const { imported } = await importLogText(text);
  expect([imported.lost, imported.silences[0].length]).toEqual([missed, 10 * (missed + 1)]);
});
