import { expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { createPauseTest } from '../../judge/tuning/search/pause-limit.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from '../scenario/load.ts';
import { FitPool } from './pool.ts';
import { joinTuningTrials, recordScenarios } from './record.ts';

test('the margins of a family, which share a replay, get the answers of separate replays', async () => {
  const planned = await loadScenario('steady-loss', SIMULATED_CAPABILITIES, { trials: 1 });
  const recording = joinTuningTrials(
    await recordScenarios([planned], new FitPool(1, 0, new AbortController().signal)),
    100,
  );
  const limits = [{ condition: '', scenario: 'steady-loss', time: 150 }];
  const { phi } = detectors;
  const create = (params, context) => {
    const detector = phi.create(params, context);
    return { heartbeat: (at, seq, sentAt) => detector.heartbeat(at, seq, sentAt) };
  };
  const settings = [30, 1000, 30].flatMap((window) =>
    [2, 8, 30, 200].map((threshold) => phi.params.parse({ threshold, window })),
  );
  const answers = settings.map(createPauseTest(phi, recording, limits));
  expect(answers).toEqual(settings.map(createPauseTest({ ...phi, create }, recording, limits)));
  expect(new Set(answers).size).toBe(2);
});
