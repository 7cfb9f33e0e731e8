import { once } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withLoadingScope } from '../../../../base/util/loading/loading-scope.ts';
import { limitCalibrationTime } from './time-limit.ts';

test('only a slow calibration reports progress, and it fails at the limit', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const log = vi.fn();
  const calibrate = (work) =>
    withLoadingScope(() => limitCalibrationTime({ label: 'chat', file: 'chat.mjs' }, work), log);
  expect(await calibrate(async () => 1)).toBe(1);
  const slow = calibrate((stop) => once(stop, 'abort'));
  vi.advanceTimersByTime(15_000);
  expect(log.mock.calls).toEqual([['chat: measuring the heartbeat, 15 s of at most 5 min']]);
  vi.advanceTimersByTime(285_000);
  await expect(slow).rejects.toMatchObject({ code: 'invalid-file', where: 'chat.mjs' });
});
