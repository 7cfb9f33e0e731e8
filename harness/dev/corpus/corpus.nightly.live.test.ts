/**
 * Runs releases of real libraries through scenarios of the suite `connection`: the pairs of `pairs.ts`, and
 * the examples of the guide. All share one run, because the trials mostly sleep.
 */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { logToStderr } from '../scripts.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { RELEASE_PAIRS } from './pairs.ts';
import { MAX_RELEASES_RUN_TIME_MS, type ReleaseProject, runReleases } from './run-releases.ts';
import {
  describeProjectChecks,
  describeTrialValidity,
  getProjectVerdicts,
  listProjectDiagnoses,
} from './verdicts.ts';

const pairs = drawNightlySample('corpus', RELEASE_PAIRS);
const PAIR_PROJECTS: ReleaseProject[] = pairs.flatMap(({ file, scenario, bad, fixed }, index) => [
  { name: `bad-${index}`, file, scenarios: [scenario], ...bad },
  { name: `fixed-${index}`, file, scenarios: [scenario], ...fixed },
]);

const GUIDE_PROJECTS: ReleaseProject[] = [
  { name: 'ws', file: 'heartbeat.js', packages: { ws: '8.23.4' } },
  {
    name: 'socket-io',
    file: 'socket-io.js',
    packages: { 'socket.io': '4.8.4', 'socket.io-client': '4.8.4' },
    scenarios: ['idle', 'silent', 'slow-upload'],
  },
];

/** STOMP.js drops its connection when it wakes, although the broker has kept it open. */
const FROZEN_PROJECT: ReleaseProject = {
  name: 'frozen',
  file: 'stomp.js',
  packages: { '@stomp/stompjs': '7.5.0', ws: '8.23.4' },
  scenarios: ['frozen'],
};

let result: Result;

beforeAll(async () => {
  const run = await runReleases([...PAIR_PROJECTS, ...GUIDE_PROJECTS, FROZEN_PROJECT]);
  result = run.result;
  // Vitest can hide the console output of tests that pass.
  for (const line of describeTrialValidity(run)) logToStderr(line);
}, MAX_RELEASES_RUN_TIME_MS);

function expectVerdicts(projectName: string, expected: Record<string, string>): void {
  expect
    .soft(getProjectVerdicts(result, projectName), describeProjectChecks(result, projectName))
    .toEqual(expected);
}

for (const [index, { scenario, bug, diagnosis, liveDiagnosis, onlyWarns }] of pairs.entries()) {
  test(`${scenario} finds that ${bug}`, () => {
    expectVerdicts(`bad-${index}`, { [scenario]: onlyWarns ? 'warn' : 'fail' });
    expectVerdicts(`fixed-${index}`, { [scenario]: 'pass' });
    expect(listProjectDiagnoses(result, `bad-${index}`)).toEqual([liveDiagnosis ?? diagnosis]);
  });
}

test('a client may give up its old connection when it wakes from a freeze', () => {
  expectVerdicts('frozen', { frozen: 'pass' });
});

test('the ws example of the guide passes every scenario', () => {
  const verdicts = Object.values(getProjectVerdicts(result, 'ws'));
  expect(verdicts, describeProjectChecks(result, 'ws')).toEqual(Array(24).fill('pass'));
});

test('the socket.io example of the guide detects silence, and drops a slow upload', () => {
  expectVerdicts('socket-io', { idle: 'pass', silent: 'pass', 'slow-upload': 'fail' });
});
