/** The law that all parts of a run's page state one decision, at every budget and heartbeat interval. */
import { Window } from 'happy-dom';
import { expect, test } from 'vitest';
import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { Result } from '../../../harness/base/result.ts';
import { Rng } from '../../../harness/base/stats/random.ts';
import { describeInChromium } from '../../../harness/dev/testing/browser.ts';
import { htmlOf, withFindings } from '../../../harness/dev/testing/html-results.ts';
import { keepOverheadMeasurement } from '../../../harness/dev/testing/overhead.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../../harness/dev/testing/results.ts';
import { buildTimeoutRun, type ObservedConfiguration } from '../../../harness/dev/testing/timeout-run.ts';

keepOverheadMeasurement();

const DRAWS = Number(process.env['LAW_DRAWS'] ?? 40);
const BUDGETS = [100, 10, 1, 0.1];
const TRAFFIC = { per: 'link', messages: 1, bytes: 64, wireBytes: 496, seconds: 3600 } as const;

/** Builds a run with a budget of 1 per link-hour, from the configurations at each interval in ms. */
function buildRun(byInterval: Record<number, readonly ObservedConfiguration[]>, failing?: string): Result {
  const intervals = Object.keys(byInterval).map(Number);
  const [sample] = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!.checks as [CheckResult];
  const scenarios = intervals.map((interval) => {
    const scenario = buildTimeoutRun(...byInterval[interval]!).scenarios[0]!;
    const rows = scenario.rows.map((row) => ({ ...row, figures: { ...row.figures, traffic: TRAFFIC } }));
    const checks = rows.map(
      ({ label }): CheckResult => ({ ...sample, row: label, verdict: label === failing ? 'fail' : 'pass' }),
    );
    return {
      ...scenario,
      id: `crash.${interval}`,
      cluster: 'simulated',
      interval,
      budget: 1,
      rows,
      checks: failing === undefined ? [] : checks,
      ...(intervals.length > 1 && { sweep: { intervals, written: intervals[0]! } }),
    } as const;
  });
  return withFindings({ ...buildTimeoutRun(), scenarios });
}

function drawRun(seed: number): Result {
  const random = new Rng('page', seed);
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)]!;
  const hours = pick([0.1, 2, 20, 200, 2000]);
  const count = pick([2, 3, 4, 5]);
  const drawConfiguration = (): ObservedConfiguration => {
    const time = pick([500, 505, 1000, 1010, 2000, 4000]);
    const falsePositives = Math.round(hours * pick([0, 0, 0.03, 0.3, 1, 3, 30, 300]));
    return { hours, falsePositives, times: [time, time + 10, random.below(10) === 0 ? null : time + 20] };
  };
  const intervals = pick([[100], [100], [100, 250]]);
  return buildRun(
    Object.fromEntries(
      intervals.map((interval) => [interval, Array.from({ length: count }, drawConfiguration)]),
    ),
    pick([undefined, undefined, undefined, 'fixed timeout=1s', 'none']),
  );
}

function listNames(text: string | null | undefined): string[] {
  return [...new Set(text?.match(/fixed \ds/g))];
}

/** Reads what each part of a page says once the reader has pressed two buttons. */
async function readPage(html: string, budgetIndex: number, intervalIndex: number) {
  const window = new Window();
  const { document } = window;
  // The advice for every choice is read, not only for a selected one.
  document.body.innerHTML = /<main.*(?=<section aria-labelledby="trust:")/s
    .exec(html)![0]
    .replaceAll(/(?<=<\/?)template/g, 'aside');
  const all = (selector: string) => [...document.querySelectorAll(selector)];
  const hidden = `.per-budget:not(.b${budgetIndex}), [data-interval]:not([data-interval="${intervalIndex}"])`;
  for (const element of all(hidden)) element.remove();
  const readText = (selector: string): string =>
    all(selector)
      .map(({ textContent }) => textContent)
      .join('\n');
  const title = readText('.choice h1, .choice .title');
  const page = {
    title,
    statement: readText('.choice :is(h1, .title, .lead):not(.intervals)'),
    /** The names that the title gives as the best, without the rival that it compares them with. */
    best: listNames(/^(?:Best|Fastest proven)[^:]*: (.*?)(?: than .*)?$/.exec(title)?.[1]),
    ringed: listNames(readText('.alone .full [font-weight="700"] text')),
    highlighted: listNames(readText('.ranking .winner th')),
    overBudget: all('.ranking tbody tr')
      .filter(({ textContent }) => textContent.includes(' !'))
      .flatMap(({ textContent }) => listNames(textContent)),
    overhead: all('.links tbody th')[intervalIndex]!.textContent,
    advice: new Map(
      all('aside[data-choice^=fixed]').map((advice) => [
        advice.getAttribute('data-choice')!.replace('timeout=', ''),
        advice.querySelector('p')!.textContent,
      ]),
    ),
  };
  await window.happyDOM.close();
  return page;
}

