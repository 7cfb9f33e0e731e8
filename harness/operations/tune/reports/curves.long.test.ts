/** Tests the output of `flatline tune` without targets. */
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import svg from '../../../../reports/svg.ts';
import { describeInChromium } from '../../../dev/testing/browser.ts';
import {
  buildTestCurvePoint,
  buildTestCurveResult,
  buildTestDetectorCurve,
  buildTestTraceCurves,
} from '../../../dev/testing/curves.ts';
import { renderReportFiles } from '../../../dev/testing/reports.ts';
import { MARKUP_INJECTION_STRING } from '../../../dev/testing/results.ts';
import { TEST_TRACE_METADATA } from '../../../dev/testing/traces.ts';
import type { CurveResult } from '../../../judge/tuning/result.ts';
import { buildTradeoffCurveReport } from './curves.ts';

async function curveFiles(given: CurveResult): Promise<Record<string, string>> {
  return renderReportFiles(buildTradeoffCurveReport(given), ['terminal', 'json', 'csv', svg, 'html']);
}

const bounds = { low: 280, high: 320 };
const plain = buildTestCurvePoint('fixed:timeout=300ms', 300, 40);
const today = {
  ...plain,
  detection: { ...plain.detection, intervals: { p50: bounds, p99: { low: 440, high: null } } },
  bounds: {
    accuracy: { low: 0.99, high: 0.998 },
    falsePositiveDuration: { low: 30, high: null },
    chances: 100,
  },
};

/** The curves of nine further detectors, which is more than the chart highlights. */
const others = Array.from({ length: 9 }, (_, i) =>
  buildTestDetectorCurve(`other ${i}`, [
    buildTestCurvePoint(`other${i}:x=1`, 320 + i, 900 - i),
    buildTestCurvePoint(`other${i}:x=2`, 900 + i, 30 - i),
  ]),
);
const first = buildTestTraceCurves(
  [
    buildTestDetectorCurve('fixed timeout', [
      buildTestCurvePoint('fixed:timeout=150ms', 150, 900),
      buildTestCurvePoint('fixed:timeout=300ms', 300, 40),
      buildTestCurvePoint('fixed:timeout=1s', 1000, 2),
    ]),
    buildTestDetectorCurve('φ accrual', [
      buildTestCurvePoint('phi:threshold=1', 160, 800),
      buildTestCurvePoint('phi:threshold=2', 300, 10),
      buildTestCurvePoint('phi:threshold=8', 700, 0),
      buildTestCurvePoint('phi:threshold=0.1', 20, 1, { accuracy: 0.2 }),
    ]),
    buildTestDetectorCurve(MARKUP_INJECTION_STRING, [
      buildTestCurvePoint(`=1+1:x=${MARKUP_INJECTION_STRING}`, 300, 10),
    ]),
    buildTestDetectorCurve('slow', [buildTestCurvePoint('slow:x=1', 9000, 1)]),
    ...others,
  ],
  {
    today: [today],
    longestSilence: 130_000,
    about: { ...TEST_TRACE_METADATA, sendTimes: 'unknown', licence: 'CC0-1.0' },
  },
);
const second = buildTestTraceCurves([first.curves[0]!, first.curves[1]!], {
  about: { ...TEST_TRACE_METADATA, name: 'another' },
});
const result = buildTestCurveResult(first);

async function printed(given: CurveResult): Promise<string> {
  return (await curveFiles(given))['stdout']!;
}

test('people read round numbers, also if counts are means', async () => {
  const count = 242.31234462599363;
  const point = buildTestCurvePoint('fixed:timeout=300ms,check=1s', 300, count);
  const given = buildTestTraceCurves([buildTestDetectorCurve('fixed timeout', [point])], { today: [point] });
  const files = await curveFiles(buildTestCurveResult(given));
  const read = `${files['stdout']}${files['tune.html']}`;
  expect(new Set(read.match(/\b242[.\d]*\b/g))).toEqual(new Set(['242', '242.3']));
});

test('the terminal shows the trace, its warnings, and the settings of today', async () => {
  const text = await printed(result);
  expect(text).toContain(`
a test
  heartbeats   1 sender, heartbeats every 100ms: 35900 received, 100 lost (0.278%)
  scored       1h of observed time after a warm-up of 1000 heartbeats, in 30 blocks
  longest gap  2.17m
`);
  expect(text.replace(/\n */g, ' ')).toContain('Such gaps are too rare in this trace');
  expect(text).toContain('Send times are unknown');
  expect(text).toContain('1 configuration is excluded for suspecting peers most of the time');
  expect(text).toContain(`
  ▸ fixed:timeout=300ms, with 95% CIs
    p50 ms           300 (280 – 320)
    p99 ms           450 (440 – ?)
    mean ms          300
    worst phase ms   360
    false positives  40
    per hour         40 (20 – 80)
    accuracy         99.600% (99% – 99.800%)
    duration ms      40 (30 – ?)`);
  expect(text).toContain('These results apply only to the trace that they were computed from.');
});

