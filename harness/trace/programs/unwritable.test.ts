import { expect, test } from 'vitest';
import { type AttemptedWrite, findUnwritableSpans } from './unwritable.ts';

const acknowledged = (sent: number, ended = sent): AttemptedWrite => ({ sent, ended, isAcknowledged: true });
const failed = (sent: number, ended: number): AttemptedWrite => ({ sent, ended, isAcknowledged: false });

/** Returns the outages around a fault at 1 s, after a write that was acknowledged at 990 ms. */
function findOutages(writes: readonly AttemptedWrite[], end: number): number[][] {
  return findUnwritableSpans([acknowledged(990), ...writes], [1000], end).map(({ from, until }) => [
    from,
    until,
  ]);
}

test('the slow acknowledgement to one client ends the outage, although another client keeps giving up', () => {
  const impatient = [failed(1010, 1510), failed(12_000, 12_500), acknowledged(30_000)];
  expect(findOutages([...impatient, acknowledged(11_000, 12_900)], 30_000)).toEqual([[990, 12_900]]);
});

test('the acknowledgement of a write that was sent before the fault ends no outage', () => {
  const writes = [failed(1010, 1510), acknowledged(4000)];
  expect(findOutages([acknowledged(999, 2000), ...writes], 4000)).toEqual([[990, 4000]]);
  expect(findOutages([acknowledged(1000, 2000), ...writes], 4000)).toEqual([[990, 2000]]);
});

test('an outage lasts until the end of the trial if the next acknowledgement comes later', () => {
  expect(findOutages([acknowledged(1010, 5001)], 5000)).toEqual([[990, 5000]]);
});

test.each([
  ['a refusal in a gap of 199 ms', [failed(1010, 1011), acknowledged(1189)], []],
  ['a refusal in a gap of 200 ms', [failed(1010, 1011), acknowledged(1190)], [[990, 1190]]],
  ['a write that takes 499 ms', [acknowledged(1010, 1509)], []],
  ['a write that takes 500 ms', [acknowledged(1010, 1510)], [[990, 1510]]],
  ['a write that hangs while a later one succeeds', [failed(1010, 6010), acknowledged(1300)], [[990, 1300]]],
  ['a write that has hung since long before', [failed(980, 9000), acknowledged(1300)], []],
])('whether %s is an outage', (_, writes, outages) => {
  expect(findOutages([acknowledged(0), acknowledged(900), ...writes], writes.at(-1)!.ended)).toEqual(outages);
});
