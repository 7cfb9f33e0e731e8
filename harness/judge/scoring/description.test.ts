import { expect, test } from 'vitest';
import { scoreScriptedTrials } from '../../dev/testing/trials.ts';

test('link timelines show stalls of the peer and of the observer separately, and the observed time', async () => {
  const { result } = await scoreScriptedTrials({
    truth: { paused: 'suspect' },
    warmup: '3s',
    phases: [
      {
        name: 'a',
        for: '10s',
        faults: [
          { fault: 'pause', node: 'n1', at: '2s', for: '1s' },
          { fault: 'pause', node: 'observer', at: '6s', for: '1s' },
        ],
      },
    ],
  });
  const timeline = result.links.find(({ from }) => from === 'n1')!;
  expect(timeline.truth.filter(({ state }) => state === 'stalled')).toEqual([
    { state: 'stalled', from: 5000, until: 6000 },
  ]);
  expect(timeline.observer.filter(({ state }) => state === 'stalled')).toEqual([
    { state: 'stalled', from: 9000, until: 10_000 },
  ]);
  // The observed time excludes the warm-up. It also excludes the pause, during which this scenario allows
  // suspicions, and the two heartbeat intervals after it.
  expect(timeline.observedTime).toEqual([
    [3000, 5000],
    [6200, 13_000],
  ]);
});
