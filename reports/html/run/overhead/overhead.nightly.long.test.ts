import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { MeasuredOverhead } from '../../../../harness/base/measured.ts';
import type { Result } from '../../../../harness/base/result.ts';
import { describeInChromium } from '../../../../harness/dev/testing/browser.ts';
import { flatline, readLatestResult } from '../../../../harness/dev/testing/cli.ts';
import { keepOverheadMeasurement } from '../../../../harness/dev/testing/overhead.ts';
import { renderReportFiles } from '../../../../harness/dev/testing/reports.ts';
import { countClusterLinks } from '../../../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { buildRunReport } from '../../../sections/run.ts';
import { formatByteRate, formatMessageRate, formatRoundedNumber } from '../../../wording/quantities.ts';

keepOverheadMeasurement();

const LOSSY = `topology: { shape: star, senders: 4 }
phases:
  - { name: lossy, for: 10m, faults: [{ fault: loss, rate: 10% }] }
  - { name: crashes, for: 20s, faults: [{ fault: crash, node: senders }] }
`;

interface Ran {
  readonly result: Result;
  readonly terminal: string;
  read(file: string): string;
}

const folder = mkdtempSync(join(tmpdir(), 'flatline-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function run(...args: readonly string[]): Promise<Ran> {
  const cwd = mkdtempSync(join(folder, 'run-'));
  writeFileSync(join(cwd, 'lossy.yaml'), LOSSY);
  const { exitCode, stdout, stderr } = await flatline(['run', ...args, '-o', 'out', '--verbose'], { cwd });
  expect(exitCode, stderr).toBe(0);
  const names = ['report.html', 'summary.md', 'metrics.csv'];
  const files = new Map(names.map((name) => [name, readFileSync(join(cwd, 'out', 'latest', name), 'utf8')]));
  return { result: readLatestResult(cwd), terminal: stdout, read: (file) => files.get(file)! };
}

let sweep: Ran;
let single: Ran;
let patterns: Ran;

beforeAll(async () => {
  const timeouts = 'fixed:timeout=450ms|950ms|2400ms';
  sweep = await run('./lossy.yaml', '--interval', '100ms|250ms', '-d', timeouts, '--simulate', '1h');
  single = await run('./lossy.yaml', '-d', 'fixed:timeout=1s', '--simulate', '10m');
  const pushes = 'push:interval=50ms|250ms';
  patterns = await run('lossy-link', '-p', pushes, '-d', 'fixed:timeout=500ms|1s', '--simulate', '1m');
}, 120_000);

test('no report of a pattern run claims the interval or the star of the scenario', () => {
  for (const report of [patterns.terminal, patterns.read('summary.md'), patterns.read('report.html')]) {
    const text = report.replace(/\s+/g, ' ');
    expect(text.match(/.{0,60}((every|interval of) 100 ms|× heartbeat)/g)).toBeNull();
    expect(text).toContain('push with an interval of 50 ms or 250 ms');
    expect(text).toContain('from a star to all-to-all (10 nodes)');
  }
});

test('a false positive of a pattern is explained with the interval of the pattern', () => {
  const row = patterns.result.scenarios[0]!.rows.find(({ label }) => label.endsWith('=250ms timeout=1s'))!;
  const { interval, silence, cause, heartbeats } = row.longest!.incident;
  expect(interval).toBe(250);
  expect(cause).toEqual({ what: 'lost', count: Math.round(silence! / 250) - 1 });
  const onTime = heartbeats.filter(({ next }) => next! < 300);
  expect(new Set(onTime.map(({ lost }) => lost))).toEqual(new Set([0]));
});

test('the CSV of a pattern run has the interval of each row', () => {
  const [head, ...lines] = patterns.read('metrics.csv').trim().split('\n');
  const column = head!.split(',').indexOf('interval_ms');
  for (const line of lines) expect(line).toContain(`interval=${line.split(',')[column]}ms`);
  expect(lines.length).toBeGreaterThanOrEqual(4);
});

/** Returns the text of a table's visible rows, with each cell's text on one line. */
async function rowsOf(page: Page, table: string): Promise<string[][]> {
  const rows = await page.locator(`${table} tbody tr:visible`).all();
  const cells = await Promise.all(rows.map((row) => row.locator('th, td').allInnerTexts()));
  return cells.map((row) => row.map((cell) => cell.replace(/\s+/g, ' ').trim()));
}

describeInChromium((openPage) => {
  test('has a row for each interval, with its fastest configuration and its traffic', async () => {
    const { page, problems } = await openPage(sweep.read('report.html'));
    const rows = await rowsOf(page, '.links');
    expect(rows.map((row) => [row[0], row[3], row[4], row[5]])).toEqual([
      ['every 100 ms fixed 950ms', 'lossy', '920 B/s 10 msg/s', '91 kB/s 990 msg/s'],
      ['every 250 ms fixed 2400ms', 'lossy', '368 B/s 4 msg/s', '36 kB/s 396 msg/s'],
    ]);
    expect(rows[0]![6]).toMatch(/^9\.1 MB\/s /);
    expect(await page.locator('.links .winner:visible th').innerText()).toContain('every 100 ms');
    expect(problems).toEqual([]);
  });

  test('follows the budget, and keeps 100 nodes, without JavaScript', async () => {
    const { page } = await openPage(sweep.read('report.html'), 'light', { scripts: false });
    expect(await page.getByLabel('Nodes').isVisible()).toBe(false);
    expect(await page.locator('.overhead .say').last().innerText()).toContain(
      '99 per hour in a star and 9,900',
    );
    await page.locator('[id="budget:0"]').check({ force: true });
    const rows = await rowsOf(page, '.links');
    expect(rows.map(([name]) => name)).toEqual(['every 100 ms fixed 450ms', 'every 250 ms fixed 950ms']);
    expect(await page.locator('.overhead .say').last().innerText()).toContain(
      '9,900 per hour in a star and 990,000',
    );
  });

  test('extrapolates to any number of nodes as the other reports do, but not to impossible ones', async () => {
    const { page, problems } = await openPage(single.read('report.html'));
    const { messages } = single.result.scenarios[0]!.rows[0]!.figures.traffic!;
    const field = page.getByRole('spinbutton', { name: 'Nodes' });
    const clusterCells = async () => (await rowsOf(page, '.links'))[0]!.slice(-2);
    for (const nodes of [2, 3, 15, 203, 20_000]) {
      await field.fill(String(nodes));
      const cells = await clusterCells();
      const links = [countClusterLinks('star', nodes), countClusterLinks('all-to-all', nodes)];
      expect(cells.map((cell) => `${cell.split('/s')[0]}/s`)).toEqual(
        links.map((count) => formatByteRate(count * messages * 92)),
      );
      expect(cells[0]).toContain(formatMessageRate(links[0]! * messages));
      expect(await page.locator('.links thead').innerText()).toContain(
        `Star, ${formatRoundedNumber(nodes)} nodes`,
      );
    }
    for (const impossible of ['', '1', '-5', '2.5', '1e99']) {
      await field.fill(impossible);
      expect(await clusterCells()).toEqual(['– –', '– –']);
    }
    expect(problems).toEqual([]);
  });

  test('says that a short run cannot decide the budget, and shows UDP traffic for one configuration', async () => {
    const { page } = await openPage(single.read('report.html'));
    expect((await rowsOf(page, '.links'))[0]![0]).toBe('every 100 ms fixed 1s run too short for this budget');
    expect(await page.locator('.links').innerText()).toContain('920 B/s');
    const wire = await rowsOf(page, '.cards > :first-child');
    expect(wire.map((row) => row.slice(1, 3))).toEqual([
      ['8', '496'],
      ['2', '168'],
      ['1', '92'],
    ]);
  });

  test('shows each configuration’s cost, and why a configuration was not measured', async () => {
    const [short, medium, long] = sweep.result.scenarios[0]!.rows.map(({ label }) => label);
    const measured: MeasuredOverhead = {
      detectors: [
        { label: short!, cpuPerHeartbeat: { value: 2 }, memoryPerPeer: { value: 141 } },
        { label: medium!, cpuPerHeartbeat: { value: 28 }, memoryPerPeer: { value: 11_000 } },
        { label: long!, notMeasured: 'the run was interrupted' },
      ],
    };
    const files = await renderReportFiles({ ...buildRunReport(sweep.result), measured }, ['html']);
    const { page } = await openPage(files['report.html']!);
    const costs = await page.getByRole('region', { name: 'Overhead' }).innerText();
    expect(costs).toMatch(/141 B\s+[\d.]+ ns/);
    expect(costs).toMatch(/11 kB\s+[\d.]+ ns/);
    expect(costs).toContain('not measured for fixed 2400ms: the run was interrupted.');
  });

  test('shows live processes with their CPU as a share of a core', async () => {
    const scenario = single.result.scenarios[0]!;
    const metrics = { observer_cpu_share: { value: 0.026 }, observer_memory: { value: 84.2 } };
    const live: Result = { ...single.result, scenarios: [{ ...scenario, cluster: 'live', metrics }] };
    const { page } = await openPage(
      (await renderReportFiles(buildRunReport(live), ['html']))['report.html']!,
    );
    expect(await rowsOf(page, '.cards > :last-child')).toEqual([['observer every 100 ms', '2.6%', '84 MB']]);
  });

  test('shows each pattern once, per node and by kind of message, without extrapolating', async () => {
    const { page } = await openPage(patterns.read('report.html'));
    expect(await rowsOf(page, '.links')).toEqual([
      [
        'push interval=50ms 10 nodes, interval 50 ms, oneshot',
        '17 kB/s 180 msg/s',
        '12 kB/s',
        'heartbeat: 180',
      ],
      [
        'push interval=250ms 10 nodes, interval 250 ms, oneshot',
        '3.3 kB/s 36 msg/s',
        '2.3 kB/s',
        'heartbeat: 36',
      ],
    ]);
    expect(await page.locator('[data-scale], .overhead input').count()).toBe(0);
  });

  test('does not clip the table of configurations of a pattern run', async () => {
    const { page } = await openPage(patterns.read('report.html'));
    for (const width of [1280, 1110, 768, 390, 320]) {
      await page.setViewportSize({ width, height: 800 });
      const clipped = await page
        .locator('.ranking .scroll')
        .evaluateAll((all) => all.map(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth));
      expect([width, ...new Set(clipped)]).toEqual([width, 0]);
    }
  });

  test.each(['light', 'dark'] as const)('fits every screen without axe findings: %s', async (scheme) => {
    const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core'), 'utf8');
    for (const ran of [sweep, patterns]) {
      const { page } = await openPage(ran.read('report.html'), scheme);
      await page.evaluate(axe);
      for (const width of [320, 390, 768, 1280]) {
        await page.setViewportSize({ width, height: 800 });
        const overflow = await page
          .locator('.overhead')
          .evaluate((element) => element.scrollWidth - element.clientWidth);
        const findings = await page.evaluate(
          `axe.run('.overhead').then(({ violations }) => violations.map(({ id }) => id))`,
        );
        expect({ width, overflow, findings }).toEqual({ width, overflow: 0, findings: [] });
      }
    }
  });
});
