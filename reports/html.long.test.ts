import { expect, test } from 'vitest';
import type { Row } from '../harness/base/result/row.ts';
import type { Result, ScenarioResult } from '../harness/base/result.ts';
import { poissonInterval } from '../harness/base/stats/intervals.ts';
import { describeInChromium } from '../harness/dev/testing/browser.ts';
import { renderReportFiles } from '../harness/dev/testing/reports.ts';
import {
  MARKUP_INJECTION_STRING,
  replaceRowCrashes,
  SAMPLE_LONGEST_FALSE_POSITIVE,
  SAMPLE_RESULT_WITH_CHECKS,
  SAMPLE_RUN_RESULT,
} from '../harness/dev/testing/results.ts';
import { deriveFindings } from '../harness/judge/scoring/findings.ts';
import { buildReportFileNames, createTextBlock, type Report } from './model.ts';
import { buildRunReport } from './sections/run.ts';

async function htmlOf(given: Result): Promise<string> {
  return (await renderReportFiles(buildRunReport(given), ['html']))['report.html']!;
}

const [scenario] = SAMPLE_RUN_RESULT.scenarios as [ScenarioResult];
const [fixed, patient] = scenario.rows as [Row, Row];

/** Builds a row that covers five link-hours, with ten crashes for each of the given detection times. */
function rowWith(row: Row, times: readonly number[], falsePositives: number): Row {
  const { low, high } = poissonInterval(falsePositives);
  const metrics = {
    ...row.metrics,
    observed_time: { value: 5 },
    false_positives: { value: falsePositives },
    false_positives_partition: { value: 0 },
    false_positive_rate: { value: falsePositives / 5, low: low / 5, high: high / 5 },
  };
  const crashes = Array.from({ length: 10 }, () => times.map((time) => [time]));
  return replaceRowCrashes({ ...row, metrics }, crashes.flat());
}

function withFindings(given: Result): Result {
  return { ...given, findings: deriveFindings(given) };
}

/** A valid run with two configurations: `patient` is slower than `fixed`, but has no false positives. */
const valid = withFindings({
  ...SAMPLE_RUN_RESULT,
  scenarios: [
    { ...scenario, invalid: [], rows: [rowWith(fixed, [210, 290], 70), rowWith(patient, [2900, 3000], 0)] },
  ],
});

function withSettings(count: number, scenarioCount = 1): Result {
  const rows = Array.from({ length: count }, (_, i) => {
    const row = { ...fixed, label: `fixed timeout=${i + 1}00ms` };
    return rowWith(row, [100 * (i + 1)], count - 1 - i);
  });
  const scenarios = Array.from({ length: scenarioCount }, (_, i) => ({
    ...valid.scenarios[0]!,
    id: `s${i}`,
    title: `scenario ${i}`,
    rows,
  }));
  return withFindings({ ...valid, scenarios });
}

