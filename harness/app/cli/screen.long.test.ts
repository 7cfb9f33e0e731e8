/** Holds the output of a run of detectors to one screen: what ran, the table, what failed and the verdict. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestProjectFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { listLinesBeyondTables } from '../../dev/testing/screen-lines.ts';

const MAX_LINES = { gate: 6, ranking: 10, failure: 6 };

const PROGRESS_LINE = /^(saved the scenario|recording to|simulated .* including warm-up|scoring|fitting)/;

const SCENARIO = `
heartbeat: { interval: 1s }
topology: { shape: star, senders: 10 }
warmup: 1m
duration: 10m
background: [{ fault: loss, rate: 1% }]
faults: [{ fault: crash, node: senders, at: 9m, for: 50s }]
assumeCrashes: false
thresholds:
  detection_time: p(99) < 8s
  false_positive_rate: < 1/h
`;

/** Its timeout starts 3 s too long, and has lost most of that after 240 heartbeats. */
const SETTLING_DETECTOR = `
import { defineDetector } from 'flatline';

export default defineDetector({
  params: {},
  name: 'settling',
  create() {
    let excess = 3000;
    return { heartbeat: (at) => at + 3500 + (excess *= 0.99) };
  },
});
`;

/** @param command the arguments, in which `~` stands for a space */
async function run(command: string) {
  const cwd = createTestProjectFolder();
  writeTestFiles(cwd, { 'prod.yaml': SCENARIO, 'settling.mjs': SETTLING_DETECTOR });
  const args = command.split(' ').map((arg) => arg.replaceAll('~', ' '));
  const { exitCode, stdout, stderr } = await flatline(['run', ...args, '--jobs', '1', '--no-config'], {
    cwd,
  });
  const messages = stderr.split('\n').filter((line) => !PROGRESS_LINE.test(line));
  return { exitCode, stdout, lines: listLinesBeyondTables([stdout, ...messages].join('\n')) };
}

test.each([
  ['./prod.yaml -d ./settling.mjs --simulate', /set `warmup` to 4m \(240 heartbeats\)\.\nPASS {2}2 checks$/],
  [
    './prod.yaml -d fixed:3.5s --simulate',
    /PASS {2}2 checks\nBy calculation, .* [\d.]+% loss and outages of 2/,
  ],
  ['--suite ci -d fixed:3s --interval 1s --simulate', /\nPASS {2}14 checks$/],
])('the passing gate %s', async (command, ending) => {
  const { exitCode, stdout, lines } = await run(command);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(ending);
  expect(lines.length, lines.join('\n')).toBeLessThanOrEqual(MAX_LINES.gate);
});

test.each([
  ['crash lossy-link -d phi chen --simulate 1h', 'Best within 1 false positive per link-hour: chen.'],
  [
    '-d fixed:20s|60s --interval 10s --fault pause:for=15s,every=1h --simulate 2d',
    'Best within 1 false positive per link-hour: fixed 20s.',
  ],
  [
    '--nodes 100000 --interval 30s --fault loss:2% -d fixed:135s|165s|5m --budget 1/day~per~cluster --simulate',
    'Best within 1 false positive per cluster-day: fixed 165s.',
  ],
  [
    '--nodes 100000 --interval 30s --fault loss:2% -d fixed:135s|165s phi --budget 1/day~per~cluster --simulate 1d',
    'Best within 1 false positive per cluster-day: fixed 165s.',
  ],
  [
    '--fault loss:1% -d fixed phi --fit --budget 1/h --simulate',
    'Best within 1 false positive per link-hour: fixed and phi, which tie.',
  ],
])('the ranking %s', async (command, answer) => {
  const { exitCode, lines } = await run(command);
  expect(exitCode).toBe(0);
  expect(lines).toContain(answer);
  expect(lines.length, lines.join('\n')).toBeLessThanOrEqual(MAX_LINES.ranking);
});

test.each([
  ['./prod.yaml -d fixed:3.5s --simulate 10m', 2, 'gate', 1],
  ['./prod.yaml -d fixed:1.5s|2.5s|3.5s phi --simulate', 1, 'ranking', 1],
  ['./prod.yaml -d fixed:1.5s|2s|3.5s phi --simulate 10m', 1, 'ranking', 2],
  ['--suite ci -d fixed:0.9s --interval 1s --simulate', 1, 'gate', 2],
  ['--suite ci -d fixed:0.9s fixed:60s phi fixed:3s --interval 1s --simulate', 1, 'ranking', 2],
] as const)('the failures of %s', async (command, expectedExitCode, kind, failures) => {
  const { exitCode, lines } = await run(command);
  expect(exitCode).toBe(expectedExitCode);
  expect(lines.filter((line) => /^[A-Z]+ {2}\S+ › /.test(line))).toHaveLength(failures);
  expect(lines.filter((line) => /--simulate \d/.test(line)).length).toBeLessThanOrEqual(1);
  expect(lines.length, lines.join('\n')).toBeLessThanOrEqual(MAX_LINES[kind] + failures * MAX_LINES.failure);
});
