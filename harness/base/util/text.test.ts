import { expect, test } from 'vitest';
import { formatList, nounForCount, pluralize } from './text.ts';

test.each([
  [0, '0 trials'],
  [1, '1 trial'],
  [1.5, '1.5 trials'],
  ['1', '1 trial'],
  ['1.0', '1.0 trials'],
  ['1,200', '1,200 trials'],
])('pluralize writes %j as "%s"', (count, expected) => {
  expect(pluralize(count, 'trial')).toBe(expected);
});

test('an irregular plural replaces the default one', () => {
  expect(pluralize(2, 'crash', 'crashes')).toBe('2 crashes');
  expect(nounForCount(2, 'crash', 'crashes')).toBe('crashes');
  expect(nounForCount(1, 'crash', 'crashes')).toBe('crash');
});

test('formatList puts the conjunction before the last item, without a comma', () => {
  expect(formatList([])).toBe('');
  expect(formatList(['a'])).toBe('a');
  expect(formatList(['a', 'b'], 'or')).toBe('a or b');
  expect(formatList(['a', 'b', 'c'])).toBe('a, b and c');
});
