import { expect, test } from 'vitest';
import type { CheckResult, CheckVerdict } from '../../base/result/checks.ts';
import type { Row } from '../../base/result/row.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { poissonInterval } from '../../base/stats/intervals.ts';
import {
  replaceRowCrashes,
  SAMPLE_RESULT_WITH_CHECKS,
  SAMPLE_RUN_RESULT,
} from '../../dev/testing/results.ts';
import { groupScenarios } from '../scoring/summary.ts';
import { decideKeepOrChangeAfterRun } from './after-run.ts';

interface Seen {
  /** The detection time, measured over 20 crashes. */
  readonly time: number;
  readonly falsePositives?: number;
  readonly verdict?: CheckVerdict;
}

/** Decides after a 100-hour run with timeouts of 1 s, 2 s and so on, for a user who currently has 1 s. */
function decided(settings: readonly Seen[], hours = 100) {
  const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
  const rows = settings.map(({ time, falsePositives = 0 }, i): Row => {
    const { low, high } = poissonInterval(falsePositives);
    const rate = { value: falsePositives / hours, low: low / hours, high: high / hours };
    const metrics = {
      false_positives: { value: falsePositives },
      false_positive_rate: rate,
      query_accuracy: { value: 1 },
      observed_time: { value: hours },
    };
    const row = { ...scenario.rows[0]!, label: `fixed timeout=${i + 1}s`, metrics };
    return replaceRowCrashes(
      row,
      Array.from({ length: 20 }, (_, crash) => [time + crash]),
    );
  });
  const checks = settings.flatMap(({ verdict }, i): CheckResult[] =>
    verdict ? [{ ...SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!.checks[0]!, verdict, row: rows[i]!.label }] : [],
  );
  const [group] = groupScenarios([{ ...scenario, invalid: [], rows, checks }]);
  const { decision, chosen, perhaps, calmer } = decideKeepOrChangeAfterRun(group!.configurations[0]!, group!);
  const other = perhaps ?? calmer;
  return [decision, chosen?.setting.name, ...(other ? [other.setting.name] : [])];
}

test.each<[string, Seen[], (string | undefined)[]]>([
  [
    'faster, but only with the faults of this run',
    [{ time: 3000 }, { time: 1000 }],
    ['keep', 'fixed 1s', 'fixed 2s'],
  ],
  ['a little faster', [{ time: 1200 }, { time: 1000 }], ['keep', 'fixed 1s']],
  ['faster, but wrong', [{ time: 3000 }, { time: 1000, falsePositives: 9 }], ['keep', 'fixed 1s']],
  [
    'rarely wrong, but slower',
    [{ time: 1000, falsePositives: 300 }, { time: 3000 }],
    ['keep', 'fixed 1s', 'fixed 2s'],
  ],
  [
    'rarely wrong, and as fast',
    [{ time: 1000, falsePositives: 300 }, { time: 1000 }],
    ['change', 'fixed 2s'],
  ],
  [
    'what passes all checks stays',
    [
      { time: 3000, verdict: 'pass' },
      { time: 1000, verdict: 'pass' },
    ],
    ['keep', 'fixed 1s'],
  ],
  [
    'what has not proven a check is neither kept nor replaced',
    [
      { time: 1000, verdict: 'inconclusive' },
      { time: 3000, verdict: 'pass' },
    ],
    ['too little data', undefined],
  ],
  [
    'what fails one is replaced',
    [
      { time: 1000, verdict: 'fail' },
      { time: 3000, verdict: 'pass' },
      { time: 5000, verdict: 'pass' },
    ],
    ['change', 'fixed 2s'],
  ],
  [
    'unless all fail',
    [
      { time: 1000, verdict: 'fail' },
      { time: 3000, verdict: 'fail' },
    ],
    ['no setting', undefined],
  ],
])('%s', (_, settings, expected) => {
  expect(decided(settings)).toEqual(expected);
});

test('a short run changes nothing', () => {
  expect(decided([{ time: 3000 }, { time: 1000 }], 1)).toEqual(['keep', 'fixed 1s']);
});
