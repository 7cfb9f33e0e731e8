/** Diagnoses a broken cluster in virtual time. */
import { expect, test } from 'vitest';
import {
  defineLostContactTest,
  runForgetfulCluster,
} from '../../../dev/testing/across-tiers/forgetful-cluster.ts';

defineLostContactTest('simulated');

test('the entry of their cause accepts every check that it fails', async () => {
  const { json } = await runForgetfulCluster('simulated', ['cluster:no-further-contact']);
  const failed = json.scenarios[0]!.checks.filter(({ verdict }) => verdict === 'fail');
  expect(failed).not.toEqual([]);
  for (const check of failed)
    expect(check).toMatchObject({ level: 'warn', knownCauses: ['cluster:no-further-contact'] });
});
