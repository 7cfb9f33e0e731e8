import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { openTextLog } from '../import/lines.ts';
import { flattenJsonLogExport } from './json-records.ts';

async function linesOf(text: string, size = text.length): Promise<string[]> {
  const blocks = Array.from({ length: Math.ceil(text.length / size) }, (_, i) =>
    Buffer.from(text.slice(i * size, (i + 1) * size)),
  );
  const { signal } = new AbortController();
  const log = await flattenJsonLogExport(await openTextLog(Readable.from(blocks), 'export.json', signal));
  return (await Array.fromAsync(log.read())).join('').trimEnd().split('\n');
}

const TIMES = ['2026-12-01T08:00:00Z', '2026-12-01T08:00:04Z'];
const [first, second] = TIMES.map((time) => ({
  message: `a "{" at ${time.slice(17, 19)}`,
  '@timestamp': time,
}));
const inLoki = TIMES.map((time) => [`${Date.parse(time)}000000`, 'x']);

test.each([
  ['a list', [first, second], [first, second]],
  ['the newest ones first', { events: [second, first], nextToken: 'a' }, [first, second]],
  [
    'an answer of Elasticsearch',
    {
      took: 5,
      hits: {
        total: { value: 2 },
        hits: [
          { _source: first, sort: [1] },
          { _source: second, sort: [2] },
        ],
      },
    },
    [
      { _source: first, sort: [1] },
      { _source: second, sort: [2] },
    ],
  ],
  [
    'two streams of Loki',
    {
      data: {
        result: [
          { stream: { level: 'info' }, values: [inLoki[1]] },
          { stream: { level: 'warn' }, values: [inLoki[0]] },
        ],
        stats: { bytesPerSecond: 1_796_112_000 },
      },
    },
    inLoki,
  ],
  [
    'records with lists that have times',
    { items: [{ ...first, managed: [{ time: TIMES[0] }] }] },
    [{ ...first, managed: [{ time: TIMES[0] }] }],
  ],
])('each record is a line: %s', async (_, value, expected) => {
  for (const text of [JSON.stringify(value), JSON.stringify(value, null, 2)])
    expect((await linesOf(text)).map((line) => JSON.parse(line))).toEqual(expected);
});

test('a list can be in a code block, with dates of any kind', async () => {
  const records = [1, 2, 3].map((day) => ({ date: `0${day}.12.2026 08:00:00`, message: 'x' }));
  const lines = await linesOf(`\`\`\`json\n${JSON.stringify(records)}\n\`\`\`\n`);
  expect(lines.map((line) => JSON.parse(line))).toEqual(records);
});

test('a record can begin in one block and end in another', async () => {
  const records = Array.from({ length: 3000 }, (_, i) => ({
    ts: new Date(1e12 + i).toISOString(),
    text: `\\"}${i}`,
  }));
  const lines = await linesOf(JSON.stringify(records), 1009);
  expect(lines.map((line) => JSON.parse(line))).toEqual(records);
});

test.each([
  ['an object on each line', `${JSON.stringify({ ...first, peers: [second] })}\n${JSON.stringify(second)}`],
  ['text', '[2026-12-01 08:00:00] [{"a": [{"time": "2026-12-01 08:00:00"}]}]'],
])('%s stays as it is', async (_, text) => {
  expect(await linesOf(text)).toEqual(text.split('\n'));
});
