import { expect, test } from 'vitest';
import { parseDetectorFlag } from './parse.ts';

test.each([
  ['./x.ts:k=3,6,12', '"./x.ts:k=3|6|12"'],
  ['fixed:timeout=1s,2s', '"fixed:timeout=1s|2s"'],
  ['phi:window=10,20,threshold=3', '"phi:window=10|20,threshold=3"'],
])('several values with commas: %s is written as %s', (text, right) => {
  expect(() => parseDetectorFlag(text)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining(right) }),
  );
  expect(Object.keys(parseDetectorFlag(right.slice(1, -1)).grid!)).toHaveLength(1);
});
