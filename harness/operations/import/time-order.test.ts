import { expect, test } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';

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
    expect(said.slice(0, 2)).toEqual(['recognized as csv', expect.stringContaining('sent,latency')]);
    expect(trace.about.interval).toBe(5000);
    expect(trial.observations[0]!.heard.at).toHaveLength(120);
  },
);
