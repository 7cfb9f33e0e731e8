import { expect, test } from 'vitest';
import { defineSystem, setting } from '../../catalogue/systems/model/define.ts';
import { estimateSystemTiming } from './system-timing.ts';

const settings = {
  interval: setting.duration('1s', 'Time between pings.'),
  timeout: setting.milliseconds('3s', 'Time to wait for a reply.'),
  port: setting.number(80, 'The port.'),
};
const values = { interval: 1000, timeout: 3000, port: 80 };
const run = { members: 2, slower: 500, start: () => [] };

test('takes the timing from the model if there is one', () => {
  const model = () => ({ interval: 200, use: 'fixed', with: { timeout: 700 } });
  const timing = estimateSystemTiming(defineSystem({ settings, run, model }), values);
  expect(timing).toEqual({ interval: 200, slowest: 1200 });
});

test('estimates the timing of a system without a model from its durations', () => {
  const system = defineSystem({ settings, run });
  expect(estimateSystemTiming(system, values)).toEqual({ interval: 1000, slowest: 8500 });
  expect(estimateSystemTiming(system, { ...values, interval: 0 })).toEqual({ interval: 3000, slowest: 6500 });
});

test('knows only run.slower of a system without a model and without durations', () => {
  const timing = estimateSystemTiming(defineSystem({ settings: {}, run }), {});
  expect(timing).toEqual({ interval: 1000, slowest: 500 });
});
