import { expect, test } from 'vitest';
import { fc, prop } from '../dev/testing/scenarios.ts';
import { decodeColumn, encodeColumn } from './format.ts';

const LARGEST = 2 ** 51;
const whole = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.integer({ min: -300, max: 300 }),
  fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
  fc.integer({ min: -LARGEST, max: LARGEST }),
);

prop.prop([fc.array(whole, { maxLength: 80 }), fc.nat(9)])(
  'reads back a packed column at any offset',
  (values, lead) => {
    const column = encodeColumn(Float64Array.from(values));
    const bytes = Buffer.concat([Buffer.alloc(lead, 7), column, Buffer.alloc(3, 9)]);
    const into = new Float64Array(values.length);
    expect(decodeColumn(bytes, lead, into)).toBe(lead + column.length);
    expect([...into].map((value) => value + 0)).toEqual(values.map((value) => value + 0));
  },
);

test.each([
  [0, 0],
  [127, 1],
  [-128, 1],
  [128, 2],
  [2 ** 31 - 1, 4],
  [2 ** 31, 5],
  [2 ** 47 - 1, 6],
  [2 ** 47, 7],
  [-LARGEST, 7],
])('packs %d into %d bytes', (value, bytes) => {
  expect(encodeColumn(Float64Array.of(value)).length).toBe(2 + bytes);
});

test('packs evenly spaced values into a byte each, however large they are', () => {
  const values = Float64Array.from({ length: 1000 }, (_, i) => 100 * i);
  expect(encodeColumn(values).length).toBe(2 + 1000);
  const into = new Float64Array(1000);
  decodeColumn(encodeColumn(values), 0, into);
  expect(into).toEqual(values);
});

test.each([Number.NaN, Number.POSITIVE_INFINITY, 2 ** 53, -(2 ** 53)])('rejects %d', (value) => {
  expect(() => encodeColumn(Float64Array.of(0, value))).toThrow(
    expect.objectContaining({ code: 'invalid-value' }),
  );
});
