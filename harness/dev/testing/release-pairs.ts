/** Runs the pairs of `corpus/pairs.ts` in virtual time, with the default intervals of their libraries. */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { type LibraryRelease, RELEASE_PAIRS, type ReleasePair } from '../corpus/pairs.ts';
import { MAX_RELEASES_RUN_TIME_MS, type ReleaseProject, simulateReleases } from '../corpus/run-releases.ts';
import { describeProjectChecks, getProjectVerdicts, listProjectDiagnoses } from '../corpus/verdicts.ts';

export const SIMULATED_PAIRS: readonly ReleasePair[] = RELEASE_PAIRS.filter(
  ({ bad }) => bad.defaults !== undefined,
);

function toProject(name: string, { file, scenario }: ReleasePair, release: LibraryRelease): ReleaseProject {
  const otherSettings = release.settings
    ?.split(',')
    .filter((setting) => !/^(interval|timeout)=/.test(setting));
  const settings = [release.defaults, ...(otherSettings ?? [])].join(',');
  return { name, file, scenarios: [scenario], packages: release.packages, settings };
}

/** The first pair of each library. Only the nightly tier runs the others. */
const SAMPLED_PAIRS = [
  ...Map.groupBy(SIMULATED_PAIRS, ({ bad }) => Object.keys(bad.packages)[0]).values(),
].map(([first]) => first);

export function defineReleasePairTests(tier: 'long' | 'nightly'): void {
  const pairs = SIMULATED_PAIRS.filter((pair) => SAMPLED_PAIRS.includes(pair) === (tier === 'long'));
  let result: Result;

  beforeAll(async () => {
    const projects = pairs.flatMap((pair, index) => [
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

  for (const [index, { scenario, bug, diagnosis, onlyWarns, onlyWarnsWithDefaults }] of pairs.entries()) {
    test(`${scenario} finds that ${bug}`, () => {
      expectVerdicts(`bad-${index}`, { [scenario]: onlyWarns || onlyWarnsWithDefaults ? 'warn' : 'fail' });
      expectVerdicts(`fixed-${index}`, { [scenario]: 'pass' });
      expect(listProjectDiagnoses(result, `bad-${index}`)).toEqual([diagnosis]);
    });
  }
}
