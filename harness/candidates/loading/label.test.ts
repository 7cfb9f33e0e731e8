import { expect, test } from 'vitest';
import { splitLabelIntoNameAndParams } from './label.ts';

test.each([
  ['phi threshold=8 window=100', 'phi', ['threshold=8', 'window=100']],
  ['fast det 1', 'fast det 1', []],
  ['детектор 检测 timeout=1s', 'детектор 检测', ['timeout=1s']],
  ['a b=c mode=not so fast', 'a b=c', ['mode=not so fast']],
  // These labels come from a protocol combined with a detector, and from a detector that is named by its
  // path.
  ['ring+fast det successors=2 timeout=1s', 'fast det', ['successors=2', 'timeout=1s']],
  ['./my detectors/phi.ts threshold=8', 'phi', ['threshold=8']],
])('%s', (label, detector, params) => {
  const parts = splitLabelIntoNameAndParams({ label, detector });
  expect(parts.params).toEqual(params);
  expect([parts.name, ...parts.params].join(' ')).toBe(label);
});

test('a value that looks like a parameter stays whole', () => {
  const params = { tag: 'eu zone=b', zone: 'c', timeout: 1000 };
  expect(
    splitLabelIntoNameAndParams({ label: 'mine tag=eu zone=b zone=c timeout=1s', params }).params,
  ).toEqual(['tag=eu zone=b', 'zone=c', 'timeout=1s']);
});
