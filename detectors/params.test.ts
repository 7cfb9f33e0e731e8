/** Tests which values the parameters of the detectors accept. */
import { expect, test } from 'vitest';
import { detectors } from './index.ts';

function issuesOf(name: string, params: Record<string, unknown>) {
  return detectors[name]!.params.safeParse(params).error?.issues ?? [];
}

/**
 * Returns whether a detector accepts a value for one parameter. Rules that relate several parameters are
 * ignored.
 */
function accepts(name: string, param: string, value: unknown) {
  return issuesOf(name, { [param]: value }).every(({ code }) => code === 'custom');
}

const MILLION = 1_000_000;

test.each([
  ['akka', 'window', 2, MILLION],
  ['aten', 'window', 1, MILLION],
  ['cassandra', 'window', 1, MILLION],
  ['chen', 'window', 1, MILLION],
  ['control-chart', 'learn', 2, MILLION],
  ['exponential', 'window', 1, MILLION],
  ['hazelcast', 'window', 2, MILLION],
  ['increasing', 'decayEvery', 1, MILLION],
  ['missed', 'misses', 1, 100_000],
  ['phi', 'window', 2, MILLION],
  ['pull-score', 'alive', 0, 1000],
  ['pull-score', 'gain', 1, 1000],
  ['pull-score', 'most', 1, 1000],
  ['quantile', 'window', 2, MILLION],
  ['satzger', 'window', 2, MILLION],
  ['sfd', 'slot', 2, MILLION],
  ['weibull', 'window', 2, MILLION],
])('%s: %s is an integer from %d to %d', (name, param, lowest, highest) => {
  const values = [lowest - 1, lowest, lowest + 0.5, highest, highest + 1];
  expect(values.filter((value) => accepts(name, param, value))).toEqual([lowest, highest]);
});

test.each([
  ['bertier', 'phi', 0, 1000],
  ['bertier', 'beta', 0, 10],
  ['increasing', 'factor', 1, 100],
  ['quantile', 'margin', 0, 1000],
  ['sfd', 'falsePositivesPerHour', 0, MILLION],
])('%s: %s is a number from %d to %d', (name, param, lowest, highest) => {
  const values = [lowest - 0.001, lowest, lowest + 0.5, highest, highest + 0.001];
  expect(values.filter((value) => accepts(name, param, value))).toEqual([lowest, lowest + 0.5, highest]);
});

test.each([
  ['aten', 'scale', 1000],
  ['aten', 'theta', 1],
  ['bertier', 'gamma', 1],
  ['control-chart', 'l', 1000],
  ['control-chart', 'lambda', 1],
  ['ewma', 'l', 1000],
  ['ewma', 'lambda', 1],
  ['kappa', 'threshold', 1000],
  ['phi', 'threshold', 1000],
  ['quantile', 'p', 1],
  ['rto', 'k', 1000],
  ['rto', 'a', 1],
  ['rto', 'b', 1],
  ['sfd', 'rate', 1],
])('%s: %s is above 0 and at most %d', (name, param, highest) => {
  const values = [0, 0.001, highest, highest + 0.001];
  expect(values.filter((value) => accepts(name, param, value))).toEqual([0.001, highest]);
});

test.each([
  ['kappa', { from: '20ms', to: '21ms' }],
  ['kappa', { from: '20ms' }],
  ['missed', { mode: 'slot', reset: 'never' }],
  ['missed', { mode: 'bitmap', reset: 'on-success' }],
  ['pull-score', { alive: 2, gain: 3, most: 3 }],
  ['satzger', { bin: '2ms', max: '200s' }],
])('%s accepts %j', (name, params) => {
  expect(issuesOf(name, params)).toEqual([]);
});

test.each([
  ['kappa', { from: '20ms', to: '20ms' }, 'to', '`from`'],
  ['kappa', { from: '20ms', to: '19ms' }, 'to', '`from`'],
  ['missed', { mode: 'timer', reset: 'never' }, 'reset', 'mode=slot'],
  ['missed', { mode: 'bitmap', reset: 'leaky-bucket' }, 'reset', 'mode=slot'],
  ['pull-score', { alive: 3, gain: 3, most: 7 }, 'gain', '`alive`'],
  ['pull-score', { alive: 2, gain: 4, most: 3 }, 'gain', '`most`'],
  ['satzger', { bin: '2ms', max: '200001ms' }, 'bin', '100000 bins'],
])('%s rejects %j at %s, and mentions %s', (name, params, param, hint) => {
  expect(issuesOf(name, params)).toMatchObject([{ path: [param], message: expect.stringContaining(hint) }]);
});