test('gives no advice on a setting of today if the run is too short to choose one', async () => {
  const rows = [fixed, patient].map((row) => {
    const { figures, ...one } = rowWith(row, [210, 290], 0);
    return {
      ...one,
      figures: { ...figures, observedTime: 36_000, perHour: { value: 0, low: 0, high: 300 } },
    };
  });
  const html = await htmlOf(withFindings({ ...valid, scenarios: [{ ...valid.scenarios[0]!, rows }] }));
  expect(html).toMatch(/<h1[^>]*>No winner yet/);
  expect(html.match(/(?<=<template data-setting="[^"]+">).*?<\/b>/g)).toEqual(
    Array.from({ length: 2 }, () => '<p><b>Inconclusive.</b>'),
  );
});

test('loads nothing from the network and escapes names', async () => {
  const html = await htmlOf(SAMPLE_RESULT_WITH_CHECKS);
  expect(html).toContain("default-src 'none'");
  expect(html).not.toContain(MARKUP_INJECTION_STRING);
  expect(html.match(/<(img|link|iframe)/)).toBeNull();
  expect(html.match(/<script/g)).toHaveLength(1);
});

test('stays small with many settings and scenarios', async () => {
  expect((await htmlOf(withSettings(21, 6))).length).toBeLessThan(250_000);
});

describeInChromium((openPage) => {
  const open = async (given: Result, colorScheme: 'light' | 'dark' = 'light') =>
    openPage(await htmlOf(given), colorScheme);

  test('answers first, without console messages or requests', async () => {
    const { page, problems } = await open(valid);
    expect(await page.locator('h1').innerText()).toContain('Best: patient 3s');
    expect(await page.locator('.lead').innerText()).toContain('3.00 s');
    expect(await page.locator('.trades tbody th').allInnerTexts()).toEqual(['patient 3s', 'fixed 300ms']);
    expect(await page.locator('h2').allInnerTexts()).toEqual([
      'Detection time against false positives',
      'Configurations',
      'A typical false positive: fixed 300ms',
      'Sample size and warnings',
      'All metrics',
      'This run',
    ]);
    expect(problems).toEqual([]);
  });

  test.each([1280, 390])(
    'has a table of contents whose links unfold their targets, at %i px',
    async (width) => {
      const { page, problems } = await open(valid);
      await page.setViewportSize({ width, height: 800 });
      const headline = await page.locator('h1').boundingBox();
      const contents = page.locator('.contents summary');
      const metrics = page.locator('details#crash');
      expect(await metrics.isVisible()).toBe(false);
      // The second time, the address already ends in the link's fragment.
      for (const attempt of ['first', 'second']) {
        await contents.click();
        expect(await page.locator('h1').boundingBox()).toEqual(headline);
        await page.locator('.contents a', { hasText: 'All metrics' }).click();
        await expect.poll(() => metrics.isVisible(), { message: attempt }).toBe(true);
        expect(await page.locator('.contents nav').isVisible()).toBe(false);
        await page.locator('.folded > summary').click();
        await page.evaluate('scrollTo(0, 0)');
      }
      const broken = `[...document.querySelectorAll('a[href^="#"]')].map(({ hash }) => hash).filter((hash) => !document.getElementById(hash.slice(1)))`;
      expect(await page.evaluate(broken)).toEqual([]);
      expect(problems).toEqual([]);
    },
  );

  test('closes the table of contents on Escape, and when the focus leaves it', async () => {
    const { page } = await open(valid);
    const menu = page.locator('.contents nav');
    for (const key of ['Escape', 'Tab']) {
      await page.locator('.contents summary').press('Enter');
      expect(await menu.isVisible()).toBe(true);
      await menu.locator('a').last().press(key);
      expect(await menu.isVisible(), key).toBe(false);
    }
  });

  test('names no winner if the run is invalid', async () => {
    const { page, problems } = await open(SAMPLE_RUN_RESULT);
    expect(await page.locator('h1').innerText()).toBe(
      'Scenario crash is invalid: a fault was not delivered.',
    );
    expect(await page.locator('.winner, .stats, #today').count()).toBe(0);
    expect(problems).toEqual([]);
  });

  test('shows failed checks with their cause, place and command right after the answer', async () => {
    const { page, problems } = await open(withFindings(SAMPLE_RESULT_WITH_CHECKS));
    expect(await page.locator('h2').first().innerText()).toBe('Checks that did not pass');
    const failed = page.locator('.checks details.fail').first();
    expect(await failed.innerText()).toMatch(
      /fail crash › fixed timeout=300ms: detection_time.*scenarios\/crash\.yaml:12:5[\s\S]*the deadline was 300ms[\s\S]*flatline run crash/,
    );
    await failed.locator('a').first().click();
    expect(await page.locator('tr:target th').innerText()).toBe('fixed timeout=300ms');
    expect(await page.locator('tr:target').isVisible()).toBe(true);
    expect(problems).toEqual([]);
  });

  test('marks the reader’s own setting by keyboard, and says what a change would bring', async () => {
    const { page, problems } = await open(valid);
    await page.locator('#today select').focus();
    await page.keyboard.type('fixed');
    await page.keyboard.press('Enter');
    const advice = page.locator('#today [role=status]');
    await expect
      .poll(() => advice.innerText())
      .toContain('Keep it only if 70 false positives in 5 link-hours are acceptable.');
    expect(await page.locator('tr.today th').first().innerText()).toContain('fixed');
    expect(new URL(page.url()).hash).toBe('#today=fixed%20300ms');
    await page.reload();
    expect(await page.evaluate<string>(`document.querySelector('#today select').value`)).toBe(
      'fixed timeout=300ms',
    );
    expect(problems).toEqual([]);
  });

  test('shows few of many settings, and the others on request', async () => {
    const { page } = await open(withSettings(60, 12));
    const rows = page.locator('.overviews > table tbody tr:visible');
    expect(await rows.count()).toBeLessThanOrEqual(25);
    expect(await page.locator('.overviews > table thead a').count()).toBe(8);
    expect(await page.locator('.trades tbody tr').count()).toBe(8);
    await page.locator('.toggle label').click();
    expect(await rows.count()).toBe(60);
  });

  test('fits a phone without horizontal scrolling', async () => {
    const [first, ...rows] = scenario.rows as [Row, ...Row[]];
    const wrong = {
      ...scenario,
      invalid: [],
      rows: [{ ...first, longest: SAMPLE_LONGEST_FALSE_POSITIVE }, ...rows],
    };
    const explained = withFindings({
      ...SAMPLE_RUN_RESULT,
      scenarios: [wrong],
      report: 'npx flatline report x',
    });
    const writes = { failed: [7300], unended: [7300], faults: 4, lost: 0 };
    const written = { ...first, label: 'redis-sentinel', figures: { ...first.figures, writes } };
    const model = { ...first, label: 'system:redis-sentinel', modelOf: 'redis-sentinel' };
    const real = withFindings({
      ...valid,
      scenarios: [{ ...scenario, cluster: 'real', invalid: [], rows: [written, model] }],
    });
    for (const given of [
      valid,
      SAMPLE_RUN_RESULT,
      withFindings(SAMPLE_RESULT_WITH_CHECKS),
      withSettings(30, 9),
      explained,
      real,
    ]) {
      const { page } = await open(given);
      if (given === real)
        expect(await page.locator('.trades tbody th').allInnerTexts()).toContain('model of redis-sentinel');
      await page.setViewportSize({ width: 390, height: 800 });
      await page.evaluate('for (const block of document.querySelectorAll("details")) block.open = true');
      expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBe(390);
    }
  });

  test('follows the colour scheme of the browser', async () => {
    const background = async (scheme: 'light' | 'dark'): Promise<string> => {
      const { page } = await open(valid, scheme);
      return page.evaluate<string>('getComputedStyle(document.body).backgroundColor');
    };
    expect(await background('light')).toBe('rgb(255, 255, 255)');
    expect(await background('dark')).toBe('rgb(16, 19, 23)');
  });

  test('works without crashes and false positives', async () => {
    const metrics = { false_positives: { value: 0 } };
    const rows = scenario.rows.map((row) => replaceRowCrashes({ ...row, metrics }, []));
    const { page, problems } = await open(
      withFindings({
        ...SAMPLE_RUN_RESULT,
        scenarios: [{ ...scenario, invalid: [], rows, links: [], delivery: [] }],
      }),
    );
    expect(await page.locator('h1').count()).toBe(1);
    expect(problems).toEqual([]);
  });

  test('shows the sections of other reports with their charts', async () => {
    const spec = {
      data: { values: [{ x: 1, y: 2 }] },
      mark: 'point',
      encoding: { x: { field: 'x', type: 'quantitative' }, y: { field: 'y', type: 'quantitative' } },
    };
    const report: Report = {
      title: 'Something else',
      facts: [['machine', MARKUP_INJECTION_STRING]],
      files: buildReportFileNames('other'),
      result: {},
      sections: [
        {
          heading: 'Costs',
          blocks: [
            createTextBlock(MARKUP_INJECTION_STRING),
            { kind: 'chart', title: 'Time', spec: () => spec },
          ],
        },
      ],
    };
    const html = (await renderReportFiles(report, ['html']))['other.html']!;
    const { page, problems } = await openPage(html);
    expect(await page.locator('section p').innerText()).toBe(MARKUP_INJECTION_STRING);
    expect(await page.getByRole('img', { name: 'Time' }).locator('svg').isVisible()).toBe(true);
    expect(problems).toEqual([]);
  });

  test('shows what to change on a phone, and collapses how it was decided', async () => {
    const chartOf = (width: number) => () => ({ data: { values: [{}] }, mark: 'point', width, height: 50 });
    const lines = [
      { text: `pause = 2s ${'#'.repeat(200)}`, change: 'removed' },
      { text: 'pause = 1s', change: 'added' },
    ] as const;
    const report: Report = {
      title: 'Change acceptable-heartbeat-pause from 2s to 1s.',
      facts: [],
      files: buildReportFileNames('other'),
      result: {},
      sections: [
        {
          blocks: [
            { kind: 'chart', title: 'Time', spec: chartOf(1000), narrow: chartOf(300) },
            { kind: 'code', lines },
          ],
        },
        { heading: 'How this was decided', more: true, blocks: [createTextBlock('By replay.')] },
      ],
    };
    const { page } = await openPage((await renderReportFiles(report, ['html']))['other.html']!);
    const widthOf = async () => (await page.locator('figure svg:visible').boundingBox())!.width;
    expect(await widthOf()).toBeGreaterThan(1000);
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await widthOf()).toBeLessThan(358);
    expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBe(390);
    expect(await page.getByText('By replay.').isVisible()).toBe(false);
    await page.getByText('How this was decided').click();
    expect(await page.getByText('By replay.').isVisible()).toBe(true);
  });
});
