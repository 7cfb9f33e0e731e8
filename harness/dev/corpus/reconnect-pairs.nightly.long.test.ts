/** Runs the pairs of `reconnect-pairs.ts` in virtual time. */
import { expect, test } from 'vitest';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { RECONNECT_PAIRS } from './reconnect-pairs.ts';
import { simulateReleases } from './run-releases.ts';
import { describeProjectChecks, listProjectDiagnoses } from './verdicts.ts';

function listViolations(result, project) {
  const { checks, invalid } = result.scenarios.find((scenario) => scenario.project === project);
  expect(invalid).toEqual([]);
  return checks
    .filter(({ verdict }) => verdict === 'fail')
    .map(({ rule, level }) => rule?.name ?? (level === 'warn' ? 'warning' : 'check'));
}

// Each pair has its own run, because a run shows at most 30 failures.
for (const pair of drawNightlySample('reconnect-pairs', RECONNECT_PAIRS)) {
  const { file, scenario, bug, violates, diagnosis } = pair;
  test(`${scenario} finds that ${bug}`, async () => {
    const { result } = await simulateReleases(
      ['bad', 'fixed'].map((name) => ({
        name,
        file,
        scenarios: [scenario],
        packages: pair[name],
        installsAlone: true,
      })),
    );
    expect(listViolations(result, 'bad')).toContain(violates);
    expect(listViolations(result, 'fixed'), describeProjectChecks(result, 'fixed')).not.toContain(violates);
    expect(listProjectDiagnoses(result, 'bad')).toContain(diagnosis);
  });
}
