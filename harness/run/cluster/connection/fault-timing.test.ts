import { expect, test } from 'vitest';
import { findLongestFaultLag, lacksTimedCrash } from './fault-timing.ts';

const FAULT_EVENTS = [
  { from: 100, until: 500, effect: { kind: 'impairment', links: [], impairment: { cut: 'hold' } } },
  { from: 1000, until: 2000, effect: { kind: 'down', node: 'client' } },
  { from: 3000, until: 4000, effect: { kind: 'down', node: 'client' } },
];

const began = (faultEvent, before, after) => ({ faultEvent, change: 'began', before, after });
const ended = (faultEvent, before, after) => ({ faultEvent, change: 'ended', before, after });

test('a slow change of a link is lag, and a slow restart is not', () => {
  expect(findLongestFaultLag(FAULT_EVENTS, [began(0, 101, 130), ended(0, 500, 570)])).toBe(70);
  expect(findLongestFaultLag(FAULT_EVENTS, [began(1, 1004, 1040), ended(1, 2000, 2900)])).toBe(4);
});

test('a trial lacks a timed crash only if all its crashes were slow to inject', () => {
  expect(lacksTimedCrash(FAULT_EVENTS, [began(0, 100, 300)])).toBe(false);
  expect(lacksTimedCrash(FAULT_EVENTS, [began(1, 1000, 1080), ended(1, 2000, 2001)])).toBe(true);
  expect(lacksTimedCrash(FAULT_EVENTS, [began(1, 1000, 1080), began(2, 3000, 3002)])).toBe(false);
});
