/** The layout of the HTML report: its table of contents, many settings, phones and colour schemes. */
import { expect, test } from 'vitest';
import type { Row } from '../../harness/base/result/row.ts';
import type { Result } from '../../harness/base/result.ts';
import { describeInChromium } from '../../harness/dev/testing/browser.ts';
import {
  htmlOf,
  scenario,
  valid,
  withFindings,
  withSettings,
} from '../../harness/dev/testing/html-results.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import {
  SAMPLE_LONGEST_FALSE_POSITIVE,
  SAMPLE_RESULT_WITH_CHECKS,
  SAMPLE_RUN_RESULT,
} from '../../harness/dev/testing/results.ts';
import { buildReportFileNames, createTextBlock, type Report } from '../model.ts';

describeInChromium((openPage) => {
  const open = async (given: Result, colorScheme: 'light' | 'dark' = 'light') =>
    openPage(await htmlOf(given), colorScheme);

  test.each([1280, 390])(
    'has a table of contents whose links unfold their targets, at %i px',
    async (width) => {
      const { page, problems } = await open(valid);
      await page.setViewportSize({ width, height: 800 });
      const headline = await page.locator('h1:visible').boundingBox();
      const contents = page.locator('.contents summary');
      const metrics = page.locator('details#crash');
      expect(await metrics.isVisible()).toBe(false);
      // The second time, the address already ends in the link's fragment.
      for (const attempt of ['first', 'second']) {
        await contents.click();
        expect(await page.locator('h1:visible').boundingBox()).toEqual(headline);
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

  test('shows few of many settings, and the others on request', async () => {
    const { page } = await open(withSettings(60, 12));
    const rows = page.locator('.overviews > table tbody tr:visible');
    expect(await rows.count()).toBeLessThanOrEqual(25);
    expect(await page.locator('.overviews > table thead a').count()).toBe(8);
    expect(await page.locator('.ranking tbody tr:visible').count()).toBe(8);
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
        expect(await page.locator('.ranking tbody th').allInnerTexts()).toContain('model of redis-sentinel');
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
