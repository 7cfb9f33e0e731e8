/** Reads the checks and the timeline of a gate in a browser, and holds them to result.json. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../../harness/base/result.ts';
import { formatDurationSpaced } from '../../../harness/base/util/format-time.ts';
import { describeInChromium } from '../../../harness/dev/testing/browser.ts';
import { flatline } from '../../../harness/dev/testing/cli.ts';
import { htmlOf, withFindings } from '../../../harness/dev/testing/html-results.ts';
import { keepOverheadMeasurement } from '../../../harness/dev/testing/overhead.ts';
import { concludeWithTwin } from '../../../harness/judge/scoring/checks/twin.ts';

keepOverheadMeasurement();

const GATE = `
heartbeat: { interval: 500ms }
detectors: [fixed:2250ms]
warmup: 4s
duration: 30s
faults:
  - { fault: crash, node: n1, at: 22s }
  - { fault: loss, rate: 100%, from: n2, to: observer, at: 8s, for: 4s }
thresholds:
  detection_time: p(50) < 3s
  false_positives: <= 0
`;

describeInChromium((openPage) => {
  let result: Result;
  let html: string;
  beforeAll(async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'flatline-test-'));
    writeFileSync(join(cwd, 'gate.yaml'), GATE);
    await flatline('run ./gate.yaml --simulate --trials 8 --jobs 1'.split(' '), { cwd });
    result = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8'));
    html = readFileSync(join(cwd, '.flatline/latest/report.html'), 'utf8');
    rmSync(cwd, { recursive: true });
  });

  const readChecks = (page) =>
    page
      .locator('.check-table tbody tr')
      .evaluateAll((rows) =>
        rows.map((row) => [...row.cells].map((cell) => cell.firstChild?.textContent.trim() ?? '')),
      );

  /** Finds a time on the screen from two labels of the axis. */
  async function locate(page, seconds: number): Promise<number> {
    const [a, b] = await page.locator('.trial-timeline .axis text').evaluateAll((labels) =>
      labels.map((label) => {
        const { x, width } = label.getBoundingClientRect();
        return { time: Number(label.textContent), x: x + width / 2 };
      }),
    );
    return a.x + ((seconds - a.time) * (b.x - a.x)) / (b.time - a.time);
  }

  test('one configuration has a table of all checks, one verdict, and no ranking', async () => {
    const { page, problems } = await openPage(html);
    const [{ checks, timelines }] = result.scenarios;
    const detection = checks.find(({ metric }) => metric === 'detection_time').measured.value;
    const at = Number(((timelines[0].moments[0].from - 4000) / 1000).toFixed(2));
    expect(await readChecks(page)).toEqual([
      ['false_positives <= 0', 'fail', '0', '8', 'simulation', `n2 at ${at} s`],
      ['detection_time p(50) < 3s', 'pass', '3 s', formatDurationSpaced(detection), 'simulation', ''],
    ]);
    expect(await page.locator('.ranking, .switches, .charts, .lead').count()).toBe(0);
    expect(problems).toEqual([]);
  });

  test('a check that the twin decided has the values of both', async () => {
    const [scenario] = result.scenarios;
    const check = scenario.checks.find(({ metric }) => metric === 'detection_time');
    const withCheck = (verdict, value) => ({
      ...scenario,
      checks: [{ ...check, verdict, measured: { ...check.measured, value } }],
    });
    const live = { ...withCheck('inconclusive', 2100), cluster: 'live' };
    const decided = concludeWithTwin(live, { kind: 'finished', result: withCheck('pass', 2400) });
    const { page } = await openPage(await htmlOf(withFindings({ ...result, scenarios: [decided] })));
    expect(await readChecks(page)).toEqual([
      ['detection_time p(50) < 3s', 'pass', '3 s', '2.1 s', '2.4 s', 'simulation'],
    ]);
    expect((await page.locator('main').innerText()).match(/passed/g)).toHaveLength(1);
  });

  test.each([1200, 400])(
    'draws and reads the stored times at %i px, also after a link zooms in',
    async (width) => {
      const { page, problems } = await openPage(html);
      await page.setViewportSize({ width, height: 1400 });
      await expect
        .poll(() => page.locator('.chart svg').first().getAttribute('viewBox'))
        .toMatch(width > 400 ? /^0 0 1120/ : /^0 0 368/);
      const lane = result.scenarios[0].timelines[0].lanes.find(({ peer }) => peer === 'n2');
      const toSeconds = (time) => Math.round(time - 4000) / 1000;
      const [from, until] = [lane.suspicions[0].from, lane.suspicions[0].until].map(toSeconds);
      const readBar = () =>
        page.locator('.marks [fill="var(--bad)"]').evaluate((bar) => {
          const { x, y, width, height } = bar.getBBox();
          const { a, e, f } = bar.getScreenCTM();
          return { left: a * x + e, right: a * (x + width) + e, y: y + height / 2 + f };
        });
      const expectBarAtItsTimes = async () => {
        const bar = await readBar();
        expect(Math.abs(bar.left - (await locate(page, from)))).toBeLessThan(1.5);
        expect(Math.abs(bar.right - (await locate(page, until)))).toBeLessThan(1.5);
        return bar;
      };
      const whole = await expectBarAtItsTimes();
      await page.locator('.check-table a').click();
      await expect.poll(() => page.getByLabel('Reset the zoom').isEnabled()).toBe(true);
      const bar = await expectBarAtItsTimes();
      expect(bar.right - bar.left).toBeGreaterThan(3 * (whole.right - whole.left));

      const readout = page.locator('.readout');
      await page.mouse.move((bar.left + bar.right) / 2, bar.y);
      expect(await readout.innerText()).toContain(
        `suspected n2: false positive, from ${from} s to ${until} s`,
      );
      const lost = toSeconds(lane.lost.at(-1));
      await page.mouse.click(await locate(page, lost), bar.y - 19);
      expect(await readout.innerText()).toBe(`n2: lost heartbeat sent, at ${lost} s`);
      await page.keyboard.press('ArrowLeft');
      expect(await readout.innerText()).toBe(`n2: lost heartbeat sent, at ${toSeconds(lane.lost.at(-2))} s`);

      await page.getByLabel('Reset the zoom').click();
      await page.mouse.move(await locate(page, 5), bar.y);
      await page.mouse.down();
      await page.mouse.move(await locate(page, 15), bar.y);
      await page.mouse.up();
      const dragged = await expectBarAtItsTimes();
      expect((dragged.right - dragged.left) / (whole.right - whole.left)).toBeCloseTo(3.4, 0);
      expect(problems).toEqual([]);
    },
  );

  test('the timeline is a still picture without scripts', async () => {
    const { page } = await openPage(html, 'light', { scripts: false });
    expect(await page.locator('.trial-timeline [fill="var(--bad)"]').isVisible()).toBe(true);
  });
});
