import { expect, test } from 'vitest';
import type { FaultEvent } from '../../base/model/fault.ts';
import { describeActiveFault, summarizeTrialFaults } from './fault-now.ts';

const crash = (node: string, from: number): FaultEvent => ({
  fault: 'crash',
  from,
  until: from + 100,
  effect: { kind: 'down', node },
});
const lossy = (from: string): FaultEvent => ({
  fault: 'loss',
  from: 0,
  until: Number.POSITIVE_INFINITY,
  effect: { kind: 'impairment', links: [{ from, to: 'observer' }], impairment: { loss: 0.1 } },
});
const plan = {
  faultEvents: [lossy('n1'), lossy('n2'), lossy('n3'), crash('n1', 200), crash('n2', 250), crash('n3', 500)],
};

test.each([
  [0, '3 links are losing 10%'],
  [210, 'n1 is down (crash 1 of 3)'],
  [260, 'n1 and n2 are down (crash 2 of 3)'],
  [400, '3 links are losing 10%'],
  [550, 'n3 is down (crash 3 of 3)'],
])('after %d ms: %s', (now, text) => {
  expect(describeActiveFault(plan, now)).toBe(text);
});

test('says nothing while there is no fault', () => {
  expect(describeActiveFault({ faultEvents: [crash('n1', 200)] }, 100)).toBe('');
});

test('counts a fault of several links once', () => {
  expect(summarizeTrialFaults(plan)).toBe('loss, 3 × crash');
});
