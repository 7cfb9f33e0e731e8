/** Runs the pairs of `command-pairs.ts` live. Their build steps need Python, Go, Maven with a JDK, and Cargo. */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { COMMAND_PAIRS } from './command-pairs.ts';
import { MAX_RELEASES_RUN_TIME_MS, runReleases } from './run-releases.ts';
import { describeProjectChecks, getProjectVerdicts } from './verdicts.ts';

const pairs = drawNightlySample('command-pairs', COMMAND_PAIRS);
let result: Result;

beforeAll(async () => {
  const projects = pairs.flatMap((pair, index) =>
    ['bad', 'fixed'].map((release) => ({
      name: `${release}-${index}`,
      file: `commands/${pair.file}`,
      packages: pair.packages,
      command: { name: pair.library, version: pair[release] },
      scenarios: [pair.scenario],
    })),
  );
  ({ result } = await runReleases(projects));
}, MAX_RELEASES_RUN_TIME_MS);

for (const [index, { scenario, bug, source }] of pairs.entries()) {
  test(`${scenario} finds that ${bug}`, () => {
    const [bad, fixed] = [`bad-${index}`, `fixed-${index}`];
    expect(getProjectVerdicts(result, bad), source).toEqual({ [scenario]: 'fail' });
    expect(['pass', 'warn'], describeProjectChecks(result, fixed)).toContain(
      getProjectVerdicts(result, fixed)[scenario],
    );
  });
}
