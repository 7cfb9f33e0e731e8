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
  const read = `${files['stdout']}${files['tune.html'].replaceAll(/<[^>]*>/g, ' ')}`;
  expect(new Set(read.match(/\b242[.\d]*\b/g))).toEqual(new Set(['242']));
});

test('the terminal concludes on one screen, with the command that proves a setting', async () => {
  const text = await printed(result);
  const prose = text.replace(/\s+/g, ' ');
  expect(prose).toContain(
    'a test allows detection in 1.05 s (p99), within 10 false positives per link-hour: phi:threshold=8.',
  );
  expect(text).toMatch(/^ *phi:threshold=8 +0.70 s +1.05 s +< 3 +0 +10\/h$/m);
  expect(text).toMatch(/^> fixed:timeout=300ms \(current\) +0.30 s +0.45 s +40 \(20–80\) +40 +100\/h$/m);
  expect(text).toContain('tune test.fltrace -d phi --target "false_positive_rate < 10/h"');
  expect(prose).toContain('Such gaps are too rare in this trace');
  expect(prose).toContain('Send times are unknown');
  expect(text).not.toContain('other0');
  expect(text.split('\n').length).toBeLessThan(25);
});

test('without a current setting, the fixed timeout shows the price', async () => {
  const text = await printed(buildTestCurveResult(second));
  expect(text).toMatch(/^fixed:timeout=1s +1.00 s +1.50 s +2 \(1–4\) +2$/m);
});

test('the details have every detector, and what beats the current setting', () => {
  const { blocks } = buildTradeoffCurveReport(result).sections[1]!;
  const [fastest, better] = blocks
    .filter(({ kind }) => kind === 'table')
    .map(({ rows }) => rows.map(({ cells }) => cells[0].text));
  expect(fastest).toEqual(['phi:threshold=8', 'fixed:timeout=1s', 'slow:x=1']);
  expect(better).toEqual([
    'fixed:timeout=300ms (current)',
    'phi:threshold=2',
    `=1+1:x=${MARKUP_INJECTION_STRING}`,
  ]);
  expect(blocks.at(-1).text).toContain('1 configuration is excluded for suspecting peers most of the time');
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
  expect(files['stdout']).toContain('No configuration can be compared on a test.');
  expect(files['tune.html']).toContain('No configuration can be compared on a test.');
});

describeInChromium((open) => {
  const page = async (given: CurveResult, scheme: 'light' | 'dark' = 'light') =>
    open((await curveFiles(given))['tune.html']!, scheme);

  test('draws the chart of each trace without console messages or requests', async () => {
    const { page: shown, problems } = await page(buildTestCurveResult(first, second), 'dark');
    expect(await shown.locator('.chart svg:visible').count()).toBe(2);
    expect(await shown.locator('section > h2').allInnerTexts()).toEqual(['a test', 'another']);
    expect(await shown.locator('.note.warning').count()).toBe(2);
    expect(await shown.locator('dd', { hasText: 'CC0-1.0' }).count()).toBe(1);
    expect(await shown.locator('tbody th, td', { hasText: MARKUP_INJECTION_STRING }).count()).toBeGreaterThan(
      0,
    );
    expect(problems).toEqual([]);
  });
});
