/** Runs one pair of `pairs.ts` live. The nightly tests run all of them. */
import { expect, test } from 'vitest';
import { RELEASE_PAIRS } from './pairs.ts';
import { MAX_RELEASES_RUN_TIME_MS, runReleases } from './run-releases.ts';
import { describeProjectChecks, getProjectVerdicts } from './verdicts.ts';

const [{ bug, file, scenario, bad, fixed }] = RELEASE_PAIRS;

test(`${scenario} finds that ${bug}`, { timeout: MAX_RELEASES_RUN_TIME_MS }, async () => {
  const { result } = await runReleases([
    { name: 'bad', file, scenarios: [scenario], ...bad },
    { name: 'fixed', file, scenarios: [scenario], ...fixed },
  ]);
  expect(getProjectVerdicts(result, 'bad'), describeProjectChecks(result, 'bad')).toEqual({
    [scenario]: 'fail',
  });
  expect(getProjectVerdicts(result, 'fixed'), describeProjectChecks(result, 'fixed')).toEqual({
    [scenario]: 'pass',
  });
});
