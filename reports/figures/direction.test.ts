import { expect, test } from 'vitest';
import { splitIntoBidiRuns } from './direction.ts';

/** Returns a line's characters in visual order, from the left. */
function seen(line: string): string {
  return splitIntoBidiRuns(line)
    .map(({ text, leftwards }) => (leftwards ? [...text].reverse().join('') : text))
    .join('');
}

test.each([
  ['phi 8 (测试)', 'phi 8 (测试)'],
  ['שלום עולם', 'םלוע םולש'],
  ['a שלום 12.5 b', 'a 12.5 םולש b'],
  ['שלום (עולם) timeout=1s', '(םלוע) םולש timeout=1s'],
])('%s is written as %s', (line, written) => {
  expect(seen(line)).toBe(written);
});
