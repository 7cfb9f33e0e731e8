import { describe, expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { LineSplitter, MAX_LINE_BYTES, parseHeartbeat } from './receiver.ts';

const parse = (text: string) => parseHeartbeat(Buffer.from(text));

test.each([
  ['db1 17 1203.441', { peer: 'db1', seq: 17, sentAt: 1203.441 }],
  ['db1 17', { peer: 'db1', seq: 17 }],
  ['db1', { peer: 'db1' }],
  ['  db1\t17  5\r\n', { peer: 'db1', seq: 17, sentAt: 5 }],
  ['10.0.0.7:9042/dc-1 0 0', { peer: '10.0.0.7:9042/dc-1', seq: 0, sentAt: 0 }],
  [
    'knoten-zürich 4294967295 1760000000000.123',
    { peer: 'knoten-zürich', seq: 4_294_967_295, sentAt: 1_760_000_000_000.123 },
  ],
  ['', {}],
  ['   \n', {}],
])('parses %j', (text, fields) => {
  expect(parse(text)).toEqual(fields);
});

test.each([
  ['an extra field', 'db1 17 5 6'],
  ['a negative number', 'db1 -17 5'],
  ['a negative time', 'db1 17 -5'],
  ['a number that is NaN', 'db1 NaN 5'],
  ['a time that is NaN', 'db1 17 NaN'],
  ['an infinite time', 'db1 17 Infinity'],
  ['a fraction', 'db1 1.5 5'],
  ['an exponent', 'db1 1e3 5'],
  ['a hexadecimal number', 'db1 0x10'],
  ['a number of more than 32 bits', 'db1 4294967296'],
  ['a number with a thousand digits', `db1 ${'9'.repeat(1000)}`],
  ['a time too large for microsecond precision', 'db1 17 9999999999999'],
  ['a name of 1 kB', 'x'.repeat(1024)],
  ['a name with a terminal escape code', '\u001b[2Jdb1 17'],
  ['a name with a text direction override', '\u202edb1'],
  ['a name with a null character', 'db\u00001 17'],
])('treats %s as malformed', (_, text) => {
  expect(parse(text)).toEqual({ malformed: true });
});

test('accepts names in any script, but no bytes that are no text', () => {
  for (const peer of ['тест', 'שלום', 'परीक्षण', 'δοκιμή', '🚀👩‍🚀', '测试/网络'])
    expect(parse(`${peer} 1`)).toEqual({ peer, seq: 1 });
  expect(parseHeartbeat(Uint8Array.of(0xff, 0xfe, 0x20, 0x31))).toEqual({ malformed: true });
});

prop.prop([fc.uint8Array({ maxLength: 300 })])('accepts any bytes', (bytes) => {
  const { peer = 'x', seq = 0, sentAt = 0 } = parseHeartbeat(bytes);
  expect(peer.length).toBeLessThanOrEqual(64);
  expect(seq >>> 0).toBe(seq);
  expect(Number.isFinite(sentAt)).toBe(true);
});

test('accepts 64 kB of anything', () => {
  for (const byte of [0, 0x20, 0x39, 0x61, 0xff]) parseHeartbeat(Buffer.alloc(65_507, byte));
  expect(parseHeartbeat(Buffer.concat([Buffer.from('db1 3'), Buffer.alloc(65_000, ' ')]))).toEqual({
    peer: 'db1',
    seq: 3,
  });
});

describe('lines', () => {
  prop.prop([
    fc.array(fc.string({ maxLength: 12 }), { maxLength: 8 }),
    fc.array(fc.integer({ min: 1, max: 9 })),
  ])('are complete, wherever the data is split', (texts, cuts) => {
    const expected = texts.map((text) => text.replaceAll('\n', ' '));
    let rest = Buffer.from(expected.map((text) => `${text}\n`).join(''));
    const lines = new LineSplitter();
    const found: string[] = [];
    for (const cut of [...cuts, rest.length]) {
      for (const line of lines.push(rest.subarray(0, cut))) found.push(line.toString());
      rest = rest.subarray(cut);
    }
    expect(found).toEqual(expected.map((text) => Buffer.from(text).toString()));
  });

  test('are truncated if too long, and the next line is complete', () => {
    const lines = new LineSplitter();
    for (let i = 0; i < 300; i++) expect(lines.push(Buffer.alloc(4096, 'x'))).toEqual([]);
    const [long, next] = lines.push(Buffer.from('x\ndb1 5\n'));
    expect(long!.length).toBe(MAX_LINE_BYTES);
    expect(String(next)).toBe('db1 5');
  });

  test('need a line feed', () => {
    expect(new LineSplitter().push(Buffer.from('db1 12')).length).toBe(0);
  });
});