test('compares each setting of today with the best of each detector at the same detection time', async () => {
  const text = await printed(result);
  const [, table] = text.split(
    'At least as fast as ▸ fixed:timeout=300ms (detection p50 300 ms): best of each detector\n',
  );
  const lines = table!.split('\n');
  expect(lines[1]).toMatch(/configuration +hour +95% CI +× ▸ +p50 ms +p99 ms +ms$/);
  expect(lines[2]).toMatch(/^ *phi:threshold=2 +10 +5 – 20 +0.25 +300 +450 +40$/);
  expect(lines[2]).toHaveLength(lines[1]!.length);
  expect(lines[3]).toContain('=1+1:x=');
  expect(table).toMatch(/^ *no better configuration: fixed$/m);
  expect(table).toMatch(/^ *never as fast: slow, other0, other1/m);
});

test('the frontier shows ties, settings of today, and upper bounds', async () => {
  const alone = buildTestTraceCurves(
    [
      buildTestDetectorCurve('fixed', [
        buildTestCurvePoint('fixed:timeout=300ms', 300, 40),
        buildTestCurvePoint('fixed:timeout=1s', 1000, 0),
      ]),
    ],
    { today: [buildTestCurvePoint('mine:x=1', 300, 40)] },
  );
  const [, table] = (await printed(buildTestCurveResult(alone))).split('Pareto-optimal configurations');
  expect(table).toMatch(/▸ mine:x=1 \(\+1 equal\) +300 +450 +40 +40 +20 – 80 +99\.600%\n/);
  expect(table).toMatch(/fixed:timeout=1s +1000 +1500 +0 +<3 +100%\n/);
});

test('compares detectors at round detection times if no setting is in use today', async () => {
  const text = await printed(buildTestCurveResult(second));
  const [, table] = text.split('by limit on detection p50\n');
  expect(table!.split('\n').slice(0, 3)).toEqual([
    '  detector                  150ms  200ms  300ms  500ms  700ms',
    '  fixed (3 configurations)  900 *  900     40     40     40',
    '  phi (4 configurations)      –    800 *   10 *   10 *   <3 *',
  ]);
  expect(text).not.toContain('▸');
});

test('the CSV has a line for each setting, with its bounds and without formulas', async () => {
  const files = await curveFiles(buildTestCurveResult(first, second));
  const lines = parse(files['tune.csv']!, { columns: true }) as Record<string, string>[];
  const settings = [first, second].flatMap(({ curves }) => curves.flatMap(({ points }) => points));
  expect(lines).toHaveLength(1 + settings.length);
  expect(lines[0]).toMatchObject({
    trace: 'a test',
    spec: 'fixed:timeout=300ms',
    title: 'fixed timeout',
    today: 'yes',
    false_positives: '40',
    false_positives_per_hour: '40',
    false_positives_per_hour_low: '20',
    detection_p50_ms: '300',
    detection_p50_ms_high: '320',
    detection_p99_ms_high: '',
    detection_worst_phase_ms: '360',
    frontier_p50: 'detector',
  });
  const find = (spec: string): Record<string, string> => lines.find((line) => line['spec'] === spec)!;
  expect(find('phi:threshold=2')).toMatchObject({ parameter: 'timeout', frontier_p50: 'all', today: '' });
  expect(find('fixed:timeout=1s')).toMatchObject({ frontier_p50: 'detector', detection_p50_ms_low: '' });
  expect(lines.some((line) => line['spec']!.startsWith("'=1+1"))).toBe(true);
  expect(JSON.parse(files['tune.json']!)).toEqual(buildTestCurveResult(first, second));
});

test('writes a chart for each trace that follows the colour scheme of the reader', async () => {
  const files = await curveFiles(buildTestCurveResult(first, second));
  expect(Object.keys(files)).toContain('tune-2.svg');
  const picture = files['tune.svg']!;
  expect(picture).toContain('prefers-color-scheme:dark');
  expect(picture).not.toContain('<text');
  expect(picture).not.toContain('NaN');
});

test('writes no chart if no setting can be compared', async () => {
  const blind = buildTestTraceCurves(
    [buildTestDetectorCurve('blind', [buildTestCurvePoint('blind:x=1', null, 3)])],
    {
      today: [buildTestCurvePoint('blind:x=1', null, 3)],
    },
  );
  const files = await curveFiles(buildTestCurveResult(blind));
  expect(Object.keys(files)).toEqual(['stdout', 'tune.json', 'tune.csv', 'tune.html']);
  expect(files['stdout']).toContain('No configuration can be compared.');
  expect(files['tune.html']).toContain('No configuration can be compared.');
});

describeInChromium((open) => {
  const page = async (given: CurveResult, scheme: 'light' | 'dark' = 'light') =>
    open((await curveFiles(given))['tune.html']!, scheme);

  test('draws both charts of each trace without console messages or requests', async () => {
    const { page: shown, problems } = await page(buildTestCurveResult(first, second), 'dark');
    expect(await shown.locator('.chart svg').count()).toBe(4);
    expect(await shown.locator('h2').allInnerTexts()).toEqual([
      'a test',
      'another',
      'Limitations',
      'About this report',
    ]);
    expect(await shown.locator('.note.warning').count()).toBe(4);
    expect(await shown.locator('dd', { hasText: 'CC0-1.0' }).count()).toBe(1);
    expect(await shown.locator('tbody th, td', { hasText: MARKUP_INJECTION_STRING }).count()).toBeGreaterThan(
      0,
    );
    expect(problems).toEqual([]);
  });
});
