import { describe, expect, test } from 'vitest';
import { patterns } from '../../catalogue/patterns/index.ts';
import { flatline } from '../../dev/testing/cli.ts';
import {
  createProject,
  expectSameCounts,
  expectSameCountsOfDetectors,
  explain,
} from '../../dev/testing/explained-runs.ts';

const FLAGS = ['--reporter', 'terminal,json'];

describe('explain counts the false positives of the run', () => {
  test('of detectors', () => expectSameCountsOfDetectors(['./troubles.yaml']));

  test('of all patterns', async () => {
    const names = [...Object.keys(patterns), './unforgiving.ts'];
    const flags = ['--simulate', '--trials', '2', '-d', 'fixed:timeout=250ms', '-p', ...names];
    const totals = await expectSameCounts('./troubles.yaml', ...flags);
    expect(totals.get('troubles')).toBeGreaterThan(100);
  });
});

test('a false positive behind a partition is explained by it', async () => {
  const cwd = createProject();
  await flatline(['run', './cut.yaml', '--simulate', '-d', 'fixed:timeout=500ms', ...FLAGS], { cwd });
  expect(await explain(cwd)).toMatchObject({
    counts: { falsePositives: 3 },
    incident: { kind: 'false positive', allowed: 500, cause: { what: 'link cut', from: 6000, until: 8000 } },
  });
});

/**
 * Runs a simulation that must fail, and then runs the `flatline explain` command that its summary suggests.
 */
async function followHint(...args: string[]) {
  const cwd = createProject();
  const { stdout: summary, exitCode } = await flatline(
    ['run', ...args, '--simulate', '--verbose', ...FLAGS],
    { cwd },
  );
  expect(exitCode).toBe(1);
  const [, command] = /^ {2}explain {2,}.*? explain (.*)$/m.exec(summary)!;
  const words = command!.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ''));
  const { stdout } = await flatline(['explain', ...words], { cwd });
  const oneLine = (text: string): string => text.replace(/\s+/g, ' ');
  return { summary: oneLine(summary), command, explanation: oneLine(stdout) };
}

describe('the command after a failed check', () => {
  test('names the detector that failed and its scenario, not one that passed with false positives', async () => {
    const detectors = ['-d', 'fixed:timeout=550ms', 'fixed:timeout=150ms'];
    const { command, explanation } = await followHint('./lossy.yaml', './cut.yaml', ...detectors);
    expect(command).toContain('-d "fixed timeout=150ms" --scenario lossy ');
    expect(explanation).toMatch(
      /^False positive: .* suspected n\d .* Scenario: lossy To select, add: .* Cause: .* lost, which left/,
    );
  });

  test.each([
    // The first detector has one persistent suspicion per link after the warm-up, and another after the
    // partition heals.
    ['./always.ts', 6],
    ['./grudge.ts', 3],
  ])('says that %s did not trust a peer again', async (detector, count) => {
    const { summary, explanation } = await followHint('./excused.yaml', '-d', detector);
    expect(summary).toContain(
      `in ${count} of ${count} false positives, a reachable peer stayed suspected past the allowance`,
    );
    expect(summary).not.toMatch(/occurred (within|because)/);
    expect(explanation).toMatch(/n\d was up and reachable .* kept suspecting it.* \d+ heartbeats arrived/);
  });

  test('says the same of a protocol that never readmits a restarted node', async () => {
    const { explanation } = await followHint('./restart.yaml', '-p', './unforgiving.ts');
    expect(explanation).toMatch(/n1 was up and reachable .* kept suspecting it/);
    expect(explanation).toContain('This configuration has 3 false positives in this scenario.');
  });
});

test('a suspicion that begins with a loss and never ends has both in its explanation', async () => {
  const { explanation } = await followHint('./lossy.yaml', '--trials', '5', '-d', './grudge.ts');
  expect(explanation).toMatch(/lost, which left.* The peer was not trusted again within the allowance/);
});

test('missed crashes are not reported as noticed in time', async () => {
  const cwd = createProject();
  await flatline(['run', './restart.yaml', '--simulate', '-d', 'fixed:timeout=10s', ...FLAGS], { cwd });
  const { stdout } = await flatline(['explain', 'latest'], { cwd });
  expect(stdout.replace(/\s+/g, ' ')).toContain('Missed crashes (not detected before the restart): 3.');
});

test('a failed rule of a chaos search comes first, and times count from the end of the warm-up', async () => {
  const cwd = createProject();
  await flatline(['run', './rules.yaml', '--simulate', '-d', './grudge.ts', 'fixed:timeout=2s', ...FLAGS], {
    cwd,
  });
  const { stdout } = await flatline(['explain', 'latest'], { cwd });
  const text = stdout.replace(/\s+/g, ' ');
  expect(text).toMatch(/^Failed rule: in rules, grudge violated "recovery: .* the faults ended at 5s, but/);
  expect(text).toMatch(/ again at 5\.00 s.* from the end of the warm-up of 5 s\./);
  expect((await explain(cwd, '-d', 'fixed')).failedRules).toBeUndefined();
  expect((await explain(cwd, '--peer', 'n1')).failedRules).toBeUndefined();
});
