/** Reads the page of `compare` in a browser, and holds it to compare.json. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeInChromium } from '../../harness/dev/testing/browser.ts';
import { flatline } from '../../harness/dev/testing/cli.ts';
import { createTestFolder } from '../../harness/dev/testing/projects.ts';
import { formatRatioAsChange } from './ratio.ts';

describeInChromium((openPage) => {
  test('says what got worse and what to do, and its table and chart agree with the JSON', async () => {
    const cwd = createTestFolder();
    const run = (command: string) => flatline(command.split(' '), { cwd });
    const scenario = 'run crash --simulate --trials 20 --jobs 1 --reporter json';
    await run(`${scenario} -d fixed:450ms --update-baseline`);
    await run(`${scenario} -d fixed:550ms`);
    expect((await run('compare latest --baseline')).exitCode).toBe(1);
    const read = (name: string) => readFileSync(join(cwd, '.flatline/compare', name), 'utf8');
    const changed = JSON.parse(read('compare.json')).scenarios[0].rows[0].comparisons.filter(
      ({ verdict }) => verdict === 'worse' || verdict === 'better',
    );
    expect(changed).toContainEqual(expect.objectContaining({ metric: 'tolerated_pause', verdict: 'better' }));

    const { page, problems } = await openPage(read('compare.html'));
    expect(await page.locator('h1').innerText()).toMatch(
      /^FAIL detection time, \w+ got worse: .* → .* \(\+2/,
    );
    expect(await page.locator('code.copy').first().innerText()).toContain('--update-baseline');
    expect(await page.locator('main').innerText()).not.toContain('p-value');
    const table = await page
      .locator('tbody tr:visible')
      .evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.textContent.trim())));
    const locate = (selector: string) =>
      page.locator(selector).evaluateAll((marks) =>
        marks.map((mark) => {
          const { x, y, width, height } = mark.getBoundingClientRect();
          return { text: mark.textContent, x: x + width / 2, y: y + height / 2 };
        }),
      );
    const labels = await locate('.role-axis-label text:visible');
    const points = await locate('.mark-symbol.role-mark path:visible');
    const [old, plusTen] = ['as old', '+10%'].map((text) => labels.find((label) => label.text === text).x);
    for (const { label, a, b, ratio, metric, verdict } of changed) {
      const change = metric === 'tolerated_pause' ? b / a : ratio;
      const row = table.find(([name]) => name === label);
      expect([row[1], row[4]]).toEqual([verdict, formatRatioAsChange(change)]);
      const { y } = labels.find(({ text }) => text === label);
      const { x } = points.find((point) => Math.abs(point.y - y) < 5);
      expect(1.1 ** ((x - old) / (plusTen - old)), label).toBeCloseTo(b / a, 2);
    }

    await page.setViewportSize({ width: 400, height: 800 });
    const box = await page.locator('table:visible').boundingBox();
    expect(box.x + box.width).toBeLessThanOrEqual(400);
    expect(problems).toEqual([]);
  });
});
