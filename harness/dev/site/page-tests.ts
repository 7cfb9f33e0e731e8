/** The browser tests that apply to any page of the site. */
import { readdirSync } from 'node:fs';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import type { VisitSite } from '../testing/browser.ts';

/** A chapter has the site's frame, experiments and exercises. Only the nightly tests check the other pages. */
export const REPRESENTATIVE_PAGES: readonly string[] = ['learn/3-build-it.html'];

export function listSitePages(site: string): string[] {
  return readdirSync(site, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.html'))
    .sort();
}

/** The pages with experiments are the playground, the standings, the chapters and the short tour. */
function hasExperiments(path: string): boolean {
  return /^(index|standings|learn\/(\d.*|short))\.html$/.test(path);
}

/** Starts all experiments, answers each question, and expands all collapsed sections. */
async function openAll(page: Page): Promise<void> {
  for (const button of await page.locator('[data-wake]').all()) await button.click();
  for (const lab of await page.locator('.lab[id]').all()) {
    await lab.scrollIntoViewIfNeeded();
    await page.locator(`#${await lab.getAttribute('id')}[data-ready]`).waitFor({ timeout: 30_000 });
  }
  await page.evaluate(`{
    for (const lab of document.querySelectorAll('.lab.asks')) lab.querySelector('.row button').click();
    for (const one of document.querySelectorAll('details')) one.open = true;
  }`);
}

/** Returns the accessibility violations of a page. */
export function findAccessibilityViolations(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(
    `axe.run({ resultTypes: ['violations'], preload: false }).then(({ violations }) => violations.flatMap(({ id, nodes }) =>
      nodes.slice(0, 5).map(({ target, failureSummary }) => id + ': ' + target + ' ' + failureSummary)))`,
  );
}

export function defineSitePageTests(visit: VisitSite, site: string, pages: readonly string[]): void {
  test.each(pages)(
    '%s fits, is accessible and asks no other host, wide and narrow, light and dark',
    async (path) => {
      const { page, problems } = await visit(site, path);
      await openAll(page);
      await page.evaluate(axe.source);
      for (const width of [1280, 390]) {
        await page.setViewportSize({ width, height: 900 });
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
        // Colours do not depend on the viewport width, so each width checks one colour scheme.
        await page.emulateMedia({ colorScheme: width === 390 ? 'dark' : 'light' });
        expect(await findAccessibilityViolations(page)).toEqual([]);
      }
      expect(problems).toEqual([]);
      await page.close();
    },
  );

  test.each(pages.filter(hasExperiments))('%s: the keyboard reaches each control', async (path) => {
    const { page } = await visit(site, path);
    await openAll(page);
    const controls = await page.evaluate<number>(`{
      window.missed = new Set([...document.querySelectorAll('a[href], button, input, select, summary')]
        .filter((control) => !control.disabled && control.checkVisibility({ visibilityProperty: true })));
      addEventListener('focusin', ({ target }) => missed.delete(target));
      missed.size;
    }`);
    expect(controls).toBeGreaterThan(10);
    // Scrollable code blocks and tables are tab stops too.
    const others = await page.locator('[tabindex="0"]').count();
    // Tabbing may start in the middle of the page, and leaves the page once when it wraps around.
    for (let i = 0; i < controls + others + 5; i++) await page.keyboard.press('Tab');
    expect(await page.evaluate('[...missed].map((control) => control.outerHTML.slice(0, 100))')).toEqual([]);
    await page.close();
  });

  test.each(pages.filter((path) => hasExperiments(path) && path.startsWith('learn/')))(
    '%s is printed with all answers and pictures, and without buttons',
    async (path) => {
      const { page } = await visit(site, path);
      await page.emulateMedia({ media: 'print' });
      await page.evaluate("dispatchEvent(new Event('beforeprint'))");
      const unwanted = 'details:not([open]), button:visible, [type=range]:visible, div.still:not(:visible)';
      expect(await page.locator(unwanted).count()).toBe(0);
      await page.evaluate("dispatchEvent(new Event('afterprint'))");
      expect(await page.locator('details.found[open]').count()).toBe(0);
      await page.close();
    },
  );

  test.each(pages)('%s is complete without JavaScript', async (path) => {
    const { page, problems } = await visit(site, path, { scripts: false });
    expect(await page.locator('h1').count()).toBe(1);
    expect(await page.locator('.needs-js:visible, details.found:not([open])').count()).toBe(0);
    const stills = await page.locator('div.still').all();
    if (hasExperiments(path)) expect(stills.length).toBeGreaterThan(0);
    for (const still of stills) expect(await still.locator('svg:visible').count()).toBeGreaterThan(0);
    expect(problems).toEqual([]);
    await page.close();
  });
}
