import { expect, test } from 'vitest';
import { recordScriptedTrials, scoreScriptedTrials } from '../../../dev/testing/trials.ts';
import { ScenarioDescriptionTally } from './description.ts';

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

test('a connection that is opened while the nodes stop does not count as reopened', async () => {
  const { planned, trials } = await recordScriptedTrials({
    heartbeat: { transport: 'stream' },
    topology: { shape: 'star', senders: 1 },
  });
  const [trial] = trials;
  const tally = new ScenarioDescriptionTally();
  tally.add({ ...trial, opened: { 'n1-observer': [0, trial.end.end - 1, trial.end.end + 1] } });
  expect(tally.describe(planned.scenario).connections).toEqual({ opened: 2, lives: 1 });
});
