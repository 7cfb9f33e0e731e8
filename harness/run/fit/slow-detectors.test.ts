import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { registerObjectDetector } from '../../candidates/loading/load.ts';
import { describeSlowFit, measureHeartbeatTime } from './slow-detectors.ts';

test.each([
  [1, expect.stringMatching(/^mine takes (1 min|60 s) for each replay/)],
  [0.1, undefined],
])(
  'a detector that takes %d ms per heartbeat is announced if the fit can be long',
  async (cost, expected) => {
    let now = 0;
    const heartbeat = (at) => {
      now += cost;
      return at + 3000;
    };
    const file = registerObjectDetector(defineDetector({ create: () => ({ heartbeat }) }));
    const candidate = { label: 'mine', detector: 'mine', file, params: {} };
    const time = await measureHeartbeatTime(candidate, 1000, () => now);
    expect(time).toBeCloseTo(cost);
    expect(describeSlowFit('mine', 60_000 * time)).toEqual(expected);
  },
);

test('a detector that loops over its window is timed with that window full', async () => {
  let now = 0;
  const create = () => {
    let gaps = 0;
    const heartbeat = (at) => {
      gaps = Math.min(1000, gaps + 1);
      now += gaps / 2000;
      return at + 3000;
    };
    return { heartbeat };
  };
  const file = registerObjectDetector(defineDetector({ create }));
  const candidate = { label: 'mine', detector: 'mine', file, params: {} };
  expect(await measureHeartbeatTime(candidate, 1000, () => now)).toBeCloseTo(0.5);
  expect(now).toBeLessThan(1000);
});

test('a detector that listens to announcements gets the horizons of a replay', async () => {
  const beyondArrival = [];
  const announceHeartbeats = ({ at, from, horizonOf }) => beyondArrival.push(horizonOf(from) - at[from + 1]);
  const create = () => ({ announceHeartbeats, heartbeat: (at) => at + 3000 });
  const file = registerObjectDetector(defineDetector({ create }));
  await measureHeartbeatTime({ label: 'mine', detector: 'mine', file, params: {} }, 1000, () => 0);
  expect(new Set(beyondArrival)).toEqual(new Set([0]));
});
