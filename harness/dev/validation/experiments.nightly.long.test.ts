import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import {
  compareSamplesWithFormula,
  type DetectorExperiment,
  type FormulaComparison,
  type MeasurementMethod,
  type SenderTrialMeasurements,
} from './agreement.ts';
import { detectorExperiments } from './experiments.ts';
import { runDetectorExperiment } from './measure.ts';
import { renderExperimentSection } from './page.ts';

/** Returns a version of an experiment's method with fewer senders and heartbeats. */
function shorten(method: MeasurementMethod, length: string): MeasurementMethod {
  if (method.kind === 'replayed') {
    return { ...method, model: { ...method.model, count: '3001' }, senders: 20 };
  }
  const { scenario } = method;
  const phases = scenario.phases!.map((phase) => ({ ...phase, for: length }));
  const topology = { shape: 'star', senders: 40 } as const;
  return { ...method, scenario: { ...scenario, topology, phases, trials: 1 } };
}

function runShort(experiment: DetectorExperiment, length = '30m'): ReturnType<typeof runDetectorExperiment> {
  const options = {
    seed: 42,
    jobs: 1,
    stop: new AbortController().signal,
  };
  return runDetectorExperiment({ ...experiment, method: shorten(experiment.method, length) }, options);
}

const experimentWith = (id: string): DetectorExperiment =>
  detectorExperiments.find((experiment) => experiment.id === id)!;

describe('runDetectorExperiment', () => {
  test.each([
    'nfd-s-stairs-1',
    'nfd-s-crashes',
    'nfd-s-1000-1500-exponential-crashes',
    'timeout',
    'timeout-scored',
    'phi-detection',
    'phi-schedule',
  ])('a short %s agrees with its formulas', async (id) => {
    const { comparisons } = await runShort(experimentWith(id));
    expect(comparisons.length).toBeGreaterThan(0);
    expect(comparisons.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
  });

  test('handles more false positives than a function takes arguments', async () => {
    const scored = experimentWith('nfd-s-scored');
    const { comparisons } = await runShort({ ...scored, cases: scored.cases.slice(0, 1) }, '1h');
    expect(comparisons[0]!.events).toBeGreaterThan(130_000);
    expect(comparisons.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
  });

  test('finds a detector that is 1 ms off', async () => {
    const steps = experimentWith('nfd-s-stairs-1');
    const cases = steps.cases
      .slice(1, 2)
      .map((validation) => ({ ...validation, use: { use: 'nfd-s', with: { delta: '21ms' } } }));
    const { comparisons } = await runShort({ ...steps, cases });
    const agreement = Object.fromEntries(comparisons.map(({ quantity, verdict }) => [quantity, verdict]));
    expect(agreement).toMatchObject({ recurrence: 'fail', detection: 'fail' });
  });
});

describe('compareSamplesWithFormula', () => {
  const sample = (falsePositives: number): SenderTrialMeasurements => ({
    falsePositives,
    suspected: 10 * falsePositives,
    observedTime: 1000,
    detection: 0,
    crashTime: 1000,
  });
  const compareRecurrence = (
    expected: number,
    samples: readonly SenderTrialMeasurements[],
  ): FormulaComparison => {
    const validation = {
      id: 'a',
      use: { use: 'fixed', with: {} },
      expected: () => ({ recurrence: expected }),
    };
    return compareSamplesWithFormula(validation, samples, 100)[0]!;
  };

  test('accepts three standard errors, estimated from the variation between samples', () => {
    const alternating = Array.from({ length: 400 }, (_, i) => sample(i % 2 === 0 ? 1 : 3));
    const { measured, error, events } = compareRecurrence(500, alternating);
    expect(measured).toBe(500);
    expect(events).toBe(800);
    // Each of the 400 samples differs from the mean of two false positives by one. The relative standard
    // error is therefore 0.5 / √400.
    expect(error).toBeCloseTo(500 * (0.5 / 20), 0);
    expect(compareRecurrence(500 + 2.9 * 12.5, alternating).verdict).toBe('pass');
    expect(compareRecurrence(500 + 3.1 * 12.5, alternating).verdict).toBe('fail');
    expect(compareRecurrence(500 - 3.1 * 12.5, alternating).verdict).toBe('fail');
  });

  test('uses the Poisson interval with few false positives', () => {
    const few = Array.from({ length: 100 }, (_, i) => sample(i < 10 ? 1 : 0));
    const { error, z } = compareRecurrence(10_000, few);
    expect(z).toBe(0);
    // For a count of ten, the exact Poisson (Garwood) interval is 4.8 to 18.4 at 95% confidence, and wider at
    // 99.73%.
    expect(error).toMatchObject({
      low: expect.closeTo(100_000 / 23.6, -2),
      high: expect.closeTo(100_000 / 2.9, -4),
    });
    expect(compareRecurrence(40_000, few).verdict).toBe('fail');
    expect(compareRecurrence(4000, few).verdict).toBe('fail');
  });

  test('accepts no false positive only if few are expected', () => {
    const none = [sample(0), sample(0)];
    expect(compareRecurrence(1e6, none)).toMatchObject({
      measured: Number.POSITIVE_INFINITY,
      verdict: 'pass',
    });
    expect(compareRecurrence(100, none).verdict).toBe('fail');
  });
});

describe('docs/evidence/validation.md', () => {
  const page = readFileSync(join(packageRoot(), 'docs', 'evidence/validation.md'), 'utf8');

  test('lists all settings in order (npm run validation)', () => {
    const ids = detectorExperiments.flatMap(({ cases }) => cases.map(({ id }) => id));
    const rows = page.matchAll(/^\| ([^|]+) \| (?:E\(T_\w+\), s|P_A|Pr\(false positive\)) \| [\d.]+ \|/gm);
    expect([...new Set([...rows].map(([, setting]) => setting))]).toEqual(ids);
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('describes all experiments', () => {
    for (const { title, description } of detectorExperiments) {
      expect(page).toMatch(new RegExp(`^##+ ${RegExp.escape(title)}$`, 'm'));
      expect(page).toContain(description);
    }
  });

  test('has what some experiments give today (npm run validation)', async () => {
    const [, seed] = /The tables show seed (\d+)/.exec(page)!;
    const options = { seed: Number(seed), jobs: 1, stop: new AbortController().signal };
    for (const id of ['timeout-scored', 'phi-detection', 'reordered']) {
      const experiment = experimentWith(id);
      const result = await runDetectorExperiment(experiment, options);
      expect(page).toContain(renderExperimentSection({ experiment, result }).join('\n'));
    }
  });
});
