/** Runs the pairs of `reconnect-pairs.ts` in virtual time. */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { RECONNECT_PAIRS } from './reconnect-pairs.ts';
import { MAX_RELEASES_RUN_TIME_MS, simulateReleases } from './run-releases.ts';
import { describeProjectChecks, listProjectDiagnoses } from './verdicts.ts';

const pairs = drawNightlySample('reconnect-pairs', RECONNECT_PAIRS);
let result: Result;

beforeAll(async () => {
  const projects = pairs.flatMap(({ file, scenario, bad, fixed }, index) => [
    { name: `bad-${index}`, file, scenarios: [scenario], packages: bad, installsAlone: true },
    { name: `fixed-${index}`, file, scenarios: [scenario], packages: fixed, installsAlone: true },
  ]);
  ({ result } = await simulateReleases(projects));
}, MAX_RELEASES_RUN_TIME_MS);

function listViolations(project) {
  const { checks, invalid } = result.scenarios.find((scenario) => scenario.project === project);
  expect(invalid).toEqual([]);
  return checks
    .filter(({ verdict }) => verdict === 'fail')
    .map(({ rule, level }) => rule?.name ?? (level === 'warn' ? 'warning' : 'check'));
}

for (const [index, { scenario, bug, violates, diagnosis }] of pairs.entries()) {
  test(`${scenario} finds that ${bug}`, () => {
    expect(listViolations(`bad-${index}`)).toContain(violates);
    expect(listViolations(`fixed-${index}`), describeProjectChecks(result, `fixed-${index}`)).not.toContain(
      violates,
    );
    expect(listProjectDiagnoses(result, `bad-${index}`)).toContain(diagnosis);
  });
}
