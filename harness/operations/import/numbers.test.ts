import { expect, test } from 'vitest';
import { LineFieldParser } from './lines.ts';

/**
 * Parses a time in milliseconds.
 * @param before values from the start of the file, which reveal the decimal separator
 */
function read(text: string, before: readonly string[] = []): number {
  const fields = new LineFieldParser('x.csv');
  for (const earlier of before) fields.numbers.learn(earlier);
  return fields.time(text, 'ms') / 1000;
}

test.each<[string, number, string[]?]>([
  ['1234.5', 1234.5],
  ['1234,5', 1234.5],
  ['1,234.5', 1234.5],
  ['1.234,5', 1234.5],
  ['1 234,5', 1234.5],
  ['1\u202f234,5', 1234.5],
  ['1’234.5', 1234.5],
  ['1.234.567', 1_234_567],
  ['1.234', 1.234],
  ['1.234', 1234, ['0,5']],
  ['1,234', 1234, ['0.5']],
  ['1234.567', 1234.567],
  ['１２．５', 12.5],
  ['12.5 ms', 12.5],
  ['1,5 s', 1500],
  ['2e2', 200],
])('%j is %d', (text, value, before) => {
  expect(read(text, before)).toBe(value);
});

test.each([
  ['1,234', [], 'could mean 1234 or 1.234'],
  ['1,5', ['0.5'], 'decimal comma'],
  ['1.69719E+12', [], 'lost its last digits'],
  ['about 5', [], 'expected a number'],
])('%j is unclear', (text, before, why) => {
  expect(() => read(text, before)).toThrow(why);
});

test('whole numbers have no decimals', () => {
  const fields = new LineFieldParser('x.csv');
  expect(['12', '1,234', '7.0'].map((text) => fields.seq(text))).toEqual([12, 1234, 7]);
});
