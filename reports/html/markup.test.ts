import { expect, test } from 'vitest';
import { renderFactList } from './blocks.ts';

test('names in backticks become escaped code, and a single backtick stays', () => {
  expect(renderFactList([['fix', 'Check `a<b`, and `.']]).text).toContain(
    'Check <code>a&#60;b</code>, and `.',
  );
});
