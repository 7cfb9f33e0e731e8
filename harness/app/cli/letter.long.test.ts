import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { type SimulatedWatchOptions, writeSimulatedWatchFolder } from '../../dev/testing/watched.ts';
import type { WeeklyLetterResult } from '../../operations/letter/letter.ts';

const SECOND = 1000;
const HOUR = 3_600_000;
const DAY = 86_400_000;
const START = Date.UTC(2026, 11, 7);
const PEERS = ['a', 'b', 'c'];

/**
 * Two simulated weeks of watching Kubernetes nodes. The gaps of node `a` grow longer, node `b` is replaced,
 * and the watch itself pauses.
 */
const story: SimulatedWatchOptions = {
  startedAt: START,
  length: 14 * DAY,
  interval: 10 * SECOND,
  peers: PEERS,
  outages: [
    { peer: 'a', at: 3 * DAY + HOUR, length: 25 * SECOND },
    { peer: 'a', at: 8 * DAY + HOUR, length: 35 * SECOND },
    { peer: 'a', at: 9 * DAY + HOUR, length: 55 * SECOND },
  ],
  restarts: [{ peer: 'b', at: 10 * DAY, length: 100 * SECOND }],
  pauses: [{ at: 11 * DAY + 5 * HOUR, length: 300 * SECOND }],
};

const ARGS = ['letter', 'watch', '--system', 'kubernetes:node', '--time-zone', 'UTC'];

async function letterFor(cwd: string, ...more: readonly string[]) {
  return flatline([...ARGS, ...more], { cwd });
}

function watchedIn(time: Partial<SimulatedWatchOptions> = {}): string {
  const cwd = createTestFolder();
  writeSimulatedWatchFolder(join(cwd, 'watch'), { ...story, ...time });
  return cwd;
}

function countsIn({ week, before }: WeeklyLetterResult) {
  return [before, week].map((period) =>
    period?.peers.map(({ peer, nearMisses, falsePositives, restarts }) => [
      peer,
      nearMisses,
      falsePositives,
      restarts,
    ]),
  );
}

test('--detector system:<name> says the same as --system', async () => {
  const cwd = watchedIn({ length: 7 * DAY, outages: [], restarts: [], pauses: [] });
  const args = ['letter', 'watch', '--until', '2026-12-14', '--json'];
  const letters = [
    await flatline([...args, '--system', 'kubernetes:node'], { cwd }),
    await flatline([...args, '--detector', 'system:kubernetes:node'], { cwd }),
  ].map(({ stdout }) => JSON.parse(stdout) as WeeklyLetterResult);
  expect(letters[0]!.advice!.decision).toBe('keep');
  expect(letters[1]).toEqual(letters[0]);
});

