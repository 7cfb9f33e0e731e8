import { expect, test } from 'vitest';
import { expandIntoGrids } from '../../operations/tune/judge/grid.ts';
import {
  parseDetectorArguments,
  resolveNamedDetectors,
} from '../../operations/tune/judge/named-detectors.ts';
import { resolveCandidatesByName } from './resolve.ts';

const resolve = (spec, interval = 1000) => resolveCandidatesByName([spec], interval, 'test');

test.each([
  ['timeout:5s', 'fixed:timeout=5s'],
  ['phi:8|12,window=100', 'phi:threshold=8|12,window=100'],
  ['akka:12', 'akka:threshold=12'],
  ['missed:3', 'missed:misses=3'],
])('%s means %s', async (short, long) => {
  expect(await resolve(short)).toEqual(await resolve(long));
});

test.each([1000, 30_000])('durations follow an interval of %i ms', async (interval) => {
  const [{ params }] = await resolve('fixed:3.5 interval,minTimeout=2 intervals + 1s', interval);

  expect(params).toEqual({ timeout: 3.5 * interval, minTimeout: 2 * interval + 1000 });
});

test.each([
  ['phi:8,threshold=9', 'set twice'],
  ['fixed:5', 'expected a duration'],
  ['fixed:3 intervls', '"3.5 interval"'],
  ['phi:3 interval', 'threshold'],
  ['standard:8', 'expected param=value'],
])('%s is refused', async (spec, message) => {
  await expect(resolve(spec)).rejects.toThrow(message);
});

test.each([
  ['phi:8s', 'phi:threshold=8'],
  ['timeout:5', 'fixed:timeout=1s'],
  ['akka:8,pause=3', 'akka:pause=3s'],
])('the error for %s shows %s, which works', async (spec, example) => {
  await expect(resolve(spec)).rejects.toMatchObject({ fix: expect.stringContaining(`like ${example} `) });
  expect(await resolve(example)).toHaveLength(1);
});

test('tuning keeps a bare value', async () => {
  const named = parseDetectorArguments(['fixed:5s'], '.');
  const grids = expandIntoGrids((await resolveNamedDetectors(named, '.', 1000))[0], 5);

  expect(grids).toMatchObject([{ tasks: [{ settings: [{ params: { timeout: 5000 } }] }] }]);
});
