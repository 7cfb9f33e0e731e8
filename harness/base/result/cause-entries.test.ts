import { expect, test } from 'vitest';
import { formatEntryPlace, isCauseEntry, joinCauseEntries, splitCauseEntry } from './cause-entries.ts';

const CAUSE = 'client:no-timer:src/+page.ts:missed-detection';

test('entries with one cause are printed as one, and read back as they were', () => {
  const entries = [`${CAUSE}=silent/detection`, `${CAUSE}=${formatEntryPlace('a+b c', 'recovery@x/y')}`];
  const joined = joinCauseEntries([...entries, CAUSE, 'sleep/recovery', ...entries]);
  expect(joined).toEqual([`${CAUSE}=silent/detection+a_b_c/recovery@x_y`, CAUSE, 'sleep/recovery']);
  expect(joined.map(isCauseEntry)).toEqual([true, true, false]);
  expect(splitCauseEntry(joined[0])).toEqual(entries);
});

test.each(['=', '=silent', '=silent/detection+'])(
  'an entry that ends in %s is not read as a broader one',
  (end) => {
    expect(isCauseEntry(CAUSE + end)).toBe(false);
  },
);
