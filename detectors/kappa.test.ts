import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';

/** After one heartbeat at 1000, the next ones are expected at 1100, 1200, … */
function afterOneHeartbeat(params: Record<string, unknown>) {
  const kappa = createTestDetector('kappa', params);
  const deadline = kappa.heartbeat(1000, 0, 1000);
  return { latenessAtDeadline: deadline - 1100, levelAt: (late: number) => kappa.suspicion!(1100 + late) };
}

const step = { shape: 'step', from: '20ms', to: '270ms' };
const narrow = { from: '20ms', to: '60ms' };
const wide = { from: '20ms', to: '270ms' };

// With `shape: ramp`, the j-th overdue heartbeat adds (late − from − 100·j) / (to − from) to κ, limited to
// the range from 0 to 1.
test.each([
  [step, 20, 1],
  [step, 120, 2],
  [step, 220, 3],
  [narrow, 40, 0.5],
  [narrow, 60, 1],
  [narrow, 130, 1 + 0.25],
  [narrow, 160, 1 + 1],
  [wide, 70, 0.2],
  [wide, 170, 0.6 + 0.2],
  [wide, 245, 0.9 + 0.5 + 0.1],
  [wide, 270, 1 + 0.6 + 0.2],
  [wide, 345, 1 + 0.9 + 0.5 + 0.1],
  [wide, 395, 2 + 0.7 + 0.3],
  [wide, 1045, 8 + 0.9 + 0.5 + 0.1],
  [{ from: '20ms' }, 145, 1 + 0.25],
  [{ from: '500ms', to: '650ms' }, 725, 1 + 125 / 150 + 25 / 150],
  [{ to: '1s' }, 725, (725 + 625 + 525 + 425 + 325 + 225 + 125 + 25) / 1000],
  [{ to: '1s' }, 1550, 6 + (950 + 850 + 750 + 650 + 550 + 450 + 350 + 250 + 150 + 50) / 1000],
])('with %j, a heartbeat that is %d ms late brings κ to %d', (params, late, level) => {
  const { latenessAtDeadline, levelAt } = afterOneHeartbeat({ ...params, threshold: level });
  expect(levelAt(late)).toBeCloseTo(level, 9);
  expect(latenessAtDeadline).toBeCloseTo(late, 9);
});

test.each([step, narrow, wide])('with %j, κ is 0 until a heartbeat is `from` late', (params) => {
  expect([-100, 0, 19].map(afterOneHeartbeat(params).levelAt)).toEqual([0, 0, 0]);
});

test.each([step, narrow])('with %j, κ stays at 1 until the second heartbeat counts', (params) => {
  expect([60, 119].map(afterOneHeartbeat(params).levelAt)).toEqual([1, 1]);
});

test('with steps, a threshold between two counts is reached at the higher one', () => {
  expect(afterOneHeartbeat({ ...step, threshold: 1.2 }).latenessAtDeadline).toBe(120);
});
