/** Runs the pairs of `pairs.ts` in virtual time, with the default intervals of their libraries. */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { type LibraryRelease, RELEASE_PAIRS, type ReleasePair } from './pairs.ts';
import { MAX_RELEASES_RUN_TIME_MS, type ReleaseProject, simulateReleases } from './run-releases.ts';
import { describeProjectChecks, getProjectVerdicts, listProjectDiagnoses } from './verdicts.ts';

const SIMULATED_PAIRS: readonly ReleasePair[] = RELEASE_PAIRS.filter(({ bad }) => bad.defaults !== undefined);

function toProject(name: string, { file, scenario }: ReleasePair, release: LibraryRelease): ReleaseProject {
  const otherSettings = release.settings
    ?.split(',')
    .filter((setting) => !/^(interval|timeout)=/.test(setting));
  const settings = [release.defaults, ...(otherSettings ?? [])].join(',');
  return { name, file, scenarios: [scenario], packages: release.packages, settings };
}

let result: Result;

beforeAll(async () => {
  const projects = SIMULATED_PAIRS.flatMap((pair, index) => [
    toProject(`bad-${index}`, pair, pair.bad),
    toProject(`fixed-${index}`, pair, pair.fixed),
  ]);
  ({ result } = await simulateReleases(projects));
}, MAX_RELEASES_RUN_TIME_MS);

function expectVerdicts(projectName: string, expected: Record<string, string>): void {
  expect
    .soft(getProjectVerdicts(result, projectName), describeProjectChecks(result, projectName))
    .toEqual(expected);
}

for (const [
  index,
  { scenario, bug, diagnosis, onlyWarns, onlyWarnsWithDefaults },
] of SIMULATED_PAIRS.entries()) {
  test(`${scenario} finds that ${bug}`, () => {
    expectVerdicts(`bad-${index}`, { [scenario]: onlyWarns || onlyWarnsWithDefaults ? 'warn' : 'fail' });
    expectVerdicts(`fixed-${index}`, { [scenario]: 'pass' });
    expect(listProjectDiagnoses(result, `bad-${index}`)).toEqual([diagnosis]);
  });
}

test('only the MongoDB driver needs a live server', () => {
  const liveOnly = RELEASE_PAIRS.filter((pair) => !SIMULATED_PAIRS.includes(pair));
  expect(liveOnly.map(({ file }) => file)).toEqual(['mongodb.js']);
});
