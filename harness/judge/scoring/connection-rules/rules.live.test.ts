/**
 * Plants a defect for each rule, and demands that rule, its cause and its line, live too where that can be.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS, spawnFlatline } from '../../../dev/testing/cli.ts';
import { BEATS, HEALTHY_SOURCE, ON_CLOSE, PLANTED_DEFECTS } from '../../../dev/testing/planted-defects.ts';

const SIMULATE = ['--simulate', '--reporter', 'terminal', ...SINGLE_JOB_FLAGS];

const root = mkdtempSync(join(tmpdir(), 'flatline-rules-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function applyEdits(original, edits) {
  let source = original;
  for (const [before, after] of edits) {
    expect(source).toContain(before);
    source = source.replace(before, () => after);
  }
  return source;
}

/** Returns the project of the defect, and that of the healthy subject in the same scenario. */
function writeProjects(cwd, { name, scenario, edits, sharedEdits = [] }) {
  const healthySource = applyEdits(HEALTHY_SOURCE, sharedEdits);
  const source = applyEdits(healthySource, edits);
  writeFileSync(join(cwd, `${name}.mjs`), source);
  const clients = source.includes('export const clients') ? 'export const clients = 2;' : '';
  writeFileSync(join(cwd, `healthy-${name}.mjs`), healthySource + clients);
  const isBuiltIn = typeof scenario === 'string';
  if (!isBuiltIn) writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify(scenario));
  const scenarios = [isBuiltIn ? scenario : `./${name}.yaml`];
  return [name, `healthy-${name}`].map((project) => ({
    name: project,
    system: `./${project}.mjs`,
    scenarios,
  }));
}

describe.each(['simulated', 'live'])('%s', (mode) => {
  const defects = PLANTED_DEFECTS.filter(({ isLive }) => mode === 'simulated' || isLive);
  let result: ReturnType<typeof readLatestResult>;
  beforeAll(async () => {
    const cwd = mkdtempSync(join(root, 'run-'));
    const projects = defects.flatMap((defect) => writeProjects(cwd, defect));
    writeFileSync(join(cwd, 'flatline.config.mjs'), `export default ${JSON.stringify({ projects })};`);
    const flags = ['--config', 'flatline.config.mjs', '--out', 'out', '--reporter', 'json'];
    const { exitCode, stderr } = await spawnFlatline(
      ['run', ...flags, ...(mode === 'live' ? [] : ['--simulate'])],
      { cwd },
    );
    expect(exitCode, stderr).toBe(1);
    result = readLatestResult(cwd);
  });

  test.each(defects)('$name violates $rule', ({ name, rule, diagnosis, line }) => {
    const findScenario = (wanted) => result.scenarios.find(({ project }) => project === wanted);
    const violated = findScenario(name).checks.find((check) => check.rule?.name === rule);
    expect(violated?.verdict).toBe('fail');
    const failure = result.failures.find(
      ({ row, checks }) => row === name && checks.some(({ condition }) => condition === violated.condition),
    );
    expect(failure.diagnosis?.rule).toBe(diagnosis);
    const shownLine = failure.location?.excerpt.find((shown) => shown.line === failure.location.line).text;
    expect(shownLine).toEqual(line && expect.stringContaining(line));

    const healthy = findScenario(`healthy-${name}`);
    expect(healthy.checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(healthy.heldRules.map((held) => held.name)).toContain(rule);
  });
});

test('a crash shows its stack, lets the other scenarios run, and can be accepted by its rule', async () => {
  const cwd = mkdtempSync(join(root, 'crash-'));
  const thrower = "socket.on('error', () => { throw new Error('password=hunter22 is wrong'); });";
  writeFileSync(join(cwd, 'thrower.mjs'), HEALTHY_SOURCE.replace(ON_CLOSE, `${ON_CLOSE}\n${thrower}`));
  const args = ['run', 'reset-mid-ping', 'idle', '--system', './thrower.mjs', ...SIMULATE];

  const { exitCode, stdout } = await flatline(args, { cwd });
  expect(exitCode).toBe(1);
  expect(stdout).toContain('2 simulated scenarios: 1 failed, 1 passed.');
  expect(stdout).toMatch(/stack +at .*\(thrower\.mjs:\d+:\d+\)/);
  expect(stdout).toContain('--known-failures client:crash:thrower.mjs:password-is-wrong');
  expect(stdout).not.toContain('hunter22');

  const accepted = await flatline([...args, '--known-failures', 'no-crash'], { cwd });
  expect(accepted.exitCode).toBe(0);
  expect(accepted.stdout).toContain('1 known to fail');
  expect((await flatline([...args, '--known-failures', 'no-leak'], { cwd })).exitCode).toBe(1);
});

test('an Express app that server() returns is not taken for its close()', async () => {
  const cwd = mkdtempSync(join(root, 'app-'));
  const app =
    'return Object.assign((request) => request.url, { listen() {} });\n  return () => {\n    listener';
  writeFileSync(join(cwd, 'app.mjs'), HEALTHY_SOURCE.replace('return () => {\n    listener', app));
  const { exitCode, stdout } = await flatline(
    ['run', 'server-close', 'client-close', '--system', './app.mjs', ...SIMULATE],
    { cwd },
  );
  expect(exitCode).toBe(0);
  expect(stdout).toContain('Skipped server-close: server() returns no function that shuts it down');
});

test('a sender that stops after an hour fails the day', async () => {
  const cwd = mkdtempSync(join(root, 'day-'));
  writeFileSync(
    join(cwd, 'tired.mjs'),
    HEALTHY_SOURCE.replace(BEATS, `${BEATS}\nsetTimeout(clearInterval, 3_600_000, heartbeats);`),
  );
  const args = ['run', 'day', '--system', './tired.mjs:interval=60s', ...SIMULATE];
  const { exitCode, stdout } = await flatline(args, { cwd });
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/FAIL {2}day: the \w+ dropped a healthy connection at 3\d{3}\./);
});

test('a warning in idle leaves the passes of the other scenarios standing', async () => {
  const cwd = mkdtempSync(join(root, 'chatty-'));
  writeFileSync(
    join(cwd, 'chatty.mjs'),
    HEALTHY_SOURCE.replace(BEATS, BEATS.replace('interval)', 'interval / 25)')),
  );
  const { exitCode, stdout } = await flatline(
    ['run', 'idle', 'silent', '--system', './chatty.mjs', ...SIMULATE],
    { cwd },
  );
  expect(exitCode).toBe(0);
  expect(stdout).toContain('2 simulated scenarios: 1 warned, 1 passed.');
});
