/** Fixtures for tests of `compare`. */
import { MEASUREMENT_REVISIONS } from '../../base/result/revision.ts';
import type { PerTrialValues } from '../../base/result/row.ts';
import type {
  ComparisonSide,
  ComparisonSideRow,
  ComparisonSideScenario,
} from '../../judge/compare/result.ts';

/**
 * Builds one of the two results that `compare` compares, from one-minute trials. By default, each trial has
 * no false positives and one crash, which is detected after 300 ms.
 */
export function buildComparisonSide(
  rows: Readonly<Record<string, Partial<PerTrialValues>>>,
  overrides: Partial<ComparisonSideScenario> = {},
  name = 'a',
): ComparisonSide {
  const first = Object.values(rows)[0] ?? {};
  const trials = (first.falsePositives ?? first.detection ?? [[0]]).length;
  const perTrial = <T>(value: T): T[] => Array.from({ length: trials }, () => value);
  const scenario: ComparisonSideScenario = {
    name: 'test',
    subject: 'detector',
    revision: MEASUREMENT_REVISIONS.detector,
    seed: 42,
    interval: 100,
    transport: 'oneshot',
    pattern: 'push',
    topology: '2 senders → 1 observer',
    truth: { paused: 'trust', partitioned: 'trust' },
    trialCount: { planned: trials, completed: trials },
    content: { phases: '0123', warmup: '4567' },
    trials: {
      observedTime: perTrial([60_000]),
      crashes: (first.detection ?? perTrial([300])).map((trial) => trial.map((_, i) => `n1.${i}`)),
    },
    cluster: 'live',
    engine: 'toxiproxy 2.12.0',
    flatline: '0.1.0',
    rows: Object.entries(rows).map(([label, columns]): ComparisonSideRow => {
      const detection = columns.detection ?? perTrial([300]);
      return {
        label,
        detector: label.split(' ')[0]!,
        params: Object.fromEntries(
          label
            .split(' ')
            .slice(1)
            .map((setting) => setting.split('=')),
        ),
        phases: [],
        persistent: { count: 0, endless: 0, longest: 0 },
        metrics: { false_positives: { value: 1 } },
        trials: {
          falsePositives: perTrial([0]),
          suspected: perTrial([0]),
          outcomes: detection.map((trial) => 'd'.repeat(trial.length)),
          ...columns,
          detection,
        },
      };
    }),
    ...overrides,
  };
  return { name, what: `run ${name}`, flatline: '0.1.0', scenarios: [scenario], invalid: [] };
}

/** The default options of `compare()`. */
export const DEFAULT_TEST_COMPARE_OPTIONS = {
  confidence: 0.95,
  margins: { time: 0.05, rate: 0.1 },
  unpaired: false,
  pairs: [],
} as const;
