import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { registerObjectDetector } from '../../judge/candidates/load.ts';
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
