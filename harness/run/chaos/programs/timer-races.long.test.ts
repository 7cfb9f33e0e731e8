/** A bug that shows only if a reset comes while a deadline is pending, with its correct twin. */
import { expect, test } from 'vitest';
import { simulateRaces } from '../../../dev/testing/across-tiers/timer-races.ts';

test('a reset just before a deadline finds the stale timer that a greeting hides', async () => {
  const settings = { broken: 'keepsDeadline=true', correct: 'keepsDeadline=false' };
  const { passed, failures, shrunk, stderr } = await simulateRaces('heartbeat-steps', 1, settings);
  expect(passed).toEqual(['correct']);
  expect(failures).toMatchObject([{ diagnosis: { rule: 'stale-timer' } }]);
  expect(shrunk[0].faults).toMatchObject([{ kind: 'hold' }, { fault: 'reset' }]);
  expect(stderr).toMatch(/\d+ variants tried/);
});
