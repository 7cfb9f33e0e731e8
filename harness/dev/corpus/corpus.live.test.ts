/**
 * Runs releases of real libraries through scenarios of the suite `connection`: the pairs of `pairs.ts`, and
 * the examples of the guide. All share one run, because the trials mostly sleep.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { findOrInstallPrograms, listRequiredPrograms } from '../../run/cluster/real/install.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../testing/cli.ts';
import { extractGuideExampleFiles } from '../testing/guides.ts';
import { writeTestFiles } from '../testing/projects.ts';
import { installReleases, linkReleases } from './packages.ts';
import { RELEASE_PAIRS } from './pairs.ts';

const SUBJECTS_FOLDER = new URL('../testdata/libraries', import.meta.url);
const GUIDE_PACKAGES = { ws: '8.23.4', 'socket.io': '4.8.4', 'socket.io-client': '4.8.4' };
const GUIDE_PROJECTS = [
  { name: 'ws', system: './guide/heartbeat.js', suite: 'connection' },
  { name: 'socket-io', system: './guide/socket-io.js', scenarios: ['idle', 'silent', 'slow-upload'] },
];
/** Enough for every trial to run in the first wave. */
const JOBS = 64;
/** Leaves time for the first installation, and for trials that a busy host makes flatline repeat. */
const MAX_RUN_TIME_MS = 900_000;

const RELEASES = RELEASE_PAIRS.flatMap((pair, index) =>
  (['bad', 'fixed'] as const).map((kind) => ({ ...pair, ...pair[kind], name: `${kind}-${index}` })),
);

let cwd: string;
let result: Result;

beforeAll(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
  await writeProjects(cwd);
  const env = { PATH: [...(await installServers()), process.env['PATH']].join(delimiter) };
  const flags = ['--jobs', String(JOBS), '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];

  const { exitCode, stderr } = await spawnFlatline(['run', ...flags], { cwd, env, timeout: MAX_RUN_TIME_MS });

  expect(exitCode, stderr).toBe(1);
  result = readLatestResult(cwd);
  const repeats = stderr.split('\n').filter((line) => line.includes('repeating a trial'));
  if (repeats.length > 0) console.info(repeats.join('\n'));
}, MAX_RUN_TIME_MS);

afterAll(() => rmSync(cwd, { recursive: true, force: true }));

/** Gives each release a directory with the subjects and its own packages, and a project in the config file. */
async function writeProjects(folder: string): Promise<void> {
  const installFolder = await installReleases([...RELEASES.map(({ packages }) => packages), GUIDE_PACKAGES]);
  for (const { name, packages } of RELEASES) {
    cpSync(SUBJECTS_FOLDER, join(folder, name), { recursive: true });
    linkReleases(installFolder, packages, join(folder, name));
  }
  writeTestFiles(join(folder, 'guide'), extractGuideExampleFiles('docs/connections.md'));
  linkReleases(installFolder, GUIDE_PACKAGES, join(folder, 'guide'));

  const releaseProjects = RELEASES.map(({ name, file, settings, scenario }) => ({
    name,
    system: settings ? `./${name}/${file}:${settings}` : `./${name}/${file}`,
    scenarios: [scenario],
  }));
  const config = { projects: [...releaseProjects, ...GUIDE_PROJECTS] };
  writeTestFiles(folder, {
    'package.json': { type: 'module' },
    'flatline.config.ts': `export default ${JSON.stringify(config)};`,
  });
}

/** Returns the directories of redis-server and mongod. */
async function installServers(): Promise<string[]> {
  const required = ['redis-sentinel', 'mongodb'].flatMap((name) => listRequiredPrograms(systems[name]!));
  const installed = await findOrInstallPrograms(required, () => undefined);
  return installed.map(({ folder }) => folder);
}

/** Returns the verdict of each scenario of a project by the scenario's name. */
function getVerdicts(projectName: string): Record<string, string> {
  const scenarios = result.scenarios.filter(({ project }) => project === projectName);
  return Object.fromEntries(scenarios.map((scenario) => [scenario.name, toVerdict(scenario)]));
}

function toVerdict({ state, checks }: Result['scenarios'][number]): string {
  if (state !== 'complete') return state;
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  if (failed.length > 0) return failed.some(({ level }) => level === 'fail') ? 'fail' : 'warn';
  return checks.length > 0 && checks.every(({ verdict }) => verdict === 'pass') ? 'pass' : 'inconclusive';
}

/** Returns what a project's checks measured, for the message of a failed assertion. */
function describeChecks(projectName: string): string {
  const scenarios = result.scenarios.filter(({ project }) => project === projectName);
  return JSON.stringify(
    scenarios.map(({ name, invalid, checks }) => ({ name, invalid, checks: checks.map(({ why }) => why) })),
  );
}

function expectVerdicts(projectName: string, expected: Record<string, string>): void {
  expect.soft(getVerdicts(projectName), describeChecks(projectName)).toEqual(expected);
}

for (const [index, { scenario, bug, onlyWarns }] of RELEASE_PAIRS.entries()) {
  test(`${scenario} finds that ${bug}`, () => {
    expectVerdicts(`bad-${index}`, { [scenario]: onlyWarns ? 'warn' : 'fail' });
    expectVerdicts(`fixed-${index}`, { [scenario]: 'pass' });
  });
}

test('the ws example of the guide passes every scenario', () => {
  expect(Object.values(getVerdicts('ws')), describeChecks('ws')).toEqual(Array(18).fill('pass'));
});

test('the socket.io example of the guide detects silence, and drops a slow upload', () => {
  expectVerdicts('socket-io', { idle: 'pass', silent: 'pass', 'slow-upload': 'fail' });
});
