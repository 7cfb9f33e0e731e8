/** Holds the output of a failing application to its length, and follows the commands that it prints. */
import { expect, test } from 'vitest';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { splitShellArguments } from '../../dev/testing/guides.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const MAX_LINES_PER_CAUSE = 12;
const MAX_OTHER_LINES = 10;
const PROGRESS = /^(?:recording to|simulated \d|scoring$|replaying trial|saving trial)/;

/** It never clears its deadline, has no jitter, and gives up after three attempts. */
const APPLICATION = `export const environment = 'browser';
export function client() {
  let failures = 0;
  let deadline;
  (function open() {
    const socket = new WebSocket('wss://example.com/live');
    const pings = setInterval(() => {
      if (socket.readyState === WebSocket.OPEN) socket.send('ping');
      deadline = setTimeout(retry, 10_000);
    }, 25_000);
    function retry() {
      clearInterval(pings);
      socket.onclose = null;
      socket.close();
      if (failures++ < 3) setTimeout(open, 1000);
    }
    socket.onopen = () => (failures = 0);
    socket.onmessage = () => clearTimeout(deadline);
    socket.onclose = retry;
  })();
}`;

const SCENARIOS = [
  'idle',
  'silent',
  'server-restart',
  'long-outage',
  'many-clients',
  'reconnect-steps',
  'client-close',
];

function countWrappedLines(text: string): number {
  const lines = text
    .trimEnd()
    .split('\n')
    .filter((line) => !PROGRESS.test(line));
  return lines.flatMap((line) => line.match(/.{1,100}/g) ?? ['']).length;
}

test('each cause stands once, and its command prints the timeline and an entry that accepts it', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'app.mjs': APPLICATION });
  const run = (...words: string[]) => flatline([...words, '--out', 'out', ...SINGLE_JOB_FLAGS], { cwd });
  const { exitCode, stdout, stderr } = await run('run', ...SCENARIOS, '--system', './app.mjs', '--simulate');
  const { failures } = readLatestResult(cwd);
  expect(exitCode).toBe(1);
  expect(failures.some(({ checks }) => new Set(checks.map(({ scenario }) => scenario)).size > 1)).toBe(true);

  const causes = stdout.match(/^(?:FAIL|WARNING) .*\n(?:.+\n)*? {2}reproduce .*\n\n/gm);
  expect(causes).toHaveLength(failures.length);
  const lengths = causes.map((cause) => countWrappedLines(cause) + 1);
  expect(Math.max(...lengths)).toBeLessThanOrEqual(MAX_LINES_PER_CAUSE);
  const others = countWrappedLines(stdout) + countWrappedLines(stderr) - lengths.reduce((a, b) => a + b);
  expect(others).toBeLessThanOrEqual(MAX_OTHER_LINES);
  for (const cause of causes) expect(cause).toMatch(/\n {2}fix .*\n {2}line +(?:near )?app\.mjs:\d+/s);
  expect(stderr).toMatch(/^simulated .* scenarios failed/m);
  expect(stderr).not.toMatch(/^(?:PASS|FAIL|SKIPPED)/m);

  const command = splitShellArguments(/reproduce .*?flatline (.*)/.exec(causes.at(-1))[1]);
  const reproduced = await run(...command);
  expect(reproduced.stdout).toContain('time, s');
  const entries = [...reproduced.stdout.matchAll(/to accept +--known-failures "?([^"\s]+)/g)];
  const accepted = await run(...command, '--known-failures', entries.map(([, entry]) => entry).join(','));
  expect([reproduced.exitCode, accepted.exitCode]).toEqual([1, 0]);
});
