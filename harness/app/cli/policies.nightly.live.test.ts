/** A live run respects the policies that a program declares. */
import { expect, test } from 'vitest';
import { LAZY_WITH_MAX_AGE, listPolicyFailures, ON_DEMAND } from '../../dev/testing/across-tiers/policies.ts';

test('a planned close and a connection on demand pass live', async () => {
  expect(
    await listPolicyFailures(['./calm.yaml', './reset.yaml', '--jobs', '2'], LAZY_WITH_MAX_AGE, ON_DEMAND),
  ).toEqual([]);
});
