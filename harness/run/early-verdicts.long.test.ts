/** Tests the verdicts that a run prints while it runs, its order, and `--bail`. */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../dev/testing/projects.ts';

const HEALTHY = readFileSync(
  new URL('../dev/testing/subjects/deadline-heartbeat.js', import.meta.url),
  'utf8',
);
/** The client takes its own sending for a sign of life, so it fails `silent`. */
const DEAF = HEALTHY.replace("() => send('beat')", "() => (send('beat'), socket.server || hear())");
/** The deadline is shorter than the interval, so it fails `idle`. */
const IMPATIENT = HEALTHY.replace('interval + timeout)', 'interval / 2)');
const HEADLINE = /^FAIL {2}silent: the client .* \(app\.mjs:\d+:\d+\)$/;

async function run(cwd: string, args: string) {
  const printed = await flatline(['run', ...args.split(' '), '--jobs', '1', '--out', 'out', '--verbose'], {
    cwd,
  });
  const verdicts = printed.stderr.split('\n').filter((line) => /^[A-Z]{4,} {2}/.test(line));
  return { ...printed, verdicts, result: readLatestResult(cwd) };
}

function runProgram(cwd: string, args: string) {
  return run(cwd, `${args} --simulate --system ./app.mjs --reporter terminal,json,junit`);
}

function readRunFiles(cwd: string, folder: string): Record<string, Buffer> {
  const path = join(cwd, 'out', 'latest', folder);
  return Object.fromEntries(readdirSync(path).map((name) => [name, readFileSync(join(path, name))]));
}

describe('a program with one failure', () => {
  const SCENARIOS = 'close-steps idle client-close silent jitter';
  const runs = [];
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-verdicts-'));
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));
  beforeAll(async () => {
    writeTestFiles(cwd, { 'app.mjs': DEAF });
    for (let i = 0; i < 2; i++)
      runs.push({
        ...(await runProgram(cwd, SCENARIOS)),
        files: { ...readRunFiles(cwd, 'traces'), ...readRunFiles(cwd, 'event-logs') },
      });
  });

  test('gets a line for each scenario before the run is scored, and the search comes last', () => {
    const [{ verdicts, stderr, stdout, exitCode }] = runs;
    expect(verdicts).toEqual([
      'PASS  idle',
      'SKIPPED  client-close',
      expect.stringMatching(HEADLINE),
      'PASS  jitter',
      'SKIPPED  close-steps',
    ]);
    expect(stderr).toMatch(/ (\d+) of \1 trials.*\nscoring/);
    expect(stderr.indexOf(verdicts.at(-1))).toBeLessThan(stderr.indexOf('\nscoring'));
    expect(stdout).toContain(verdicts[2]);
    expect(exitCode).toBe(1);
  });

  test('is not replayed a second time for the result', () => {
    expect(runs[0].stderr).not.toContain('replaying');
    expect(runs[0].result.failures).toMatchObject([{ diagnosis: { rule: 'refreshed-by-sending' } }]);
  });

  test('runs that scenario first the next time, with the same summary and the same files', () => {
    const [first, second] = runs;
    expect(second.verdicts[0]).toMatch(HEADLINE);
    const withoutRunId = ({ stdout, result }) => stdout.replace(/^run {2}.*/m, '').replaceAll(result.id, '');
    expect(withoutRunId(second)).toBe(withoutRunId(first));
    for (const key of ['scenarios', 'skipped', 'failures', 'findings', 'pooled'])
      expect(second.result[key], key).toEqual(first.result[key]);
    expect(first.result.skipped.map(({ name }) => name)).toEqual(['close-steps', 'client-close']);
    expect(second.files).toEqual(first.files);
  });

  test('stops there with --bail, counts the others as not run, and updates no baseline', async () => {
    const { exitCode, verdicts, stdout, stderr, result } = await runProgram(
      cwd,
      `${SCENARIOS} --bail --update-baseline=base.json`,
    );
    expect(exitCode).toBe(1);
    expect(verdicts).toEqual([expect.stringMatching(HEADLINE)]);
    expect(result.skipped.filter(({ notRun }) => notRun)).toHaveLength(4);
    expect(stdout).toContain('4 not run');
    expect(result.failures).toEqual(runs[0].result.failures);
    expect(Object.keys(readRunFiles(cwd, 'traces'))).toEqual(['silent.fltrace']);
    expect(readFileSync(join(cwd, 'out/latest/junit.xml'), 'utf8').match(/<skipped/g)).toHaveLength(4);
    expect(stderr).toContain('the baseline was not updated');
    expect(existsSync(join(cwd, 'base.json'))).toBe(false);

    const compared = await flatline(['compare', `out/runs/${runs[0].result.id}`, 'out/latest'], { cwd });
    expect(compared.stderr).toContain('repeat the run without --bail');
    expect(compared.exitCode).toBe(64);
  });

  test('goes on with --bail if the cause is known, and updates the baseline', async () => {
    const { exitCode, verdicts } = await runProgram(
      cwd,
      'silent idle --bail --update-baseline=base.json --known-failures client:refreshed-by-sending:app.mjs',
    );
    expect(verdicts).toEqual([expect.stringMatching(/^KNOWN {2}silent: /), 'PASS  idle']);
    expect(exitCode).toBe(0);
    expect(existsSync(join(cwd, 'base.json'))).toBe(true);
  });

  test('ends a timed search at its first failure with --bail', async () => {
    writeTestFiles(cwd, { 'app.mjs': `${DEAF}export const recoveryLimit = '5s';` });
    const { exitCode, result } = await runProgram(cwd, 'chaos --search-for 1h --bail');
    expect(exitCode).toBe(1);
    expect(result.scenarios[0].trialCount.completed).toBeLessThan(50);
  });
});

