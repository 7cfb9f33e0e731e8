import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { scenarioJsonSchema } from '../../run/scenario/json-schema.ts';

const scenario = `
description: a test of validation
topology: { shape: star, senders: 2 }
heartbeat: { interval: 100ms }
warmup: 1s
detectors:
  - { use: fixed, grid: { timeout: [250ms, 400ms] } }
phases:
  - name: loss
    for: 20s
    faults:
      - { fault: loss, rate: 10% }
    expect:
      - trusted: { nodes: senders, by: any }
thresholds:
  false_positive_rate: < 100/h
  false_positives: <= 9
  "detection_time{detector:fixed}": p(99) < 1s
`;

function folderWith(text: string): string {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'mine.yaml'), text);
  return folder;
}

const configWith = (thresholds: string): string => `export default {
  projects: [{ name: 'sim', cluster: 'simulated', scenarios: ['./mine.yaml'], observe: '1m' }],
  thresholds: ${thresholds},
};\n`;

test('warns of a threshold that neither a live run nor its twin can decide, as run does', async () => {
  const cwd = folderWith(scenario);
  const [text, json, completed] = await Promise.all([
    flatline(['validate', './mine.yaml'], { cwd }),
    flatline(['validate', './mine.yaml', '--json'], { cwd }),
    flatline(['run', './mine.yaml', '--simulate', '--reporter', 'json'], { cwd }),
  ]);
  expect([text.exitCode, text.stderr]).toEqual([0, '']);
  expect(text.stdout.split('\n')).toEqual([
    '✓ mine: 1 trial of 21s, 2 configurations, 1 fault event',
    '  detection_time{detector:fixed} p(99) < 1s cannot be decided: no node crashes in scored time. Add a crash, or remove the threshold.',
    '    at: mine.yaml:18:37',
  ]);
  const [{ ok, warnings }] = JSON.parse(json.stdout) as [{ ok: boolean; warnings: { where: string }[] }];
  expect(ok).toBe(true);
  expect(warnings.map(({ where }) => where)).toEqual(['mine.yaml:18:37']);
  // A simulation calculates the rate of a fixed timeout, so it needs no more time for that.
  expect(completed.stderr.match(/^warning: .*\n {2}at: .*/gm)).toEqual([
    expect.stringMatching(/detection_time.* cannot be decided.*\n {2}at: mine\.yaml:18:37$/),
  ]);
});

test('a simulation is validated at its automatic length', async () => {
  // The rate of a fixed timeout would be calculated.
  const adaptive = scenario.replace(/\{ use: fixed.*/, 'phi');
  const cwd = folderWith(adaptive.replace(/ {2}false_positives:.*/s, ''));
  const { stdout } = await flatline(['validate', './mine.yaml', '--simulate', '--json'], { cwd });
  expect(JSON.parse(stdout)).toMatchObject([
    { trials: expect.toSatisfy((trials) => trials >= 45), warnings: [] },
  ]);
});

test('suggests enough observed time for a protocol, which has no twin', async () => {
  const protocol = scenario
    .replace('interval: 100ms', 'interval: 100ms, pattern: ring')
    .replace(/topology.*/, 'topology: { shape: all-to-all, nodes: 2 }');
  const cwd = folderWith(protocol.replace(/ {2}"detection_time.*\n/, ''));
  const { stdout } = await flatline(['validate', './mine.yaml'], { cwd });
  expect(stdout).toContain(
    '  false_positive_rate < 100/h needs 1.8 link-minutes without a false positive; this run has 40 link-seconds, so it cannot pass.',
  );
  const flags = /--observe \S+(?=,)/.exec(stdout)![0].split(' ');
  const longer = ['run', './mine.yaml', '--simulate', '--reporter', 'json', ...flags];
  expect((await flatline(longer, { cwd })).stderr).not.toContain('warning: ');
});

test('checks the scenarios of a configuration with its thresholds, and other files', async () => {
  const cwd = folderWith(scenario);
  writeFileSync(join(cwd, 'other.yaml'), scenario);
  writeFileSync(join(cwd, 'flatline.config.ts'), configWith(`{ query_accuracy: '> 99.9%' }`));
  const [own, other] = await Promise.all([
    flatline(['validate'], { cwd }),
    flatline(['validate', './other.yaml'], { cwd }),
  ]);
  expect(own.stdout).toMatch(/^✓ sim › mine: 3 trials of 21s, 2 configurations, 3 fault events\n/);
  expect(own.stdout).toMatch(
    /query_accuracy > 99\.9% needs .*\n {4}at: flatline\.config\.ts, thresholds\.query_accuracy$/m,
  );
  expect(other.stdout).toMatch(/^✓ other: 1 trial of 21s/);
});

test.each([
  [configWith(`{ query_accurac: '> 90%' }`), /thresholds\.query_accurac: .*did you mean "query_accuracy"/],
  ['export default {};\nconst colour: = 1;\n', /\[invalid-file\]\n {2}at: flatline\.config\.ts:2\b/],
])('rejects the configuration %j', async (config, message) => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'mine.yaml'), scenario);
  writeFileSync(join(cwd, 'flatline.config.ts'), config);
  const { exitCode, stdout, stderr } = await spawnFlatline(['validate'], { cwd });
  expect([exitCode, stdout]).toEqual([64, '']);
  expect(stderr).toMatch(message);
});

test('--schema prints the JSON Schema of scenario files', async () => {
  const { exitCode, stdout } = await flatline(['validate', '--schema']);
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toEqual(scenarioJsonSchema());
});

test('checks the keys of a scenario that needs a connection system, and lists it as skipped', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'valid.yaml'), 'duration: 5 promise\n');
  writeFileSync(join(cwd, 'typo.yaml'), 'duration: 5 promise\nwarmpu: 1 timeout\n');
  const valid = await flatline(['validate', './valid.yaml'], { cwd });
  expect(valid).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^- valid: skipped: needs a/) });
  expect(valid.stderr).toMatch(/nodes, faults and timing .* are not checked.*--list --system/);
  writeFileSync(join(cwd, 'metric.yaml'), 'duration: 5 promise\nthresholds: { false_postives: <= 0 }\n');
  const metric = await flatline(['validate', './metric.yaml'], { cwd });
  expect(metric.stderr).toMatch(/false_postives.*\[invalid-scenario\]/);
  const typo = await flatline(['validate', './typo.yaml'], { cwd });
  expect(typo.stderr).toMatch(/warmpu.*\[invalid-scenario\]/);
});
