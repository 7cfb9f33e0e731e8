import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { fc, planTestTrials, prop } from '../../../dev/testing/scenarios.ts';
import { writeSimulatedScenarioTrace } from '../../../dev/testing/simulated.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../../../dev/testing/traces.ts';
import { computeTraceInfo, type TraceInfo } from '../../../trace/info/info.ts';
import type { Trace } from '../../../trace/trace.ts';
import { chooseLogScaleTicks, drawAxis, drawBarChart, drawSparkline, formatTraceInfo } from './info-text.ts';

/**
 * Returns the trace of one link with jitter, a burst of lost heartbeats, and an outage after which the
 * delayed heartbeats all arrive.
 */
function rough(): Trace {
  const random = new Rng(1, 'info text');
  const beats = buildSteadyHeartbeats(600, 100, (seq) => {
    if (seq >= 100 && seq < 104) return null;
    return seq >= 300 && seq < 320 ? (320 - seq) * 100 + 1 : 1 + random.exponential(3);
  });
  return buildTestTrace([buildTestObservation(beats, { until: 60_500 })], {
    about: { licence: 'none', origin: 'a test with a \u001b[31mcolour\u001b[0m in its name' },
    marks: [{ at: 0, text: 'phase a' }],
  });
}

test('shows one link in 80 columns, without control characters', () => {
  const text = formatTraceInfo(computeTraceInfo(rough()));
  for (const line of text.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what must not be there
  expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
  expect(text).toMatchInlineSnapshot(`
    "a test
      origin    a test with a \\u001b[31mcolour\\u001b[0m in its name
      licence   none
      clock     one clock
      sent at   stamped by the sender
      interval  100ms nominal, 100ms measured
      time      60.5s, 1 link
      events    none known · 1 mark

      heartbeats   arrived  lost    loss         95% CI  stale  dup  restarts
      n1-observer      596     4  0.667%  0.26% to 1.7%      0    0         0
      losses came in 1 burst (mean length 4): 1 of length 3 to 4
      longest bursts: 4 lost at 10s on n1-observer

      gaps between arrivals, ms
                          mean    sd   p50  p90  p99  p99.9   max
      n1-observer          101  85.6  99.8  106  116   2096  2096
      the sender appears to keep a fixed schedule: a late heartbeat does not delay
      the next one (correlation between successive gaps: -0.54)

      gaps longer than  2 intervals  5  10  100  silent at the end
      n1-observer                 2  2   1    0              597ms

      delays, ms   min   p50   p90   p99  p99.9   max
      n1-observer    1  3.07  9.87  1501   2001  2001

      histogram of gap lengths (log-log scale)
            1k ┤                                      ▅
           100 ┤▂                                    ▅█▆
            10 ┤█                                   ▄███▂
             1 ┤█                    █             ██████           █          █
               └┬────────┬─────────┬────────┬─────────┬────────┬─────────┬──────
                1        3        10       30        100      300      1000      ms

      longest gap over time: ▁ up to 150ms, █ 2.1s
      n1-observer ▁▁▁▁▁▁▁▁▁▁▄▄▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁███▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▅
                  0ms                                                        60.5s

    "
  `);
});

test('shows all links together, and the worst ones', () => {
  const observations = Array.from({ length: 40 }, (_, i) =>
    buildTestObservation(
      buildSteadyHeartbeats(60, 100, (seq) => (seq >= 20 && seq < 20 + i ? null : 1)),
      { link: { from: `sender-with-a-long-name-${i}`, to: 'o' } },
    ),
  );
  const text = formatTraceInfo(computeTraceInfo(buildTestTrace(observations)));
  for (const line of text.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
  expect(text).toMatch(/^ {2}… and 28 more links with shorter gaps: see --json$/m);
  expect(text).toMatch(/^ {2}longest bursts: 39 lost at 2s on sender-with-a-long-name-39-o, 38 lost at 2s/m);
});

test('shows no picture of a trace without heartbeats', () => {
  const text = formatTraceInfo(computeTraceInfo({ ...buildTestTrace([]), unfinished: true }));
  expect(text).toContain('0 links, unfinished');
  expect(text).not.toContain('┤');
});

test.each([
  [-0.5, 'appears to keep a fixed schedule'],
  [-0.2, 'unclear whether the sender'],
  [0, 'appears to wait a full interval'],
  [0.4, 'long gaps tend to follow'],
  [null, 'too few gaps'],
])('explains a correlation of %s', (correlation, words) => {
  const info = computeTraceInfo(rough());
  const gaps = { ...info.all.gaps, correlation };
  expect(formatTraceInfo({ ...info, all: { ...info.all, gaps } })).toContain(words);
});

test('shows when the trace began, if it is known', () => {
  const dated = buildTestTrace(rough().trials[0]!.observations, {
    about: { startedAt: Date.UTC(2026, 11, 1, 8, 0, 59) },
  });
  expect(formatTraceInfo(computeTraceInfo(dated))).toContain('\n  started   2026-12-01 08:00 UTC\n');
  expect(formatTraceInfo(computeTraceInfo(rough()))).not.toContain('started');
});

test('prints all figures as JSON', async () => {
  const cwd = createTestFolder();
  const trace = rough();
  writeTestTrace(join(cwd, 'rough.fltrace'), trace);
  const { exitCode, stdout, stderr } = await flatline(['trace', 'info', 'rough.fltrace'], { cwd });
  expect([exitCode, stderr]).toEqual([0, '']);
  expect(stdout).toContain('heartbeats   arrived  lost');
  const json = await flatline(['trace', 'info', 'rough.fltrace', '--json'], { cwd });
  const [info] = JSON.parse(json.stdout) as (TraceInfo & { trace: string })[];
  expect(info!.trace).toBe(join(cwd, 'rough.fltrace'));
  expect(info!.all.heartbeats).toMatchObject({ sent: 600, lost: 4 });
  expect(info!.about).toEqual(trace.about);
});

test('shows every scenario of a run', async () => {
  const cwd = createTestFolder();
  const run = join(cwd, '.flatline', 'runs', 'a-run');
  mkdirSync(join(run, 'traces'), { recursive: true });
  const { plans } = planTestTrials({ trials: 3, phases: [{ name: 'a', for: '1s' }] });
  for (const id of ['one', 'two']) await writeSimulatedScenarioTrace(run, id, plans);
  writeTestTrace(join(cwd, 'x.fltrace'), rough());
  const { stdout } = await flatline(['trace', 'info', 'a-run', 'x.fltrace', '--json'], { cwd });
  const infos = JSON.parse(stdout) as (TraceInfo & { trace: string })[];
  expect(infos.map(({ about, trials, unfinished }) => [about.name, trials, unfinished])).toEqual([
    ['test', 3, false],
    ['test', 3, false],
    ['a test', 1, false],
  ]);
});

test('rejects damaged and foreign files', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'mine.csv'), 'seq,sent_ms,arrived_ms\n');
  const foreign = await flatline(['trace', 'info', 'mine.csv'], { cwd });
  expect(foreign.exitCode).toBe(64);
  expect(foreign.stderr).toMatch(/\[invalid-file\]\n {2}at: .*mine\.csv\n {2}fix: .*trace import/);
  const path = join(cwd, 'x.fltrace');
  writeTestTrace(path, rough());
  writeFileSync(path, readFileSync(path).subarray(0, -9));
  const cut = await flatline(['trace', 'info', 'x.fltrace'], { cwd });
  expect([cut.exitCode, cut.stdout]).toEqual([64, '']);
  expect(cut.stderr).toMatch(/596 heartbeats.*\[invalid-file\]\n.*\n {2}fix: .*\.part/);
  renameSync(path, `${path}.part`);
  const part = await flatline(['trace', 'info', 'x.fltrace.part'], { cwd });
  expect(part.exitCode).toBe(0);
  expect(part.stdout).toMatch(/note .*written/);
});

