import { expect, test } from 'vitest';
import { findFitCorrection } from './corrections.ts';

test.each([
  ['0.8.0', 'fixed timeout=3s', '0.9.0'],
  ['0.8.0', 'fixed timeout=2s', undefined],
  ['0.9.0', 'fixed timeout=3s', undefined],
])('a fit of %s that becomes %s has the correction %s', (version, label, expected) => {
  const a = { label: 'fixed timeout=2s', writtenLabel: 'fixed' };
  expect(findFitCorrection(version, '0.9.0', { a, b: { ...a, label } })?.version).toBe(expected);
});
