import { expect, test } from 'vitest';
import { QuietPeriodFinder } from './quiet-periods.ts';

test('lists the long gaps of each pair, and the time after its last arrival', () => {
  const finder = new QuietPeriodFinder(2000);
  for (const time of [0, 1999, 3999, 3500, 4000]) finder.addArrival('client', 'server', time);
  finder.addArrival('server', 'client', 3000);
  expect(finder.list()).toEqual([
    { kind: 'quiet', node: 'client', peer: 'server', at: 1999, until: 3999 },
    { kind: 'quiet', node: 'client', peer: 'server', at: 4000 },
    { kind: 'quiet', node: 'server', peer: 'client', at: 3000 },
  ]);
});