test.each([...Array(DRAWS).keys()])('the parts of the page agree on drawn run %i', async (seed) => {
  const run = drawRun(seed);
  const html = await htmlOf(run);
  for (const [budgetIndex, budget] of BUDGETS.entries()) {
    for (const [intervalIndex, { rows }] of run.scenarios.entries()) {
      const page = await readPage(html, budgetIndex, intervalIndex);
      const { best, ringed, highlighted, overhead, advice } = page;
      const context = JSON.stringify({ budget, intervalIndex, ...page, advice: [...advice] }, null, 1);
      const [first] = highlighted;

      if (first !== undefined) {
        expect(page.statement, context).toContain(first);
        expect(ringed.toSorted(), context).toEqual(highlighted.slice(0, 3).toSorted());
        expect(overhead, context).toContain(first);
        expect(overhead, context).not.toContain('over budget');
      }
      if (/^Best(?: in [^:]*)?:/.test(page.title))
        expect([...advice.values()].join(), context).not.toContain('too short to prove');
      if (best.length > 0 && !page.title.startsWith('Best so far'))
        expect(highlighted, context).toEqual(expect.arrayContaining(best));
      expect(ringed, context).toEqual(expect.arrayContaining(best.slice(0, 1)));
      if (first === undefined && ringed.length > 0) expect(overhead, context).toContain(ringed[0]);

      for (const [name, text] of advice) {
        expect(text.startsWith('Keep it.'), context).toBe(highlighted.includes(name));
        if (text.startsWith('Change to')) expect(text, context).toContain(`Change to ${first}.`);
        if (text.includes(' leads')) expect(text, context).toContain(`${ringed[0]} leads`);
      }

      for (const name of [...best, ...highlighted]) expect(page.overBudget, context).not.toContain(name);

      // Agreement is not enough: no part may choose what the drawn figures rule out.
      const exceeding = rows.filter(({ figures }) => figures.perHour.low! > budget);
      for (const name of exceeding.map(({ label }) => label.replace('timeout=', ''))) {
        expect(page.overBudget, context).toContain(name);
        expect([...best, ...ringed, ...highlighted], context).not.toContain(name);
        expect(advice.get(name), context).toMatch(/^(Change to|Replace it|Try other)/);
      }
    }
  }
});

/** Each step of the budget has another winner, and the longer interval needs the next timeout. */
const STEPS = [50, 5, 0.5, 0.05, 0].map((rate, i) => ({
  times: [1000 * (i + 1)],
  hours: 2000,
  falsePositives: 2000 * rate,
}));
const LATER_STEPS = [500, 50, 5, 0.5, 0].map((rate, i) => ({ ...STEPS[i]!, falsePositives: 2000 * rate }));

test('a budget changes no verdict, and lets nothing win that failed a check', async () => {
  const html = await htmlOf(buildRun({ 100: STEPS }, 'fixed timeout=1s'));
  expect(html.match(/<h1.*?>\w+/g)).toEqual([expect.stringMatching(/>FAIL$/)]);
  expect((await readPage(html, 0, 0)).highlighted).toEqual(['fixed 2s']);
});

test('the only configuration that passes its checks is the best, although it has false positives', async () => {
  const page = await readPage(await htmlOf(buildRun({ 100: STEPS.slice(1, 3) }, 'fixed timeout=1s')), 2, 0);
  expect([page.highlighted, page.advice.get('fixed 2s')]).toEqual([['fixed 2s'], 'Keep it. It is the best.']);
});

test('a winner that is not proven to be within the budget is only the best so far', async () => {
  const rivals = [
    { times: [1000], hours: 50, falsePositives: 33 },
    { times: [2000], hours: 50, falsePositives: 1 },
  ];
  const page = await readPage(await htmlOf(buildRun({ 100: rivals })), BUDGETS.indexOf(0.1), 0);
  expect(page.title).toBe('Best so far: fixed 2s');
});