test('rejects unknown options and commands', async () => {
  const cwd = createTestFolder();
  const flag = await flatline(['trace', 'info', 'x.fltrace', '--jsn'], { cwd });
  expect(flag.exitCode).toBe(64);
  expect(flag.stderr).toMatch(/unknown flag --jsn; did you mean --json\?/);
  const verb = await flatline(['trace', 'inf'], { cwd });
  expect(verb.exitCode).toBe(64);
  expect(verb.stderr).toMatch(/unknown command inf; did you mean info\?/);
});

test('columns grow by eighths of a line, and the least thing is seen', () => {
  expect(drawBarChart([0, 0.001, 0.5, 1, 1.25, 2, 9], 2)).toEqual(['    ▂██', ' ▁▄████']);
});

test('a strip has a character for every level, and none where there is no level', () => {
  expect(drawSparkline([0, 0.5, 1, null, 0])).toBe('▁▅█ ▁');
});

test('labels are under their ticks, within the axis, and never overlap', () => {
  const ticks = [0, 1, 9, 19].map((column) => ({ column, label: String(100 * column) }));
  expect(drawAxis(20, ticks)).toEqual(['┬────────┬─────────┬', '0       900     1900']);
});

test.each([
  [40, 170, [50, 100, 150]],
  [40, 700, [50, 100, 200, 500]],
  [99, 101.5, [99, 99.5, 100, 100.5, 101, 101.5]],
  [96, 152, [100, 120, 140]],
  [1, 900, [1, 3, 10, 30, 100, 300]],
  [0.01, 5000, [0.01, 0.1, 1, 10, 100, 1000]],
])('from %d to %d one counts %j', (from, until, numbers) => {
  expect(chooseLogScaleTicks(from, until)).toEqual(numbers);
});

prop.prop([fc.integer({ min: 1, max: 1000 }), fc.integer({ min: 1001, max: 10_000_000 })])(
  'round numbers lie between the two, and there are not too many',
  (from, more) => {
    const until = from * (more / 1000);
    const numbers = chooseLogScaleTicks(from, until);
    for (const number of numbers) {
      expect(number).toBeGreaterThanOrEqual(from);
      expect(number).toBeLessThanOrEqual(until);
    }
    expect(numbers.length).toBeLessThan(12);
  },
);

test('a newline in the name of a peer starts no line of the import or the summary', async () => {
  const rows = ['"a\nb"', 'c'].flatMap((peer) =>
    [0, 1, 2, 7, 8, 9].map((seq) => `${peer},${seq},${1000 * seq},${1000 * seq + 1}`),
  );
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'x.csv'), `peer,seq,sent_ms,arrived_ms\n${rows.join('\n')}\n`);
  for (const args of [
    ['import', 'x.csv'],
    ['info', 'x.fltrace'],
  ]) {
    const { exitCode, stdout, stderr } = await flatline(['trace', ...args], { cwd });
    expect(exitCode, stderr).toBe(0);
    expect(stdout + stderr).not.toContain('a\nb');
  }
});
