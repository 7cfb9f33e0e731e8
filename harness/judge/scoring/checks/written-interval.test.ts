import { expect, test } from 'vitest';
import { limitToWrittenInterval } from './written-interval.ts';

const fit = { settings: [{ label: 'mine timeout=2s', defaultsLabel: 'mine defaults' }] };

function listVerdicts(row, intervals) {
  return intervals.map((interval) => {
    const planned = { fit, sweep: { intervals, written: 1000 }, scenario: { heartbeat: { interval } } };
    return limitToWrittenInterval({ row, verdict: 'pass' }, planned).map(({ verdict }) => verdict);
  });
}

test.each([
  ['the file’s setting is judged at its interval', 'mine defaults', [500, 1000], [[], ['pass']]],
  ['without that interval, it is inconclusive once', 'mine defaults', [500, 2000], [['inconclusive'], []]],
  ['a fitted setting is judged at each', 'mine timeout=2s', [500, 2000], [['pass'], ['pass']]],
])('%s', (_, row, intervals, verdicts) => {
  expect(listVerdicts(row, intervals)).toEqual(verdicts);
});
