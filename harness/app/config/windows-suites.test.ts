import { expect, test } from 'vitest';
import { pretendOperatingSystem } from '../../dev/testing/operating-system.ts';
import { planRun } from './select.ts';

test('on Windows, a suite simulates pauses and skips them live', async () => {
  pretendOperatingSystem('win32');
  const { scenarios, skipped } = await planRun(undefined, { named: [], suite: 'first-minute' });
  expect(skipped).toMatchObject([{ name: 'gc-pause', reason: expect.stringContaining('Windows cannot') }]);
  const clusters = scenarios.filter(({ name }) => name === 'gc-pause').map(({ cluster }) => cluster);
  expect(new Set(clusters)).toEqual(new Set(['simulated']));
});

test('on Windows, a named scenario with a pause is an error', async () => {
  pretendOperatingSystem('win32');
  await expect(planRun(undefined, { named: ['crash', 'gc-pause'] })).rejects.toThrow('Windows cannot');
});
