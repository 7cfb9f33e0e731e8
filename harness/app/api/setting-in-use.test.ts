import { expect, test } from 'vitest';
import { resolveCurrentConfiguration, withRecordedConfiguration } from './setting-in-use.ts';

test('a recording has the interval that its watch was told, unless somebody names another one', async () => {
  const { setting, settings } = await resolveCurrentConfiguration({
    detector: 'fixed:timeout=1s',
    interval: 200,
  });
  const again = await resolveCurrentConfiguration(withRecordedConfiguration({}, { setting }));
  expect(again.interval).toBe(200);
  expect(again.settings.all.map(({ name }) => name)).toEqual(settings.all.map(({ name }) => name));
  expect(withRecordedConfiguration({ interval: 100 }, { setting })).toMatchObject({ interval: 100 });
});

test('one detector is in use', async () => {
  for (const detector of ['all', 'phi:threshold=8|10'])
    await expect(resolveCurrentConfiguration({ detector })).rejects.toMatchObject({ code: 'invalid-value' });
});

test('a system has its own interval', async () => {
  await expect(resolveCurrentConfiguration({ system: 'akka', interval: 200 })).rejects.toMatchObject({
    code: 'conflicting-options',
  });
});

test('a watch accepts late answers, because clocks drift apart', async () => {
  const { settings } = await resolveCurrentConfiguration({ system: 'kubernetes:liveness' });
  const detector = settings.all.find(({ isToday }) => isToday)!.create();
  expect(detector.heartbeat(0, 0, 0)).toBe(31_000);
  expect(detector.heartbeat(10_000, 1, 0)).toBe(41_000);
});
