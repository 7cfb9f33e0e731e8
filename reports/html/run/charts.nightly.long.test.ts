/** Runs scenarios, and tests how a browser shows the charts of their HTML reports. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { describeInChromium } from '../../../harness/dev/testing/browser.ts';
import { flatline } from '../../../harness/dev/testing/cli.ts';
import { createTestFolder } from '../../../harness/dev/testing/projects.ts';

const range = (count: number, value: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => value(index + 1)).join('|');

const PATTERNS = 'push push-pull ping star ring hierarchy gossip swim raft lease bfd redis-cluster rapid';

const RUNS = {
  sweep: `lossy-link gc-pause crash --interval 50ms|100ms|250ms --budget 10/h --simulate --trials 35 -d fixed:timeout=280ms|430ms|580ms|680ms|1400ms phi:threshold=1|3|8`,
  'one curve': 'lossy-link -d phi:threshold=4|8 --simulate --trials 2',
  short: 'crash --simulate --trials 2',
  many: `lossy-link --simulate --trials 3 -d fixed:timeout=${range(100, (i) => `${100 + 10 * i}ms`)} phi:threshold=${range(20, String)},window=10|30|100|300|1000`,
  standard: '--suite standard --simulate --trials 1',
  patterns: `one-crash --simulate --trials 1 -p ${PATTERNS}`,
  failed: './checked.yaml --simulate 1h -d fixed:timeout=250ms|450ms missed:3000',
  'no crashes': './lossy.yaml --simulate 10m -d fixed:timeout=250ms|1s',
} as const;

type RunName = keyof typeof RUNS;

async function runInNewFolder(args: string): Promise<string> {
  const cwd = createTestFolder();
  const loss = '{ fault: loss, rate: 10% }';
  const crash = '{ fault: crash, node: senders, every: 10s, for: 3s }';
  writeFileSync(join(cwd, 'lossy.yaml'), `duration: 60s\nfaults: [${loss}]\n`);
  writeFileSync(
    join(cwd, 'checked.yaml'),
    `duration: 60s\nfaults: [${loss}, ${crash}]\nthresholds: { false_positive_rate: < 20/h }\n`,
  );
  await flatline(['run', ...args.split(' ')], { cwd });
  return cwd;
}

const pages = new Map<RunName, string>();

async function pageOf(name: RunName): Promise<string> {
  if (!pages.has(name)) {
    const cwd = await runInNewFolder(RUNS[name]);
    pages.set(name, readFileSync(join(cwd, '.flatline', 'latest', 'report.html'), 'utf8'));
  }
  return pages.get(name)!;
}

/** A browser expression that lists the pairs of visible texts that overlap in the same chart. */
const OVERLAPS = `[...document.querySelectorAll('.charts svg')].flatMap((svg) => {
  const texts = [...svg.querySelectorAll('text')].filter((text) => text.checkVisibility());
  const boxes = texts.map((text) => text.getBoundingClientRect());
  const overlap = (a, b) => Math.min(a.right, b.right) > Math.max(a.left, b.left) &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 0.25 * Math.min(a.height, b.height);
  return boxes.flatMap((a, i) => boxes.slice(0, i).flatMap((b, k) => overlap(a, b) ? [texts[i].textContent + ' | ' + texts[k].textContent] : []));
})`;

const AXE = readFileSync(fileURLToPath(import.meta.resolve('axe-core/axe.min.js')), 'utf8');

function labelsOf(page: Page, figure: number): Promise<string[]> {
  return page.locator('.chart-row figure:visible').nth(figure).locator('text:visible').allTextContents();
}