test('compares two weeks, and explains the closest calls', async () => {
  const cwd = watchedIn();
  const { stdout, stderr, exitCode } = await letterFor(cwd, '--until', '2026-12-21');
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toMatch(/^Heartbeats, 14 – 21 December: keep `node-monitor-grace-period` at 50s\. /);
  expect(stdout).toMatch(/^- False positives: 1 \(previous week: 0\)$/m);
  expect(stdout).toMatch(/^- Restarts: 1 \(0\), `b`$/m);
  expect(stdout).toMatch(/5 min on Fri 18 Dec 05:00/);
  expect(stdout).toMatch(/explain watch --system kubernetes:node --peer a --at 2026-12-16T01:0\d`$/m);
});

test('knows the same from traces and from events, and believes what the watch said', async () => {
  const cwd = watchedIn();
  const parsed = async (): Promise<WeeklyLetterResult> =>
    JSON.parse((await letterFor(cwd, '--until', '2026-12-21', '--json')).stdout) as WeeklyLetterResult;
  expect(countsIn(await parsed())).toEqual([
    [
      ['a', 1, 0, 0],
      ['b', 0, 0, 0],
      ['c', 0, 0, 0],
    ],
    [
      ['a', 1, 1, 0],
      ['b', 0, 0, 1],
      ['c', 0, 0, 0],
    ],
  ]);
  const event = {
    time: '2026-12-15T00:00:00.000Z',
    peer: 'c',
    event: 'near miss',
    silence_s: 40,
    left_s: 2,
    lost: 3,
  };
  appendFileSync(join(cwd, 'watch', 'events.jsonl'), `${JSON.stringify(event)}\n`);
  expect(countsIn(await parsed())[1]).toEqual([
    ['a', 0, 0, 0],
    ['b', 0, 0, 0],
    ['c', 1, 0, 0],
  ]);
});

test('a silence between two weeks belongs to the later one', async () => {
  const outages = [{ peer: 'c', at: 7 * DAY - 20 * SECOND, length: 55 * SECOND }];
  const cwd = watchedIn({ outages, restarts: [], pauses: [] });
  const { stdout } = await letterFor(cwd, '--until', '2026-12-21', '--json');
  const [before, week] = countsIn(JSON.parse(stdout) as WeeklyLetterResult);
  expect([before!.at(-1), week!.at(-1)]).toEqual([
    ['c', 0, 0, 0],
    ['c', 0, 1, 0],
  ]);
});

test('a quiet first week takes two sentences', async () => {
  const cwd = watchedIn({ length: 7 * DAY, outages: [], restarts: [], pauses: [] });
  const { stdout, exitCode } = await letterFor(cwd, '--until', '2026-12-14');
  expect(stdout).toMatch(
    /^Heartbeats, 7 – 14 December: keep `node-monitor-grace-period` at 50s\. All 3 peers always had at least \S+ s left before the timeout\.$/,
  );
  expect(exitCode).toBe(0);
});

test('names what is missing: days, peers, or everything', async () => {
  const cwd = watchedIn({ length: 9 * DAY, restarts: [], pauses: [] });
  const later = { startedAt: START + 11 * DAY, length: 3 * DAY, outages: [], restarts: [], pauses: [] };
  writeSimulatedWatchFolder(join(cwd, 'watch'), { ...story, ...later, peers: ['a', 'c', 'd'] });
  const { stdout } = await letterFor(cwd, '--until', '2026-12-21');
  expect(stdout).toMatch(/^- New: `d`\. Gone: `b`\.$/m);
  expect(stdout).toMatch(/^- Not recorded: Tue 15 Dec 23:59 to Fri 18 Dec 00:00$/m);
  const nothing = await letterFor(cwd, '--until', '2027-01-21');
  expect(nothing.stdout).toMatch(/: nothing was recorded\. .*`watch`/);
  expect(nothing.exitCode).toBe(2);
});

test('names what is damaged, and has nothing to say if that is everything', async () => {
  const cwd = watchedIn({ length: 3 * DAY, outages: [], restarts: [], pauses: [] });
  const damage = (name: string): void => {
    const path = join(cwd, 'watch', name);
    const bytes = readFileSync(path);
    bytes[bytes.length - 1]! ^= 1;
    writeFileSync(path, bytes);
  };
  const [first, ...others] = readdirSync(join(cwd, 'watch')).sort();
  damage(first!);
  const { stdout } = await letterFor(cwd, '--until', '2026-12-14');
  expect(stdout).toContain(`- Damaged traces, not fully read: \`${first}\``);
  others.forEach(damage);
  const { stderr, exitCode } = await letterFor(cwd, '--until', '2026-12-14');
  expect([stderr, exitCode]).toEqual([expect.stringContaining('the trace is damaged'), 64]);
});

test('exits with 1 to change a setting, with 3 if none meets the targets, and with 2 if it is too early', async () => {
  const cwd = watchedIn({ length: 7 * DAY });
  const exitWith = async (...args: readonly string[]): Promise<number> =>
    (await letterFor(cwd, ...args)).exitCode;
  const until = ['--until', '2026-12-14'];
  const faster = [...until, '--target', 'detection_time p(99) < 50s'];
  expect(await exitWith(...faster, 'false_positive_rate < 1/h')).toBe(1);
  expect((await letterFor(cwd, ...faster)).stdout).toContain('add a target on false positives');
  const impossible = await letterFor(cwd, ...until, '--target', 'detection_time p(99) < 1s');
  expect(impossible.stdout).toContain('no configuration meets `detection_time p(99) < 1s`.');
  expect(impossible.exitCode).toBe(3);
  expect(await exitWith('--until', '2026-12-07T12:00')).toBe(2);
});

test.each([
  [['letter', 'watch'], 'missing-value', /--system akka/],
  [['letter', '.'], 'file-not-found', /contains no traces/],
  [['letter', 'nowhere', '-d', 'fixed:timeout=5s'], 'file-not-found', /nowhere/],
  [['letter', 'watch', '-d', 'fixed:timeout=5s', '--until', 'monday'], 'invalid-value', /2026-12-21T08:00/],
  [['letter', 'watch', '-d', 'fixed:timeout=5s', '--time-zone', 'Berlin'], 'invalid-value', /Europe\/Berlin/],
])('rejects %j', async (args, code, says) => {
  const { exitCode, stderr } = await flatline(args, { cwd: watchedIn({ length: HOUR }) });
  expect(stderr).toContain(`[${code}]`);
  expect(stderr).toMatch(says);
  expect(exitCode).toBe(64);
});
