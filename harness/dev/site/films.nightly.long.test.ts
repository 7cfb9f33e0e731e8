/**
 * Plays the animations of chapters 1, 5, 6 and 7, either with reduced motion, which shows the final frame, or
 * on a fake clock.
 */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import {
  FALSE_POSITIVES_PER_HOUR_GOAL,
  findLongestIntervalMeetingGoal,
  scoreHourlyFalsePositives,
  simulateLossyLinkAtInterval,
} from '../../../docs/learn/lab/5-frequency.ts';
import { describeInChromium } from '../testing/browser.ts';
import { buildSiteForTests } from './built.ts';

const site = await buildSiteForTests();
const PATIENT = { timeout: 30_000 };

test('no longer interval than the one that chapter 5 names meets its goal', {
  timeout: 120_000,
}, async () => {
  expect((await findLongestIntervalMeetingGoal()).interval).toBe(700);
  for (let interval = 800; interval <= 2500; interval += 100)
    expect(
      scoreHourlyFalsePositives(await simulateLossyLinkAtInterval(interval, 'alone')),
      `${interval} ms`,
    ).toBeGreaterThanOrEqual(FALSE_POSITIVES_PER_HOUR_GOAL);
});

/** Scrolls, and waits until the page has reacted to the new position. */
const scrollTo = (page: Page, selector: string) =>
  page.evaluate(`new Promise((seen) => {
    const element = document.querySelector('${selector}');
    element.scrollIntoView();
    new IntersectionObserver((entries) => entries.at(-1).isIntersecting && seen()).observe(element);
  })`);

describeInChromium((_, visit) => {
  async function experiment(chapter: string, id: string, motion: 'reduced' | 'by the clock') {
    const { page, problems } = await visit(site, `learn/${chapter}.html`);
    if (motion === 'reduced') await page.emulateMedia({ reducedMotion: 'reduce' });
    else await page.clock.install({ time: 0 });
    await scrollTo(page, `#${id}`);
    const lab = page.locator(`#${id}[data-ready]`);
    await lab.waitFor();
    if (motion === 'by the clock') await page.clock.pauseAt(3_600_000);
    return {
      page,
      problems,
      lab,
      press: (name: string) => lab.getByRole('button', { name, exact: true }).press('Enter'),
      result: () => lab.locator('.result').textContent(),
      shown: () => lab.locator('.stage svg').last().getAttribute('aria-label'),
    };
  }

  test('a film waits while it is paused or off the screen', async () => {
    const { page, press, shown } = await experiment('1-heartbeats', 'drift', 'by the clock');
    await press('about 3,450');
    await page.clock.runFor(1500);
    expect(await shown()).toContain('0.04 s');
    await press('Pause');
    await page.clock.runFor(3000);
    await press('Play');
    await scrollTo(page, 'h1');
    await page.clock.runFor(3000);
    expect(await shown()).toContain('0.04 s');
    await scrollTo(page, '#drift');
    await page.clock.runFor(1000);
    expect(await shown()).toContain('0.08 s');
    await page.close();
  });

  test('the race tells its result at its end', async () => {
    const { page, problems, lab, press, result } = await experiment('6-patterns', 'crash', 'by the clock');
    await press('gossip');
    await press('Crash a server');
    await expect.poll(() => page.clock.runFor(10).then(result), PATIENT).toContain('has crashed');
    await page.clock.runFor(500);
    expect(await lab.innerText()).not.toMatch(/1st|B\/s|your bet\./);
    expect(await page.locator('#crash + .found[open]').count()).toBe(0);
    await lab.locator('.time').press('End');
    expect(await lab.locator('.count').allTextContents()).toEqual([
      '1st: all know',
      '1 of 9 knows',
      '1 of 9 knows',
      '3rd: all know',
      '2nd: all know',
    ]);
    expect(await result()).toMatch(/^You lost.*4\.67\ss/);
    expect(await page.locator('#crash + .found[open]').count()).toBe(1);
    expect(problems).toEqual([]);
    await page.close();
  });

  test('a stroke cuts the cable, and so do buttons', async () => {
    const { page, problems, lab, press, shown } = await experiment('6-patterns', 'split', 'reduced');
    const { x, y, width } = (await lab.locator('.stage').boundingBox())!;
    await page.mouse.move(x + width / 2 + 20, y + 50);
    await page.mouse.down();
    await page.mouse.move(x + width / 2 + 20, y + 300);
    await page.mouse.up();
    await expect.poll(shown, PATIENT).toMatch(/6 and 4\. Leaders: 2\..*sold twice/);
    await lab.getByRole('switch').press('Space');
    await expect.poll(shown, PATIENT).toMatch(/Leaders: 1\..*sold once/);
    await press('Cut 5 from 5');
    await expect.poll(shown, PATIENT).toMatch(/5 and 5\. Leaders: 0\. 1 ticket left/);
    await press('Repair');
    await expect.poll(shown, PATIENT).toBe('Ten servers. Leaders: 1. 1 ticket left.');
    expect(problems).toEqual([]);
    await page.close();
  });

  test('both questions about requests get an answer', async () => {
    const { page, lab, press, result, shown } = await experiment('1-heartbeats', 'requests', 'reduced');
    await press('about an hour');
    expect([await shown(), await result()]).toEqual([
      '100 nights, average: 10 min',
      expect.stringMatching(/^No/),
    ]);
    await lab.getByRole('slider').fill('360');
    expect([await shown(), await result()]).toEqual([
      '100 nights, average: 10 s',
      expect.stringContaining('That is it'),
    ]);
    await page.close();
  });

  test('three false alarms are not fewer than three', async () => {
    const { page, lab, shown } = await experiment('5-frequency', 'speed', 'reduced');
    await lab.getByRole('slider').fill('900');
    await expect.poll(shown, PATIENT).toMatch(/^3\.0 .*missed/);
    await lab.getByRole('slider').fill('700');
    await expect.poll(shown, PATIENT).toMatch(/is met/);
    await page.close();
  });

  test('an alarm rings until the reader decides, and both answers are marked', async () => {
    const { page, problems, lab, press } = await experiment('7-debugging', 'alarm', 'reduced');
    expect(await lab.locator('.rings').textContent()).toContain('for B!');
    await press('the server crashed');
    expect(await lab.locator('.rings').count()).toBe(0);
    expect(await lab.locator('.mistaken, .correct').allTextContents()).toEqual([
      'the server crashed',
      'the server paused',
    ]);
    expect(await lab.locator('.correct').textContent()).toBe('the server paused');
    await press('Next alarm');
    expect(await lab.locator('.rings').textContent()).toContain('for A, B, C!');
    expect(await lab.locator('.mistaken, .correct').count()).toBe(0);
    expect(problems).toEqual([]);
    await page.close();
  });
});
