/** `run --fault`, `--nodes` and `--transport`, and the guesses that lead to them. */
import { appendFileSync, copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const toArgs = (command) =>
  command
    .replace(/^.*?flatline (-- )?/s, '')
    .replaceAll(/["']/g, '')
    .trim()
    .split(' ');

async function run(command, cwd = createTestFolder(), expectedExitCode = 0) {
  const { exitCode, stderr } = await flatline([...toArgs(command), ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  expect(exitCode, stderr).toBe(expectedExitCode);
  const { scenarios, findings } = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8'));
  return { ...scenarios[0], findings, cwd };
}

async function readFix(command, cwd) {
  const { exitCode, stderr } = await flatline(toArgs(command), { cwd });
  expect(exitCode).toBe(64);
  return stderr.slice(stderr.indexOf('fix:')).split('\n')[0];
}

test.each(['-d fixed:75s phi:8', '-d fixed --fit', '-d timeout:75s --transport stream --seed 7'])(
  'the saved file and the printed command give the same rows with %s',
  async (flags) => {
    const { rows, again, cwd } = await run(
      `run --interval 30s --nodes 2 --fault loss:10% pause:20s,every=1h --budget 5/day --simulate ${flags}`,
    );
    copyFileSync(join(cwd, '.flatline/latest/scenario.yaml'), join(cwd, 'scenario.yaml'));
    const [header] = readFileSync(join(cwd, 'scenario.yaml'), 'utf8').split('\n');

    expect((await run(header, cwd)).rows).toEqual(rows);
    expect((await run(again, cwd)).rows).toEqual(rows);
  },
);

test('a fault whose period is longer than a trial keeps its rate', async () => {
  const perHour = 1 / 13;
  const { rows } = await run(
    'run --interval 30s --fault pause:for=2m,every=13h -d fixed:2.5interval --budget 1/day --simulate',
  );
  const { low, high } = rows[0].figures.perHour;

  expect(low).toBeLessThan(perHour);
  expect(high).toBeGreaterThan(perHour);
  expect(high / low).toBeLessThan(2);
});

test.each([
  ['pause:for=2m,every=1000w', true],
  ['pause:for=2m,every.mean=10m', false],
  ['pause:for=2m,every=1000w pause:for=1s,every=1h', true],
  ['burst-loss:good=1000w,bad=2m,lossGood=1%', true],
  ['burst-loss:good=10m,bad=10s,lossGood=1%', false],
])('with %s, the run warns and names no winner: %s', async (faults, isAbsent) => {
  const { warnings, findings } = await run(
    `run --interval 30s --fault ${faults} -d fixed:5m|9m --simulate --trials 2`,
  );

  expect(warnings.some(({ id }) => id === 'absent-fault')).toBe(isAbsent);
  expect(findings.some(({ kind }) => kind.startsWith('fastest'))).toBe(!isAbsent);
});

test('a sweep names no winner if a fault never occurred', async () => {
  const { findings } = await run(
    'run --interval 20s|30s --fault pause:for=2m,every=1000w -d fixed:5m|9m --simulate --trials 2',
  );

  expect(findings).toMatchObject([{ reason: 'fault never occurred' }, { reason: 'fault never occurred' }]);
});

test.each([
  ['1000w', 'inconclusive', 2],
  ['10m', 'pass', 0],
])('with a pause every %s, a threshold that is met has the verdict %s', async (period, verdict, exitCode) => {
  const { checks } = await run(
    `run --interval 30s --fault pause:for=5s,every.mean=${period} -d fixed:5m --simulate --trials 2 --threshold false_positives<=0`,
    createTestFolder(),
    exitCode,
  );

  expect(checks).toMatchObject([{ verdict }]);
});

const BRIEF = '--interval 30s --simulate --trials 1 -d fixed:75s';

test('guessed flags, and a stored run with -d, print commands that work', async () => {
  const cwd = createTestFolder();
  const first = await run(await readFix(`run --loss 2% --latency=40ms ${BRIEF} --jitter 5ms`, cwd), cwd);
  expect(first.faults).toMatchObject([{ rate: 0.02 }, { delay: 40, jitter: 5 }, { fault: 'crash' }]);

  const fix = await readFix('run latest -d phi:3', cwd);
  expect(await readFix('run .flatline/latest -d phi:3', cwd)).toBe(fix);
  expect(await readFix('report latest -d phi:3', cwd)).toBe(fix);
  expect(await run(fix, cwd)).toMatchObject({
    heartbeats: first.heartbeats,
    rows: [{ label: 'phi threshold=3' }],
  });
});

test('an old run is deleted, unless its scenario was edited', async () => {
  const { cwd } = await run(`run --nodes 1 ${BRIEF}`);
  await run(`run --nodes 1 ${BRIEF} --keep 1`, cwd);
  expect(readdirSync(join(cwd, '.flatline/runs'))).toHaveLength(1);

  await run(`run --nodes 1 ${BRIEF} --name later`, cwd);
  const [unnamed] = readdirSync(join(cwd, '.flatline/runs')).sort();
  appendFileSync(join(cwd, '.flatline/runs', unnamed, 'scenario.yaml'), 'seed: 1\n');
  await run(`run --nodes 1 ${BRIEF} --keep 1`, cwd);
  expect(readdirSync(join(cwd, '.flatline/runs'))).toContain(unnamed);
});

test.each([
  ['--fault los:2%', '--fault loss:2%'],
  ['--fault loss:2', '--fault loss:2%'],
  ['--fault loss:1%|2%', '--fault loss:2%'],
  ['--fault loss:1%,rate=2%', '--fault loss:2%'],
  ['--fault pause', '--fault pause:for=2s,every=5m'],
  ['--fault pause:2s,evry=5m', '--fault pause:for=2s,every=5m'],
  ['--fault pause:2s,node=n9', '--fault pause:2s,node=n9: node'],
  ['--nodes 0', 'such as 5'],
  ['--transport tcp', 'oneshot, stream'],
  ['--live --simulate', '--live cannot be used with --simulate'],
  ['wan-spikes --nodes 5', 'explain scenario:wan-spikes > wan-spikes.yaml'],
  ['--fault loss:2% gc-pause', 'explain scenario:gc-pause > gc-pause.yaml'],
  ['--suite standard --transport stream', 'remove --suite'],
])('run %s is refused with "%s"', async (flags, expected) => {
  const { exitCode, stderr } = await flatline(toArgs(`run ${flags} --list`), { cwd: createTestFolder() });

  expect(stderr).toContain(expected);
  expect(exitCode).toBe(64);
});

test.each([
  ['mine --no-config', 'live'],
  ['./mine/', 'simulated'],
  ['--live', 'live'],
])('run %s selects the scenarios of a directory, %s', async (args, cluster) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'flatline.config.yaml': 'projects: [{ name: all, cluster: simulated, scenarios: [./mine] }]',
    'mine/a.yaml': 'duration: 1 minute',
    'mine/b.mjs': "export default { duration: '1m' };",
    'mine/detector.ts': "export default defineDetector({ params: { duration: '1s' } });",
    'mine/notes.md': 'duration: 1m',
  });
  const { stdout, stderr } = await flatline(toArgs(`run ${args} --list --json`), { cwd });

  expect(JSON.parse(stdout), stderr).toMatchObject([
    { scenario: 'a', cluster },
    { scenario: 'b', cluster },
  ]);
});

test('a sweep leads with the faster heartbeat, and a file with its own, beside what the faster one gives', async () => {
  const cwd = createTestFolder();
  const sweep = async (scenario) => {
    const command = `run ${scenario} --interval 10s|30s --simulate --verbose --reporter terminal -d fixed:3interval`;
    return (await flatline(command.split(' '), { cwd })).stdout.replace(/\s+/g, ' ');
  };
  expect(await sweep('--nodes 1 --trials 1')).toContain('Best with a heartbeat every 10 s');

  writeTestFiles(cwd, {
    'slow.yaml': `heartbeat: { interval: 30s }
topology: { shape: star, senders: 20 }
trials: 8
duration: 1h
faults: [{ fault: crash, node: senders, at: 30m }]`,
  });
  const ofFile = await sweep('slow.yaml');
  expect(ofFile).toContain('Best with a heartbeat every 30 s');
  // The slowest crashes come right after a heartbeat, which leaves three intervals.
  const [, p99] = /a 10 s interval gives a p99 of ([\d.]+) s/.exec(ofFile);
  expect(Math.abs(p99 - 30)).toBeLessThan(1);
});

test('runs whose lengths shorten their trials differently are compared', async () => {
  const cwd = createTestFolder();
  for (const length of ['5m', '20m'])
    await run(
      `run --fault loss:20% pause:1s,every=1m -d fixed:3s --seed 1 --simulate ${length} --name ${length}`,
      cwd,
    );
  const { stdout, stderr } = await flatline(['compare', '5m', '20m'], { cwd });
  expect(stdout, stderr).toContain('unpaired');
});

test('a saved scenario names the detector by a relative path, and still runs once it is moved', async () => {
  const cwd = createTestFolder();
  const detector = `import { defineDetector } from 'flatline';
export default defineDetector({ params: { timeout: '3s' }, create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }) });`;
  writeTestFiles(cwd, { 'mine.mjs': detector });
  const flags = '--simulate 1m --jobs 1';
  const { stdout } = await flatline(
    toArgs(`run -d ./mine.mjs:timeout=3s|4s --interval 1s --fault loss:2% ${flags}`),
    { cwd },
  );
  expect(stdout).toContain('mine 3s (current)');
  const saved = readFileSync(join(cwd, '.flatline/latest/scenario.yaml'), 'utf8');
  expect(saved).toContain('- ./mine.mjs:timeout=3s|4s');
  writeTestFiles(cwd, { 'scenarios/saved.yaml': saved });
  const again = await flatline(toArgs(`run ./scenarios/saved.yaml ${flags}`), { cwd });
  expect([again.exitCode, again.stdout.includes('mine 4s')]).toEqual([0, true]);
});
