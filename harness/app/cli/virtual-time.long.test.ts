/** Tests the commands around a connection system in virtual time: repeatability, projects, reports and compare. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readLatestResult } from '../../dev/testing/cli.ts';
import { createProject, SYSTEM } from '../../dev/testing/virtual-time-project.ts';
import { run } from '../../index.ts';

const BROKEN_SYSTEM = `${SYSTEM},neverChecks=true`;
const BUSY_SCENARIO = 'duration: 1m\nfaults: [{ fault: busy }]\n';

test('every report calls the run simulated, and has no CPU time or memory of the programs', async () => {
  const { cwd, cli, read } = createProject({ 'busy.yaml': BUSY_SCENARIO });
  const reporters = 'terminal,json,csv,junit,html,markdown';
  const { exitCode, stdout, stderr } = await cli(
    `run silent ./busy.yaml --system ${SYSTEM} --simulate --trials 20 --jobs 1 --reporter ${reporters} -o out`,
  );
  expect(exitCode).toBe(0);
  expect(stdout).toContain('simulated');
  expect(stderr).toContain('20 of 20 trials');
  expect(stderr).not.toContain('(trial ');
  expect(read('out/latest/junit.xml').match(/(?<=<testsuite name=")[^"]+/g)).toEqual([
    'silent (simulated)',
    'busy (simulated)',
  ]);
  for (const file of ['report.html', 'summary.md', 'metrics.csv', 'overhead.csv', 'junit.xml']) {
    const text = read(`out/latest/${file}`);
    expect(text, file).toContain('simulated');
    expect(text, file).not.toMatch(/toxiproxy|, live\b|,real,|real ·/i);
  }

  const { scenarios, skipped } = readLatestResult(cwd);
  expect(skipped).toMatchObject([{ name: 'busy', virtualTime: true }]);
  expect(scenarios).toMatchObject([{ cluster: 'real', virtualTime: true }]);
  const [{ metrics, rows }] = scenarios;
  const measured = Object.entries({ ...metrics, ...rows[0].metrics }).filter(([, { value }]) => value);
  expect(measured.map(([id]) => id).filter((id) => /cpu|memory/.test(id))).toEqual([]);
});

test('a sweep says that it was simulated, and its progress counts the length of each configuration', async () => {
  const { cli } = createProject();
  const { stdout, stderr } = await cli(
    "run silent --system './heartbeat.mjs:timeout=1s|5s' --simulate --jobs 1 --reporter terminal",
  );
  expect(stdout).toMatch(/^PASS {2}4 checks {2}\(simulated\)\nDetection of a silent failure: /m);
  expect(stderr).toMatch(/^simulated (\S+ \S+) of \1 including warm-up, 2 of 2 trials/m);
});

test('the progress leaves out the time of a trial that turns out not to apply', async () => {
  const { cli } = createProject({
    'page.mjs': `export const settings = { interval: '1s', timeout: '3s' };
export function client() { new WebSocket('ws://example.com'); }`,
  });
  const { stderr } = await cli(
    'run idle client-close --system ./page.mjs --simulate --reporter json --verbose',
  );
  expect(stderr).toContain('SKIPPED  client-close');
  expect(stderr).toMatch(/^simulated (\S+ \S+) of \1 including warm-up/m);
});

test('a failure is simulated again by its reproduce command, and by --last-failed', async () => {
  const { cwd, cli } = createProject();
  const rerun = async (command: string) => {
    const { exitCode } = await cli(`${command} --reporter json -o out`);
    const [{ checks, virtualTime, again }] = readLatestResult(cwd).scenarios;
    return { exitCode, virtualTime, checks, again };
  };
  const failure = await rerun(`run silent --system ${BROKEN_SYSTEM} --simulate 30m`);
  expect(failure).toMatchObject({ exitCode: 1, virtualTime: true });
  expect(await rerun(failure.again.replace(/^.*? run /, 'run '))).toEqual(failure);

  await cli(`run silent --system ${BROKEN_SYSTEM} --simulate --reporter json`);
  const listed = await cli(`run silent idle --last-failed --system ${BROKEN_SYSTEM} --list`);
  expect(listed.stdout).toMatch(/^silent .* of simulated time.*\n\nsimulated: 1 trial/);
  expect((await cli('run silent --last-failed --simulate')).stderr).toContain('so it needs --system');
});

test('a project can simulate its own system, but not a built-in one', async () => {
  const project = (system: string) =>
    `projects: [{ name: chat, cluster: simulated, system: '${system}', scenarios: [silent, ./busy.yaml] }]`;
  const { cli } = createProject({
    'busy.yaml': BUSY_SCENARIO,
    'flatline.config.yaml': project(SYSTEM),
    'etcd.yaml': project('etcd'),
  });
  expect((await cli('validate')).stdout).toMatch(
    /^✓ chat › silent: .*\n- chat › busy: skipped: .*virtual time/,
  );
  for (const flags of ['', '--system ./heartbeat.mjs:timeout=2s'])
    expect(JSON.parse((await cli(`run --list --json ${flags}`)).stdout)).toMatchObject([
      { scenario: 'silent', cluster: 'real', virtualTime: true },
      { scenario: 'busy', virtualTime: true, trials: 0 },
    ]);
  expect((await cli('validate --config etcd.yaml')).stderr).toContain('cannot be combined with `system`');
});

test('run() simulates a system for a duration', async () => {
  const { cwd } = createProject();
  const { json } = await run({ scenario: 'idle', system: join(cwd, SYSTEM), simulate: '20m', jobs: 1 });
  const [{ virtualTime, length, trialCount }] = json.scenarios;
  expect(virtualTime).toBe(true);
  expect(length * trialCount.completed).toBeGreaterThanOrEqual(20 * 60_000);
});
