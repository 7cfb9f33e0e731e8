/** The table of `tune` for detectors whose timeout depends on their past, or on timers of their own. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tuneSettings } from '../../../../app/api/tune-settings.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';

async function predict(definition, interval = '1s') {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'mine.mjs': `import { defineDetector } from 'flatline';\nexport default defineDetector({ ${definition} });`,
  });
  return (await tuneSettings({ detectors: [join(folder, 'mine.mjs')], interval, loss: '5%' })).settings[0];
}

/** @param next the timeout, as an expression of `age` and of the heartbeats `since` the last of `mistakes` */
const defineTimeout = (next) => `create() {
  let first, deadline = Infinity, since = Infinity, mistakes = 0;
  return { heartbeat(at) {
    const age = at - (first ??= at);
    if (at > deadline) [since, mistakes] = [0, mistakes + 1];
    since++;
    return (deadline = at + (${next}));
  } };
}`;

test.each([
  ['since <= 200 ? 1500 : 3500', 'gets stricter'],
  ['Math.min(60_000, 2500 * 2 ** mistakes)', 'never forgets'],
])('a timeout of %s has no rate, because it %s', async (next, uncalculated) => {
  expect(await predict(defineTimeout(next))).toMatchObject({ uncalculated, falsePositives: [] });
});

test('the figures are those after a grace period', async () => {
  const { pause, losses } = await predict(defineTimeout('age < 600_000 ? 850 : 150'), '100ms');
  expect({ pause, losses }).toEqual({ pause: 50, losses: 0 });
});

test('a monitor has the figures of the built-in detector with its rule', async () => {
  const monitor = await predict(`monitor() {
    let last = performance.now(), isUp = true;
    setInterval(() => { if (performance.now() - last >= 2500) isUp = false; }, 700);
    return { heartbeat() { last = performance.now(); isUp = true; }, isSuspected: () => !isUp };
  }`);
  const { settings } = await tuneSettings({
    detectors: ['fixed:2.5s,check=700ms'],
    interval: '1s',
    loss: '5%',
  });
  const [{ pause, detection, falsePositives }] = settings;
  expect(monitor.pause / pause).toBeCloseTo(1, 1);
  expect(monitor.detection.mean / detection.mean).toBeCloseTo(1, 1);
  expect(monitor.detection.worst / detection.worst).toBeCloseTo(1, 1);
  expect(monitor.falsePositives[0].perDay / falsePositives[0].perDay).toBeCloseTo(1, 0);
});