test('a pass is not printed before idle, whose failure voids it', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'app.mjs': IMPATIENT });
  const { verdicts } = await runProgram(cwd, 'silent idle');
  expect(verdicts.map((line) => line.split(':')[0]).sort()).toEqual(['FAIL  idle', 'INCONCLUSIVE  silent']);
});

test('--bail stops at a pass that a known failure of idle voids, if inconclusive checks fail the run', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'app.mjs': IMPATIENT });
  const { result } = await runProgram(cwd, 'idle silent frozen --bail --known-failures idle');
  expect(result.skipped).toMatchObject([{ name: 'frozen', reason: '--bail stopped the run at silent' }]);
});

describe('detectors', () => {
  const createScenarios = (): string => {
    const cwd = createTestFolder();
    const withLoss = (rate: string) =>
      JSON.stringify({
        description: 'a test',
        duration: '10s',
        trials: 1,
        faults: [{ fault: 'loss', rate }],
        expect: [{ trusted: { nodes: ['n1'] } }],
      });
    writeTestFiles(cwd, { 'a.yaml': withLoss('1%'), 'b.yaml': withLoss('100%'), 'c.yaml': withLoss('1%') });
    return cwd;
  };
  const ARGS = `./a.yaml ./b.yaml ./c.yaml --simulate -d fixed:timeout=5s ${JSON_REPORTER_ONLY_FLAGS.join(' ')}`;

  test('get their verdicts as they come, and --bail stops them', async () => {
    const { exitCode, verdicts, result } = await run(createScenarios(), `${ARGS} --bail`);
    expect(verdicts).toEqual(['PASS  a', expect.stringMatching(/^FAIL {2}b: .*n1/)]);
    expect(result.skipped).toMatchObject([{ name: 'c', notRun: { origin: 'simulated' } }]);
    expect(exitCode).toBe(1);
  });

  test('stay failed for --last-failed while --bail does not reach them', async () => {
    const cwd = createScenarios();
    writeTestFiles(cwd, { 'c.yaml': readFileSync(join(cwd, 'b.yaml'), 'utf8') });
    await run(cwd, ARGS);
    for (let i = 0; i < 2; i++) expect((await run(cwd, `${ARGS} --bail`)).verdicts).toHaveLength(1);
    // Without a config file, --last-failed looks in the default directory.
    cpSync(join(cwd, 'out', 'latest'), join(cwd, '.flatline', 'latest'), {
      recursive: true,
      dereference: true,
    });
    const { result } = await run(cwd, `${ARGS} --last-failed`);
    expect(result.scenarios.map(({ name }) => name)).toEqual(['b', 'c']);
  });

  test('cannot be merged after --bail, which could lose the failure of another shard', async () => {
    const cwd = createScenarios();
    await run(cwd, `${ARGS} --bail`);
    const { exitCode, stderr } = await flatline(['merge', 'out'], { cwd });
    expect(stderr).toContain('--bail stopped the run at b');
    expect(exitCode).toBe(64);
  });

  test('print none with --quiet, and a damaged last result only loses the order', async () => {
    const cwd = createScenarios();
    await run(cwd, ARGS);
    writeTestFiles(cwd, { 'out/latest/result.json': '{' });
    const { exitCode, verdicts, result } = await run(cwd, `${ARGS} --quiet`);
    expect({ exitCode, verdicts, scenarios: result.scenarios.length }).toEqual({
      exitCode: 1,
      verdicts: [],
      scenarios: 3,
    });
  });
});
