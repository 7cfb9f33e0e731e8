import { expect, test } from 'vitest';
import { listCauseEntries, listObservedEntries } from '../../judge/failures/cause-entry.ts';
import { listAcceptingEntries } from './analyst.ts';

const LEAK_IN_TWO_FILES = {
  end: 'client',
  symptom: { kind: 'defect', defect: 'growing-timers' },
  diagnosis: { rule: 'leaked-timer' },
  location: { file: 'it.mjs', line: 1 },
  otherFiles: ['other.mjs'],
};

test.each([
  ['every check', ''],
  ['one check', ':growing-timers=reconnect/no-leak'],
])('a leak that is accepted in %s hides no other one in another file', (_, suffix) => {
  const analysed = {
    causeEntries: listObservedEntries(LEAK_IN_TWO_FILES, 'client', 'reconnect/no-leak'),
    broadEntries: [listCauseEntries(LEAK_IN_TWO_FILES, 'reconnect')],
  };
  const entries = ['it.mjs', 'other.mjs'].map((file) => `client:leaked-timer:${file}${suffix}`);
  for (const entry of entries) expect(listAcceptingEntries(analysed, [entry])).toEqual([]);
  expect(listAcceptingEntries(analysed, entries)).toEqual(entries);
});
