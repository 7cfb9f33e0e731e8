import { expect, test } from 'vitest';
import { ProgramProbe } from './program-probe.ts';

const TIMER = { kind: 'timer', timer: 1 };

test.each([
  ['a moment later', { now: 20, idle: 15 }, TIMER],
  ['after the host has stopped the process', { now: 300, idle: 0 }, TIMER],
  ['after the event loop has waited', { now: 300, idle: 290 }, undefined],
])('the trigger of an action %s', (_, later, expected) => {
  let clock = { now: 0, idle: 0 };
  const probe = new ProgramProbe({
    now: () => clock.now,
    readIdleTime: () => clock.idle,
    captureCallSite: () => undefined,
    emit: () => undefined,
  });
  probe.beginCallback(TIMER);
  clock = later;
  expect(probe.trigger).toBe(expected);
});
