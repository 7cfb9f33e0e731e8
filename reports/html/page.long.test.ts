import { expect, test } from 'vitest';
import type { Result } from '../../harness/base/result.ts';
import { describeInChromium } from '../../harness/dev/testing/browser.ts';
import {
  fixed,
  htmlOf,
  patient,
  rowWith,
  scenario,
  valid,
  withFindings,
  withSettings,
} from '../../harness/dev/testing/html-results.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import {
  MARKUP_INJECTION_STRING,
  replaceRowCrashes,
  SAMPLE_RESULT_WITH_CHECKS,
  SAMPLE_RUN_RESULT,
} from '../../harness/dev/testing/results.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { buildReportFileNames, createTextBlock, type Report } from '../model.ts';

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
  const verdicts = [
    .../<template data-choice="fixed.*<\/template>/s.exec(html)![0].matchAll(/<b>(.*?)<\/b>/g),
  ].map(([, verdict]) => verdict);
  expect(new Set(verdicts)).toEqual(new Set(['Inconclusive.']));
});

test('loads nothing from the network and escapes names', async () => {
  const html = await htmlOf(SAMPLE_RESULT_WITH_CHECKS);
  expect(html).toContain("default-src 'none'");
  expect(html).not.toContain(MARKUP_INJECTION_STRING);
  expect(html.match(/<(img|link|iframe)/)).toBeNull();
  expect(html.match(/<script/g)).toHaveLength(1);
});

test('stays small with many settings and scenarios', async () => {
  expect((await htmlOf(withSettings(21, 6))).length).toBeLessThan(270_000);
});

describeInChromium((openPage) => {
  const open = async (given: Result) => openPage(await htmlOf(given));

  test('answers first, without console messages or requests', async () => {
    const { page, problems } = await open(valid);
    expect(await page.locator('h1:visible').innerText()).toContain('Best: patient 3s');
    expect(await page.locator('.lead:visible').innerText()).toContain(
      '92% sooner, but had 70 false positives',
    );
    expect(await page.locator('.ranking tbody th:visible').allInnerTexts()).toEqual([
      'patient 3s',
      'fixed 300ms',
    ]);
    expect(await page.locator('h2:visible, .folded h2').allInnerTexts()).toEqual([
      'Detection time against false positives',
      'Ranking',
      'Further figures',
      'Timeline of the live trial',
      'Sample size and warnings',
      'All metrics',
      'This run',
    ]);
    expect(problems).toEqual([]);
  });

  test('shows the winner of a sweep first, and switches the interval without JavaScript', async () => {
    const intervals = [50, 100];
    const scenarios = intervals.map((interval) => ({
      ...valid.scenarios[0]!,
      id: `crash.${interval}`,
      interval,
      sweep: { intervals, written: 100 },
      rows: [rowWith(fixed, [210, 290], interval === 50 ? 0 : 70), rowWith(patient, [2900, 3000], 0)],
    }));
    const html = await htmlOf(withFindings({ ...valid, scenarios }));
    const { page } = await openPage(html, 'light', { scripts: false });
    const winners = page.locator('h1:visible, .ranking .winner th:visible');
    await page.locator('.notes summary:visible').click();
    expect(await page.locator('.ranking').innerText()).toMatch(/patient 3s.*Observed: 5 link-hours/s);
    expect(await winners.allInnerTexts()).toEqual(['Best at 100 ms: patient 3s', 'patient 3s']);
    await page.getByRole('radio', { name: '50 ms' }).check();
    expect(await winners.allInnerTexts()).toEqual([
      expect.stringMatching(/^Best at 50 ms: fixed 300ms/),
      'fixed 300ms',
    ]);
    expect(await page.locator('.chart-row text:visible').allTextContents()).toContain('fixed 300ms: 0.25 s');
  });

  test('fits a headline of one line, the price and a tall chart on the first screen', async () => {
    const rows = Array.from({ length: 8 }, (_, i) => ({ times: [1000 * (i + 1)] }));
    const { page } = await open(buildTimeoutRun(...rows));
    await page.setViewportSize({ width: 1200, height: 900 });
    expect((await page.locator('h1:visible').boundingBox()).height).toBeLessThan(60);
    expect(await page.locator('.charts ~ .ranking tbody tr:visible').count()).toBe(8);
    const chart = await page.locator('.alone .chart:visible').boundingBox();
    expect(chart.height).toBeGreaterThan(440);
    expect(chart.y + chart.height).toBeLessThanOrEqual(900);
  });

  test('marks the user’s setting as current only at the user’s interval, and shows it at every other', async () => {
    const intervals = [50, 100];
    const scenarios = intervals.map((interval) => ({
      ...valid.scenarios[0]!,
      id: `crash.${interval}`,
      interval,
      sweep: { intervals, written: 100 },
      rows: [
        rowWith(fixed, [210, 290], 0),
        { ...rowWith(patient, [2900, 3000], 0), detector: 'fixed', hasDefaults: true },
      ],
    }));
    const { page } = await open(withFindings({ ...valid, scenarios }));
    const listCurrent = (table: string) =>
      page.locator(`${table} th:visible`, { hasText: '(current)' }).allInnerTexts();
    await page.getByRole('radio', { name: '50 ms' }).check();
    expect(await listCurrent('.ranking')).toEqual([]);
    expect(await listCurrent('.price')).toEqual([expect.stringContaining('3s, every 100 ms (current)')]);
    await page.getByRole('radio', { name: '100 ms' }).check();
    expect(await listCurrent('.ranking')).toHaveLength(1);
    expect(await listCurrent('.price')).toHaveLength(1);
  });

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
    expect(await page.locator('h1:visible').innerText()).toBe(
      'Scenario crash is invalid: a fault was not delivered.',
    );
    expect(await page.locator('.winner, .stats, #today').count()).toBe(0);
    expect(problems).toEqual([]);
  });

  test('shows failed checks with their cause, place and command right after the answer', async () => {
    const { page, problems } = await open(withFindings(SAMPLE_RESULT_WITH_CHECKS));
    expect(await page.locator('h2').first().innerText()).toBe('Checks');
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
      .toContain('Change to patient 3s. It is over the budget, with 14 false positives per link-hour.');
    expect(await page.locator('tr.today th').first().innerText()).toContain('fixed');
    expect(new URL(page.url()).hash).toBe('#today=fixed%20300ms');
    await page.reload();
    expect(await page.evaluate<string>(`document.querySelector('#today select').value`)).toBe(
      'fixed timeout=300ms',
    );
    expect(problems).toEqual([]);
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
    expect(await page.locator('h1:visible').count()).toBe(1);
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
});