test('a fit to one budget offers one command for all its intervals and two budgets', async () => {
  const run = buildRun({ 100: STEPS, 250: LATER_STEPS });
  const scenarios = run.scenarios.map((scenario) => {
    const command = `npx flatline run crash --seed 42 --grep "every ${scenario.interval} ms$" --budget 1/h --fit`;
    return { ...scenario, fit: { budget: 1, observedTime: 0, settings: [], command } };
  });
  expect(await htmlOf(withFindings({ ...run, scenarios }))).toContain(
    '>npx flatline run crash --fit --budget &#34;10/h|1/h&#34;<',
  );
});

describeInChromium((openPage) => {
  test('every button moves the headline, the chart, the table, the overhead and the advice', async () => {
    const { page, problems } = await openPage(await htmlOf(buildRun({ 100: STEPS, 250: LATER_STEPS })));
    const read = async (selector: string) =>
      (await page.locator(`${selector}:visible`).allTextContents()).join('\n');
    await page.locator('#today select').selectOption({ label: 'fixed 3s' });
    for (const [intervalIndex, interval] of ['100 ms', '250 ms'].entries()) {
      await page.getByRole('radio', { name: interval }).check();
      for (const [budgetIndex, budget] of BUDGETS.entries()) {
        await page.getByRole('radio', { name: String(budget), exact: true }).check();
        const winner = `fixed ${1 + budgetIndex + intervalIndex}s`;
        expect(await read('h1')).toMatch(new RegExp(`^Best at ${interval}: ${winner}`));
        expect(await page.title()).toBe(`${await read('h1')} · flatline`);
        expect(listNames(await read('.alone [font-weight="700"] text'))).toEqual([winner]);
        expect(await read('.ranking .winner th')).toBe(winner);
        expect(await read('.links tbody th')).toContain(`every ${interval}${winner}`);
        expect(await read('#today b')).toBe(winner === 'fixed 3s' ? 'Keep it.' : `Change to ${winner}.`);
        expect(await read('.ranking .today th')).toBe('fixed 3s');
      }
    }
    expect(problems).toEqual([]);
  });

  test('the URL keeps the interval, the budget and the current configuration, also after a link', async () => {
    const { page, problems } = await openPage(await htmlOf(buildRun({ 100: STEPS, 250: LATER_STEPS })));
    await page.getByRole('radio', { name: '250 ms' }).check();
    await page.getByRole('radio', { name: '10', exact: true }).check();
    await page.locator('#today select').selectOption({ label: 'fixed 3s' });
    await page.getByText('Contents').click();
    await page.getByRole('link', { name: 'Overhead' }).click();
    await page.waitForURL(/#overhead:&interval=250ms&budget=10&today=fixed%203s$/);
    const address = page.url();
    await page.goto('about:blank');
    await page.goto(address);
    expect(await page.locator('h1:visible').innerText()).toMatch(/^Best at 250 ms: fixed 3s/);
    expect(await page.locator('#today b:visible').innerText()).toBe('Keep it.');
    expect(await page.locator('.trust:visible').innerText()).toContain('every 250 ms');
    expect(await page.evaluate('scrollY')).toBeGreaterThan(0);
    expect(problems).toEqual([]);
  });

  test('a system has its defaults and a command to copy', async () => {
    const { page } = await openPage(await htmlOf(buildRun({ 100: STEPS })));
    await page.locator('#today select').selectOption('--system etcd');
    expect(await page.locator('#today [role=status]').innerText()).toContain('election-timeout');
    expect(await page.locator('#today .copier').getAttribute('aria-label')).toMatch(
      / tune --system etcd --settings <your file>$/,
    );
  });

  test('the keyboard copies the setting of the winner', async () => {
    const { page } = await openPage(await htmlOf(buildRun({ 100: STEPS })));
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.locator('.ranking').getByRole('group', { name: 'configuration' }).first().focus();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.getByText('Copied').waitFor();
    expect(await page.evaluate('navigator.clipboard.readText()')).toBe('-d fixed:timeout=3s');
  });

  test('the overhead starts at the size of a fleet, and has no figures for an impossible size', async () => {
    const run = buildRun({ 100: STEPS });
    const sample = { simulated: 50, senders: 100_000, appliesTo: 'any length' } as const;
    const { page } = await openPage(
      await htmlOf({ ...run, scenarios: [{ ...run.scenarios[0]!, links: [], sample }] }),
    );
    const star = page.locator('.links td[data-head^=star]:visible small');
    expect(await star.innerText()).toBe('100,000 msg/s');
    await page.getByRole('spinbutton').fill('1');
    expect(await star.innerText()).toBe('–');
    expect(await page.getByText('Enter a whole number').isVisible()).toBe(true);
  });
});
