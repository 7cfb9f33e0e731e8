/** A bug that shows only if a page event comes while a deadline is pending, with its correct twin. */
import { expect, test } from 'vitest';
import { simulateRaces } from '../../../dev/testing/across-tiers/timer-races.ts';

test('an event during a ping finds an overwritten deadline, and a page may still replace its connection', async () => {
  const settings = { broken: 'overwrites=true', replacing: 'replaces=true' };
  const { passed, failures, shrunk } = await simulateRaces('page-event-steps', 3, settings);
  expect(passed).toEqual(['replacing']);
  expect(failures).toMatchObject([{ diagnosis: { rule: 'overwritten-timer' } }]);
  expect(shrunk).toMatchObject([{ rule: 'stability' }]);
});
