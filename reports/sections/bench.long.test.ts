import { expect, test } from 'vitest';
import { describeInChromium } from '../../harness/dev/testing/browser.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { MARKUP_INJECTION_STRING } from '../../harness/dev/testing/results.ts';
import {
  BENCH_RESULT_SCHEMA_ID,
  type BenchResult,
  type BenchRow,
  type CallTimingStats,
  type DetectorBenchMetrics,
} from '../../harness/judge/bench/result.ts';
import { buildBenchReport } from './bench.ts';

async function benchFiles(given: BenchResult): Promise<Record<string, string>> {
  return renderReportFiles(buildBenchReport(given), ['terminal', 'json', 'csv', 'html']);
}

const timing = (p50: number): CallTimingStats => ({
  samples: 120,
  mean: 1.1 * p50,
  p50,
  p99: 3 * p50,
  moe: 0.1 * p50,
  rme: 9.09,
});
const figures = (p50: number, bytesPerPeer: number, peers = 10_000): DetectorBenchMetrics => ({
  heartbeat: timing(p50),
  suspicion: null,
  state: { bytesPerPeer, peers, heartbeats: 200 },
});

function row(setting: string, window: number | null, measured: DetectorBenchMetrics): BenchRow {
  const label = window === null ? setting : `${setting} window=${window}`;
  const params = { window };
  return { label, setting, detector: setting, title: setting, window, params, ratio: 20, ...measured };
}

const result: BenchResult = {
  schema: BENCH_RESULT_SCHEMA_ID,
  flatline: '0.1.0',
  machine: { platform: 'linux x64', cpu: 'Test CPU', cores: 2, memoryGb: 8, node: '24.0.0' },
  seed: 42,
  beats: 'heartbeats every 100 ms',
  time: 250,
  peers: 10_000,
  batch: 1000,
  baseline: figures(1.25, 48),
  rows: [
    row('fixed', null, figures(1.3, 202)),
    { ...row('phi', 100, figures(27, 1645)), suspicion: timing(377) },
    row('phi', 1000, figures(27.4, 8843, 512)),
    row(MARKUP_INJECTION_STRING, null, figures(40, 0)),
  ],
};

test('prints the machine, the seed, a table that starts with the baseline, and a warning', async () => {
  const { stdout } = await benchFiles(result);
  expect(stdout).toMatch(/^machine +2 × Test CPU, linux x64, Node 24.0.0$/m);
  expect(stdout).toMatch(/; seed 42;/);
  expect(stdout).toMatch(/^ *detector .*\n.* bare loop +1\.3 +1\.0/m);
  expect(stdout).toMatch(/^ *phi window=100 +27\.0 +20\.0 +81\.0 +29\.7 +9\.1% +377\.0 +1645$/m);
  expect(stdout!.replace(/\s+/g, ' ')).toContain(
    'Slow detectors were measured with fewer (phi window=1000: 512)',
  );
  expect(stdout).toContain('compare ratios within one run');
});

test('writes the result as JSON, and one CSV line per row without formulas', async () => {
  const files = await benchFiles(result);
  const lines = files['bench.csv']!.trim().split('\n');
  expect(lines[0]).toMatch(
    /^cpu,node,seed,label,detector,window,params,ratio,heartbeat_ns_p50,heartbeat_ns_p99/,
  );
  expect(lines).toHaveLength(2 + result.rows.length);
  expect(lines[1]).toMatch(/^Test CPU,24\.0\.0,42,baseline,,,\{\},1,1\.25,3\.75,/);
  expect(lines[3]).toContain(',phi window=100,phi,100,');
  expect(JSON.parse(files['bench.json']!)).toEqual(result);
  const formula = { ...result, rows: [row('=1+1', null, figures(1, 1))] };
  expect((await benchFiles(formula))['bench.csv']).toContain(",'=1+1,");
});

describeInChromium((open) => {
  test('draws both charts and the table without console messages or requests', async () => {
    const { page, problems } = await open((await benchFiles(result))['bench.html']!);
    expect(await page.locator('.chart svg').count()).toBe(2);
    expect(await page.locator('tbody tr').count()).toBe(5);
    expect(await page.locator('tbody th', { hasText: MARKUP_INJECTION_STRING }).count()).toBe(1);
    expect(await page.locator('.chart svg path[aria-label*="27.0 ns median"]').count()).toBe(1);
    expect(problems).toEqual([]);
  });

  test('works for detectors without a window, and with the dark colour scheme', async () => {
    const bare = { ...result, rows: result.rows.slice(0, 1) };
    const { page, problems } = await open((await benchFiles(bare))['bench.html']!, 'dark');
    expect(await page.locator('.chart svg').count()).toBe(2);
    expect(problems).toEqual([]);
  });
});
