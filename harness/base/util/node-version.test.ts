import { expect, test } from 'vitest';
import { describeUnsupportedNode } from './node-version.ts';

test.each([
  ['20.20.2', true],
  ['22.17.1', true],
  ['22.18.0', false],
  ['24.0.0', false],
])('Node %s is too old: %s', (version, old) => {
  expect(describeUnsupportedNode(version)?.includes(`22.18 or newer, but this is v${version}`) ?? false).toBe(
    old,
  );
});
