/** Tests that a chart shows why a faster setting lost, and that every reader can reach its values. */
import { expect, test } from 'vitest';
import { describeInChromium } from '../../../harness/dev/testing/browser.ts';
import { htmlOf, withFindings } from '../../../harness/dev/testing/html-results.ts';
import { buildLossyLinkScenario } from '../../../harness/dev/testing/lossy-link.ts';
import { buildTimeoutRun } from '../../../harness/dev/testing/timeout-run.ts';

const html = await htmlOf(
  withFindings({ ...buildTimeoutRun(), scenarios: [await buildLossyLinkScenario()] }),
);
const STEP =
  /^fixed timeout=2[\d.]+m?s to [\d.]+m?s: mean detection .*; false positives .*\n+Ruled out by these trials: at least 3 per link-hour on its worst links$/;

test('without scripts, the tooltips say what is ruled out', () => {
  const titles = [...html.matchAll(/<title>([^<]*)/g)].map(([, text]) => text);
  expect(titles).toContainEqual(
    expect.stringMatching(/^fixed timeout=20.*(\n|&#xA;)Ruled out by these trials: at least 3 /),
  );
});

describeInChromium((openPage) => {
  test('the worst links rule out a row and a part of its curve only at budgets that they exceed', async () => {
    const { page, problems } = await openPage(html);
    const read = async () => ({
      winner: await page.locator('.ranking .winner th:visible').allTextContents(),
      legend: await page.locator('.ruled-out:visible').allTextContents(),
      hasWarning: (await page.locator('.trust:visible').innerText()).includes('exceeds the budget with'),
    });
    expect(await read()).toEqual({
      winner: ['fixed 45s'],
      legend: ['faded, ruled out: over the budget on the worst links'],
      hasWarning: true,
    });
    await page.getByRole('radio', { name: '100', exact: true }).check();
    expect(await read()).toEqual({ winner: ['fixed 25s'], legend: [], hasWarning: false });
    expect(problems).toEqual([]);
  });

  test('the arrow keys read a curve from end to end', async () => {
    const { page } = await openPage(html);
    const readout = page.locator('.alone .readout:visible');
    await page.locator('.alone .chart:visible').focus();
    const readAll = async () => {
      const read = new Set<string>();
      for (const key of [...Array(25).fill('ArrowLeft'), ...Array(50).fill('ArrowRight')]) {
        await page.keyboard.press(key);
        read.add(await readout.innerText());
      }
      return [...read];
    };
    const texts = await readAll();
    expect(texts).toContainEqual(expect.stringMatching(STEP));
    expect(texts).toContainEqual(expect.stringMatching(/^fixed 45s: /));
    await page.keyboard.press('Escape');
    expect(await page.locator('.readout p').count()).toBe(0);
    // The tooltips of other budgets are in the same picture, but hidden.
    await page.getByRole('radio', { name: '0.1', exact: true }).check();
    await page.locator('.alone .chart:visible').focus();
    expect(await readAll()).not.toContainEqual(expect.stringMatching(STEP));
  });

  test('on a phone, a tap shows the values of a symbol or a curve', async () => {
    const { page } = await openPage(html);
    await page.setViewportSize({ width: 400, height: 900 });
    const box = (await page.locator('.alone path[data-setting="fixed timeout=25s"]:visible').boundingBox())!;
    const session = await page.context().newCDPSession(page);
    const tap = async (offset: number) => {
      const touchPoints = [{ x: box.x + box.width / 2 + offset, y: box.y + box.height / 2 }];
      await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints });
      await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
      return page.locator('.alone .readout:visible').allInnerTexts();
    };
    expect(await tap(0)).toEqual([expect.stringMatching(/^fixed 25s: .*links over budget$/)]);
    expect(await tap(-15)).toEqual([expect.stringMatching(STEP)]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(400);
  });
});
