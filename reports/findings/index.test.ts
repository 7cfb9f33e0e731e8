import { expect, test } from 'vitest';
import type { Finding } from '../../harness/base/result/findings.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../harness/dev/testing/results.ts';
import { describeFindings } from './index.ts';

const failed = (scenario: string, candidates: readonly string[]): Finding => ({
  kind: 'failed check',
  scenario,
  condition: 'detection_time < 1s',
  candidates,
  checked: 3,
  reason: `2 s in ${scenario}`,
  where: 'flatline.config.ts',
});

test('the same check of many scenarios takes one paragraph', () => {
  const findings = Array.from({ length: 100 }, (_, i) => failed(`s${i}`, ['a', 'b']));
  const [statement, ...others] = describeFindings({
    scenarios: SAMPLE_RESULT_WITH_CHECKS.scenarios.map((scenario) => ({ ...scenario, checks: [] })),
    findings,
  });
  expect(others).toEqual([]);
  expect(statement).toMatchObject({
    text: 'FAIL  100 scenarios › a and b: detection_time < 1s  (flatline.config.ts)',
    more: 'Measured: a in s0: 2 s in s0.',
  });
});

test('a setting that failed only in some of them is not said to have failed in all', () => {
  const findings = [failed('x', ['a']), failed('y', ['a', 'b'])];
  expect(describeFindings({ scenarios: SAMPLE_RESULT_WITH_CHECKS.scenarios, findings })[0]).toMatchObject({
    text: 'FAIL  x and y › a and b: detection_time < 1s  (flatline.config.ts)',
    more: 'Measured: a in x: 2 s in x. Note: not every configuration is affected in every scenario.',
  });
});

test('a verdict that was only simulated ends with a label, and not with a sentence', () => {
  const scenarios = SAMPLE_RESULT_WITH_CHECKS.scenarios.map((scenario) => ({
    ...scenario,
    virtualTime: true as const,
  }));
  expect(describeFindings({ scenarios, findings: [failed('x', ['a'])] })[0]!.text).toMatch(
    /^FAIL .* {2}\(simulated\)$/,
  );
});
