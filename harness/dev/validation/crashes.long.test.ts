/** Checks that the experiments with crashes can reject a wrong formula. */
import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { computeNfdQuality } from '../../operations/tune/judge/chen-quality.ts';
import {
  type DetectorExperiment,
  estimateMeanWithError,
  estimateSystematicSampleMean,
  type FormulaValidationCase,
} from './agreement.ts';
import { detectorExperiments } from './experiments.ts';
import { runDetectorExperiment } from './measure.ts';

test('the error of evenly spread crashes is that of their means', () => {
  const random = new Rng(1, 'spread');
  const deviations: number[] = [];
  for (let sample = 0; sample < 500; sample++) {
    // A crash is detected one period after the last heartbeat, or two periods after it if a heartbeat is
    // lost.
    const crashes = Array.from({ length: 200 }, (_, i) => {
      const place = (i + random.float()) / 200;
      return { place, value: 1000 * (random.float() < 0.05 ? 2 - place : 1 - place) };
    });
    const { measured, error } = estimateSystematicSampleMean(crashes);
    deviations.push((measured - 550) / error);
    // Treating the crashes as random would overestimate the error.
    if (sample === 0)
      expect(estimateMeanWithError(crashes.map(({ value }) => value)).error).toBeGreaterThan(1.3 * error);
  }
  const { measured, error } = estimateMeanWithError(deviations);
  expect(Math.abs(measured)).toBeLessThan(0.3);
  expect(error * Math.sqrt(500)).toBeGreaterThan(0.8);
  expect(error * Math.sqrt(500)).toBeLessThan(1.3);
});

test('a formula that forgets lost heartbeats does not agree with crashes', async () => {
  const { method, ...experiment } = detectorExperiments.find(({ id }) => id === 'nfd-s-crashes')!;
  if (method.kind !== 'scored') throw new Error('crashes are not scored');
  const phases = method.scenario.phases!.map((phase) => ({ ...phase, for: '15m' }));
  const setting = experiment.cases.find(({ id }) => id.endsWith('1.50'))!;
  const delays = { mean: 20, variance: 400, tail: (x: number) => Math.exp(-x / 20) };
  const forgetful: FormulaValidationCase = {
    ...setting,
    expected: () => ({
      detection: computeNfdQuality({ interval: 1000, delta: 500 }, { loss: 0, delays }).detectionMean,
    }),
  };
  const scenario = { ...method.scenario, phases };
  const verdictOn = async (validation: FormulaValidationCase): Promise<string> => {
    const short: DetectorExperiment = { ...experiment, method: { ...method, scenario }, cases: [validation] };
    const options = { seed: 1, jobs: 1, stop: new AbortController().signal };
    return (await runDetectorExperiment(short, options)).comparisons[0]!.verdict;
  };
  expect(await verdictOn(setting)).toBe('pass');
  expect(await verdictOn(forgetful)).toBe('fail');
});
