import { expect, test } from 'vitest';
import { describeUnsupportedNode } from './node-version.ts';

test.each([
  ['20.20.2', true],
  ['25.9.0', true],
  ['26.9.0', true],
  ['26.14.9', true],
  ['26.15.0', false],
  ['26.100.0', false],
  ['27.0.0', false],
])('Node %s is too old: %s', (version, old) => {
  expect(describeUnsupportedNode(version)?.includes(`26.15 or newer, but this is v${version}`) ?? false).toBe(
    old,
  );
});
