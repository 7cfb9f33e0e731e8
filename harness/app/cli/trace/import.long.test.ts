import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flatline, spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import type { ImportSummary } from '../../../operations/import/probes/index.ts';
import { readTrace } from '../../../trace/read.ts';

const CSV = 'seq,sent_ms,arrived_ms\n0,0,10\n1,100,\n2,200,260\n';

function folderWith(files: Record<string, string>): string {
  const cwd = createTestFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return cwd;
}

describe('flatline trace import', () => {
  test('writes a trace and prints a summary', async () => {
    const cwd = folderWith({ 'office.csv': CSV });
    const { exitCode, stdout, stderr } = await flatline(['trace', 'import', 'office.csv'], { cwd });
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toBe('recognized as csv');
    expect(stdout).toBe(`wrote office.fltrace: 2 heartbeats received, 1 lost, on 1 link in 260ms
heartbeat interval: 100ms (estimated from the log; change it with --interval)
longest gaps (a timeout shorter than a gap would cause a false positive):
  250ms  10ms after the start
network delays: measured
clock: shared by sender and observer
source: office.csv, imported as csv: send and arrival times as recorded, missing sequence numbers are lost heartbeats`);
    expect(readdirSync(cwd).sort()).toEqual(['office.csv', 'office.fltrace']);
    expect(readTrace(join(cwd, 'office.fltrace')).about.name).toBe('office');
  });

  test.each([
    ['of the user', CSV, ['--interval', '100ms'], /^heartbeat interval: 100ms$/m],
    ['from the log', CSV, [], /^heartbeat interval: 100ms \(estimated/m],
    ['by default', '5\n5\n350\n', ['--from', 'delivery'], /^heartbeat interval: 100ms \(assumed/m],
    [
      'of ping by default',
      '64 bytes from n: icmp_seq=1 ttl=64 time=5 ms\n',
      [],
      /^heartbeat interval: 1s \(assumed/m,
    ],
  ])('says which interval it took: %s', async (_, text, flags, says) => {
    const cwd = folderWith({ 'x.log': text });
    const { stdout } = await flatline(['trace', 'import', 'x.log', ...flags], { cwd });
    expect(stdout).toMatch(says);
  });

  test('says when a sender was silent, and which one', async () => {
    const at = Date.UTC(2026, 11, 1, 8);
    const beats = [0, 1, 2, 3, 33].map((s, seq) => `${seq},${at + 1000 * s},${at + 1000 * s},a\n`);
    const cwd = folderWith({
      'x.csv': `seq,sent_ms,arrived_ms,peer\n${beats.join('')}0,${at},${at},b\n1,${at + 1000},${at + 1000},b\n`,
    });
    const { stdout } = await flatline(['trace', 'import', 'x.csv'], { cwd });
    expect(stdout).toMatch(/a false positive\):\n {2}30s {4}2026-12-01 08:00:03 UTC, a\n[^ ]/);
  });

  test('a jump of local times is a gap, unless --time-zone explains it', async () => {
    const times = ['01:59:40', '01:59:50', '03:00:00', '03:00:10'];
    const cwd = folderWith({
      'x.csv': `time,host\n${times.map((time) => `2026-03-29 ${time},a\n`).join('')}`,
    });
    const run = (...flags) => flatline(['trace', 'import', 'x.csv', '--force', ...flags], { cwd });
    const refused = await run();
    expect(refused.exitCode).toBe(64);
    expect(refused.stderr).toMatch(/fix: .*--long-gaps outages.*--time-zone/);
    expect((await run('--long-gaps', 'outages')).stdout).toMatch(/false positive\):\n {2}1h /);
    expect((await run('--time-zone', 'Europe/Berlin')).stdout).toContain('longest gap: 10s;');
  });

  test('lists the breaks that it leaves out', async () => {
    const rows = [
      '01T08:00:00Z,up',
      '01T08:00:10Z,down',
      '01T08:00:20Z,up',
      '06T08:00:20Z,up',
      '06T08:00:30Z,up',
    ];
    const cwd = folderWith({ 'x.csv': `time,status\n${rows.map((row) => `2026-12-${row}\n`).join('')}` });
    const { stdout } = await flatline(['trace', 'import', 'x.csv', '--long-gaps', 'breaks'], { cwd });
    expect(stdout).toContain('4 heartbeats received, 1 lost, on 1 link in 30s\n');
    expect(stdout).toMatch(/\nbreaks, .*:\n {2}120h {3}2026-12-01 08:00:20 UTC\n/);
  });

  test('reads standard input with all options of a format, and prints JSON', async () => {
    const cwd = createTestFolder();
    const line = '1697189070.697100 IP 10.0.0.1.7000 > 10.0.0.2.7000: UDP, length 16\n';
    const flags = [
      '--from',
      'arrivals',
      '--unit',
      's',
      '--lost',
      'infer',
      '--interval',
      '100ms',
      '--peer',
      'n1',
    ];
    const naming = ['-o', 'mine.fltrace', '--name', 'my link', '--licence', 'CC0', '--json'];
    const run = spawnFlatline(['trace', 'import', '-', ...flags, ...naming], { cwd, input: line.repeat(2) });
    const { exitCode, stdout, stderr } = await run;
    expect(exitCode, stderr).toBe(0);
    const imported = JSON.parse(stdout) as ImportSummary;
    expect(imported).toMatchObject({
      path: 'mine.fltrace',
      heard: 2,
      lost: 0,
      links: 1,
      measuredInterval: 0,
      intervalFrom: 'option',
    });
    const { about, trials } = readTrace(join(cwd, 'mine.fltrace'));
    expect(imported.about).toEqual(about);
    expect(about).toMatchObject({ name: 'my link', licence: 'CC0', interval: 100 });
    expect(about.origin).toMatch(/^standard input, imported as arrivals: /);
    expect(trials[0]!.observations[0]!.link.from).toBe('n1');
  });

  test('replaces a trace only with --force', async () => {
    const cwd = folderWith({ 'x.csv': CSV, 'x.fltrace': 'mine' });
    const refused = await flatline(['trace', 'import', 'x.csv'], { cwd });
    expect(refused.stderr).toMatch(/\[file-exists\]\n {2}at: x\.fltrace\n {2}fix: .*--force/);
    expect(refused.exitCode).toBe(64);
    expect(readFileSync(join(cwd, 'x.fltrace'), 'utf8')).toBe('mine');
    const forced = await flatline(['trace', 'import', 'x.csv', '--force'], { cwd });
    expect(forced.exitCode).toBe(0);
    expect(readTrace(join(cwd, 'x.fltrace')).trials[0]!.observations).toHaveLength(1);
  });

  test.each([
    ['an empty file', '', [], /\[invalid-file\]\n {2}at: x\.csv$/],
    [
      'text in a column of numbers',
      `${CSV}3,300,abc\n`,
      [],
      /^error: arrived_ms: .*"abc".*\n {2}3,300,abc\n {2}at: x\.csv:5\n {2}fix: /m,
    ],
    [
      'times that go backwards',
      `${CSV}3,150,310\n`,
      [],
      /^error: heartbeat 3 .*\n {2}at: x\.csv:5\n {2}fix: /m,
    ],
    [
      'a format that is not known',
      CSV,
      ['--from', 'pingg'],
      /unknown format "pingg"; did you mean "ping"\? \(known: csv, arrivals, ping, rtt, /,
    ],
    ['a log that could be anything', '5\n6\n7\n', [], /\n {2}at: x\.csv\n {2}fix: .*--from/],
    ['a flag of another format', CSV, ['--delay', '5ms'], /\n {2}at: flag --delay\n {2}fix: .*gc-log/m],
    ['a unit that is none', CSV, ['--unit', 'min'], /expected one of s, ms, us, ns/],
    ['an interval without a unit', CSV, ['--interval', '5'], /expected a duration/],
  ])('rejects %s and leaves nothing behind', async (_, text, flags, says) => {
    const cwd = folderWith({ 'x.csv': text });
    const { exitCode, stderr } = await flatline(['trace', 'import', 'x.csv', ...flags], { cwd });
    expect(stderr).toMatch(says);
    expect(stderr).not.toMatch(/^ {4}at /m);
    expect(exitCode).toBe(64);
    expect(readdirSync(cwd)).toEqual(['x.csv']);
  });

  test('exits with 69 if the folder does not exist', async () => {
    const cwd = folderWith({ 'x.csv': CSV });
    const { exitCode, stderr } = await flatline(['trace', 'import', 'x.csv', '-o', 'no/x.fltrace'], { cwd });
    expect(stderr).toMatch(/\[write-failed\]\n {2}at: no\/x\.fltrace\n {2}fix: /);
    expect(exitCode).toBe(69);
    expect(existsSync(join(cwd, 'no'))).toBe(false);
  });
});

test('promises no false positives only if the latency of a table was used', async () => {
  const rows = [20, 20, 900, 20].map((latency, i) => `2026-10-13 08:00:0${i},${latency}\n`);
  const cwd = folderWith({ 'x.csv': `sent_at,rtt\n${rows.join('')}` });
  const command = ['trace', 'import', 'x.csv', '--force'];
  const withoutUnit = await flatline(command, { cwd });
  expect(withoutUnit.stderr).toContain('the latency in "rtt" is not used');
  expect(withoutUnit.stdout).toContain('longest gap between heartbeats: 1s');
  expect(withoutUnit.stdout).not.toContain('no false positives');
  const { stdout } = await flatline([...command, '--unit', 'ms'], { cwd });
  expect(stdout).toContain('longest gap: 1.88s; a timeout longer than this gap causes no false positives');
});

test('an unknown status stops the import until a flag settles it, and an outage at the end is shown', async () => {
  const rows = ['an', 'an', 'an', 'aus'].map((status, i) => `2026-10-13 08:0${i}:00,db1,${status}\n`);
  const cwd = folderWith({ 'x.csv': `time,host,Zustand\n${rows.join('')}` });
  const command = ['trace', 'import', 'x.csv', '--force'];
  const refused = await flatline(command, { cwd });
  expect(refused.exitCode).toBe(64);
  expect(refused.stderr).toContain('x.csv:5: 2026-10-13 08:03:00,db1,aus');
  expect((await flatline([...command, '--ignore-unread'], { cwd })).stdout).toContain(
    '4 heartbeats received, 0 lost',
  );
  const { stdout } = await flatline([...command, '--columns', 'time,peer,status', '--up', 'an'], { cwd });
  expect(stdout).toContain('1m     db1 is down at the end');
  expect(stdout).not.toContain('no false positives');
});