test('the frontier is a figure too, and says what it needs', { timeout: 120_000 }, async () => {
  const cwd = await runInNewFolder(
    'crash --interval 50ms|100ms --budget 100/h --simulate 10m -d fixed:timeout=1s',
  );
  await flatline(['report', '--figure', 'frontier', '-o', 'frontier.svg'], { cwd });
  const svg = readFileSync(join(cwd, 'frontier.svg'), 'utf8');
  expect(svg).not.toMatch(/<text|var\(|NaN|undefined|Infinity/);
  const [, points, pixels] = /width="([\d.]+)pt".*?viewBox="0 0 (\d+)/.exec(svg)!.map(Number);
  expect((11 * points!) / pixels!).toBeGreaterThanOrEqual(7);
  const refused = await flatline(['report', '--figure', 'frontier'], { cwd: await runInNewFolder(RUNS.one) });
  expect(refused.stderr).toContain('[not-enough-data]');
});

describeInChromium((openPage) => {
  test.each(Object.keys(RUNS) as RunName[])(
    '%s: no label overlaps another and nothing scrolls sideways, at any width and budget',
    async (name) => {
      const { page, problems } = await openPage(await pageOf(name));
      await page.evaluate(
        'for (const details of document.querySelectorAll(".charts details")) details.open = true',
      );
      const intervals = await page.getByLabel('Heartbeat interval', { exact: true }).getByRole('radio').all();
      for (const width of [320, 390, 768, 1280]) {
        await page.setViewportSize({ width, height: 900 });
        expect(await page.locator('.chart-row figure:visible').first().locator('svg:visible').count()).toBe(
          1,
        );
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
        for (const index of [0, 1, 2, 3]) {
          await page.evaluate(`document.getElementById('budget:${index}').click()`);
          expect(await page.evaluate(OVERLAPS), `${width} px, budget ${index}`).toEqual([]);
          for (const interval of intervals) {
            await interval.dispatchEvent('click');
            expect(await page.evaluate(OVERLAPS), `${width} px, budget ${index}`).toEqual([]);
          }
        }
      }
      expect(problems).toEqual([]);
    },
  );

  test('the price and the chart fit the first screen, and the other charts follow', async () => {
    const { page } = await openPage(await pageOf('sweep'));
    await page.setViewportSize({ width: 1280, height: 900 });
    expect((await page.locator('.charts h2:visible').allInnerTexts()).slice(0, 2)).toEqual([
      'Detection time against false positives',
      'Detection time against traffic',
    ]);
    expect(await page.locator('.scenario-panels h3:visible').allInnerTexts()).toEqual([
      'lossy-link',
      'gc-pause',
      'crash',
    ]);
    const chart = (await page.locator('.alone .chart:visible').boundingBox())!;
    expect(chart.y + chart.height).toBeLessThanOrEqual(900);
    expect(await labelsOf(page, 1)).toEqual(
      expect.arrayContaining(['every 50 ms', 'fixed 580ms', 'every 100 ms', 'fixed 680ms', 'every 250 ms']),
    );
  });

  test('arrow keys switch the budget without JavaScript, and the headline follows', async () => {
    const { page } = await openPage(await pageOf('sweep'), 'light', { scripts: false });
    const statement = page.locator('h1:visible');
    const budgetLabel = page.locator('.chart-row text:visible', { hasText: /^budget/ });
    // The focus scrolls the page, so it comes before the measurement.
    await page.getByRole('radio', { name: '10', exact: true }).focus();
    const before = (await budgetLabel.boundingBox())!.y;
    expect(await statement.innerText()).toContain(': fixed 680ms');

    await page.keyboard.press('ArrowRight');
    expect(await statement.innerText()).toContain('too short');
    expect((await budgetLabel.boundingBox())!.y).toBeGreaterThan(before);
    expect(await labelsOf(page, 1)).toContain('undecided');

    await page.getByRole('radio', { name: '1,000' }).check();
    expect(await statement.innerText()).toContain(': fixed 280ms');
    expect(await labelsOf(page, 0)).toContainEqual(expect.stringMatching(/^fixed 280ms: /));
    expect(await labelsOf(page, 1)).not.toContain('fixed 680ms');
  });

  test('failed checks come before the chart, which says why points are ruled out', async () => {
    const { page } = await openPage(await pageOf('failed'));
    expect(await page.locator('.checks ~ .charts').count()).toBe(1);
    expect(await labelsOf(page, 0)).toEqual(
      expect.arrayContaining([
        'fixed 250ms',
        'failed a check',
        'missed',
        'missed 1080 crashes',
        expect.stringMatching(/^fixed 450ms: /),
      ]),
    );
  });

  test('each of 13 patterns is named in the chart of traffic', async () => {
    const { page } = await openPage(await pageOf('patterns'));
    const names = (await labelsOf(page, 1)).map((label) => label.split(':')[0]);
    expect(names).toEqual(expect.arrayContaining(PATTERNS.split(' ')));
  });

  test('the configuration in use today gets a ring around its point', async () => {
    const { page } = await openPage(await pageOf('sweep'));
    await page.locator('#today select').selectOption({ label: 'phi threshold=3' });
    const chart = page.locator('.chart-row svg:visible').first();
    const ring = (await chart.locator('.today-mark circle').boundingBox())!;
    const point = (await chart.locator('[data-setting="phi threshold=3"]').boundingBox())!;
    expect(ring.x + ring.width / 2).toBeCloseTo(point.x + point.width / 2, 0);
    expect(ring.y + ring.height / 2).toBeCloseTo(point.y + point.height / 2, 0);
  });

  test('every spot of a curve has the tooltip of a setting', async () => {
    const { page } = await openPage(await pageOf('one curve'));
    await page.setViewportSize({ width: 1280, height: 900 });
    const tooltips = await page.evaluate<(string | null)[]>(`(() => {
      const curve = [...document.querySelectorAll('.alone .full path[stroke-linejoin]')].find((path) => path.checkVisibility());
      return Array.from({ length: 99 }, (_, i) => {
        const { x, y } = curve.getPointAtLength((curve.getTotalLength() * (i + 1)) / 100).matrixTransform(curve.getScreenCTM());
        return document.elementFromPoint(x, y).dataset.text ?? null;
      });
    })()`);
    expect(tooltips).not.toContain(null);
    expect(new Set(tooltips).size).toBeGreaterThan(5);
  });

  test('a tooltip that the page writes once appears in every table', async () => {
    const { page } = await openPage(await pageOf('sweep'));
    await page.evaluate('for (const details of document.querySelectorAll("details")) details.open = true');
    const head = page.locator('details th', { hasText: /^detection time, max, ms$/ }).last();
    await head.hover();
    expect(await head.getAttribute('title')).toBe('Longest time from a crash to its detection.');
  });

  test.each([
    ['sweep', 'light', 1280],
    ['sweep', 'dark', 390],
    ['failed', 'dark', 1280],
    ['patterns', 'light', 390],
  ] as const)('axe finds nothing in %s, %s, at %i px', async (name, scheme, width) => {
    const { page } = await openPage(await pageOf(name), scheme);
    await page.setViewportSize({ width, height: 900 });
    await page.evaluate(AXE);
    const findings = `axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))`;
    expect(await page.evaluate(findings)).toEqual([]);
  });
});
