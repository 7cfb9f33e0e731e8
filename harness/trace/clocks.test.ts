import { expect, test } from 'vitest';
import type { FaultEvent } from '../base/model/fault.ts';
import { fc, prop } from '../dev/testing/scenarios.ts';
import { buildNodeClock, withNodeClocks } from './clocks.ts';

function clockFault(from: number, until: number, { ahead = 0, ppm = 0 }): FaultEvent {
  return { fault: 'clock', from, until, effect: { kind: 'clock', node: 'n1', ahead, ppm } };
}

const clock = (...faultEvents: FaultEvent[]) => buildNodeClock(faultEvents, 'n1')!;

test('has no clock for a node without clock faults', () => {
  expect(buildNodeClock([clockFault(0, 10, { ahead: 5 })], 'n2')).toBeUndefined();
});

test('accumulates drift during the fault and keeps it afterwards', () => {
  const { read } = { read: (at: number) => clock(clockFault(1000, 3000, { ppm: 500 })).read(at) };
  expect([500, 1000, 2000, 3000, 9000].map(read)).toEqual([500, 1000, 2000.5, 3001, 9001]);
});

test('applies a jump from its start until just before its end', () => {
  const jumped = clock(clockFault(1000, 3000, { ahead: 400 }));
  expect([999, 1000, 2999, 3000].map((at) => jumped.read(at))).toEqual([999, 1400, 3399, 3000]);
});

test('reaches skipped times at the jump, and repeated times again', () => {
  const jumped = clock(clockFault(1000, 3000, { ahead: 400 }));
  expect([999, 1000, 1200, 1400, 1500].map((reading) => jumped.reached(reading, 0))).toEqual([
    999, 1000, 1000, 1000, 1100,
  ]);
  // The clock gets only to 3399 before it is set back at 3000, so it first shows 3400 at the true time 3400.
  expect([3390, 3400].map((reading) => jumped.reached(reading, 2000))).toEqual([2990, 3400]);
  expect(jumped.reached(3390, 3000)).toBe(3390);
});

test('reaches past times at once and infinity never', () => {
  const back = clock(clockFault(1000, Number.POSITIVE_INFINITY, { ahead: -400 }));
  expect(back.reached(100, 1500)).toBe(1500);
  expect(back.reached(Number.POSITIVE_INFINITY, 0)).toBe(Number.POSITIVE_INFINITY);
  expect(back.reached(Number.NEGATIVE_INFINITY, 7)).toBe(7);
  expect(back.reached(Number.NaN, 7)).toBeNaN();
});

const grid = (max: number) => fc.integer({ min: 0, max }).map((tens) => 10 * tens);
const anyFaultEvent = fc
  .tuple(
    grid(300),
    fc.integer({ min: 1, max: 200 }),
    fc.integer({ min: -90, max: 90 }),
    fc.constantFrom(0, 0, 300, -70_000),
  )
  .map(([from, tens, ahead, ppm]) => clockFault(from, from + 10 * tens, { ahead: 10 * ahead, ppm }));

prop.prop([
  fc.array(anyFaultEvent, { minLength: 1, maxLength: 5 }),
  grid(400),
  fc.integer({ min: -100, max: 600 }),
])('finds the first true time at which the clock shows a reading', (faultEvents, since, tens) => {
  const skewed = clock(...faultEvents);
  const reading = 10 * tens + 3;
  const at = skewed.reached(reading, since);
  expect(skewed.read(at)).toBeGreaterThanOrEqual(reading);
  for (let earlier = since; earlier < at; earlier += 5) expect(skewed.read(earlier)).toBeLessThan(reading);
});

test('gives clock times to a detector and returns true times', () => {
  const received: number[][] = [];
  const inner = {
    heartbeat: (...reading: [number, number, number]) => {
      received.push(reading);
      return reading[0] + 100;
    },
  };
  const observer = clock(clockFault(50, 1000, { ahead: 30 }));
  const sender = clock(clockFault(0, 1000, { ahead: -7 }));
  const detector = withNodeClocks(inner, observer, sender);
  expect(detector.heartbeat(10, 0, 9)).toBe(80);
  expect(detector.heartbeat(60, 1, 59)).toBe(160);
  expect(received).toEqual([
    [10, 0, 2],
    [90, 1, 52],
  ]);
});
