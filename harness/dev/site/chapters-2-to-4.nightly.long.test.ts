/** Tests the interactive experiments of tutorial chapters 2 to 4 in a browser. */
import { expect, test } from 'vitest';
import { describeInChromium } from '../testing/browser.ts';
import { buildSiteForTests } from './built.ts';

const site = await buildSiteForTests();

describeInChromium((_, visit) => {
  test.each([
    ['2-failure-detection', 'cost'],
    ['3-build-it', 'memory'],
    ['4-timeouts', 'change'],
  ])('%s: an answer counts that is pressed before the experiment is ready', async (chapter, id) => {
    const { page, problems } = await visit(site, `learn/${chapter}.html`);
    // The experiment is far below the first screen, so it has not been initialised yet.
    expect(await page.locator(`#${id}[data-ready]`).count()).toBe(0);
    await page.locator(`#${id} [data-right]`).dispatchEvent('click');
    await page.locator(`#${id}[data-ready]`).waitFor();
    expect(await page.locator(`#${id} [data-right]`).getAttribute('aria-pressed')).toBe('true');
    expect(await page.locator(`#${id} .result`).textContent()).toMatch(/^Right/);
    expect(problems).toEqual([]);
    await page.close();
  });

  // The page's checker has stand-ins for much of the scoring, and a missing one fails only when it is called.
  test('an exercise fails a wrong answer and accepts its solution', async () => {
    const { page, problems } = await visit(site, 'learn/2-failure-detection.html');
    const exercise = page.locator('.exercise').first();
    const field = exercise.locator('input');
    const solution = await page.locator('.exercise + details .file code').first().textContent();
    for (const [answer, state, hasFailedCheck] of [
      [await field.inputValue(), 'unsolved', true],
      [/timeout=(\S+)/.exec(solution)[1], 'solved', false],
    ]) {
      await field.fill(answer);
      await field.press('Control+Enter');
      await exercise.locator('.headline').waitFor({ timeout: 120_000 });
      expect(await exercise.getAttribute('data-state')).toBe(state);
      expect((await exercise.locator('.is-fail').count()) > 0).toBe(hasFailedCheck);
    }
    expect(problems).toEqual([]);
    await page.close();
  });

  test('each trouble of chapter 3 is called right or wrong', async () => {
    const { page } = await visit(site, 'learn/3-build-it.html');
    for (const [trouble, verdict] of [
      ['restart', /^No/],
      ['twice', /^Right/],
      ['pause', /^No/],
    ] as const) {
      await page.locator(`[data-trouble=${trouble}]`).click();
      await page.locator('#troubles .result', { hasText: verdict }).waitFor();
      expect(await page.locator('#troubles mark').count()).toBe(trouble === 'twice' ? 0 : 1);
    }
    await page.close();
  });

  test('an answer and a choice in one experiment leave each other pressed', async () => {
    const { page } = await visit(site, 'learn/4-timeouts.html');
    const pressed = () => page.locator('#tries [aria-pressed=true]').allTextContents();
    await page.locator('#tries [data-right]').click();
    await page.locator('#tries[data-ready]').waitFor();
    expect(await pressed()).toEqual(['over a hundred', 'one at a time']);
    await page.locator('#tries [data-losses=groups]').click();
    expect(await pressed()).toEqual(['over a hundred', 'in bursts']);
    await page.close();
  });
});
