/** Checks that every output for people shows rates in the unit that the user wrote. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildTradeoffData } from '../../../reports/charts/tradeoff/data.ts';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { groupScenarios } from '../../judge/scoring/totals/summary.ts';

const SCENARIO = `
heartbeat: { interval: 10s }
duration: 12h
trials: 8
faults: [{ fault: loss, rate: 5% }, { fault: crash, node: senders, every: 1h, for: 3m }]
`;
const HOURLY_RATE = /.{0,60}((per |\/)link-hour|per hour|\d\/h\b)/i;

async function simulate(scenario, flags) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'lossy.yaml': scenario });
  const cli = async (...args) => (await flatline(args, { cwd })).stdout;
  const stdout = await cli(
    'run',
    'lossy.yaml',
    '--simulate',
    ...SINGLE_JOB_FLAGS,
    '-d',
    'fixed:timeout=25s|65s',
    '--out',
    'out',
    ...flags,
  );
  const read = (file) => readFileSync(join(cwd, file), 'utf8');
  return { cli, stdout, read, scenarios: readLatestResult(cwd).scenarios };
}

test('a budget per day gives rates per day, and stored rates stay per hour', async () => {
  const { cli, stdout, read, scenarios } = await simulate(SCENARIO, [
    '--budget',
    '2 per day',
    '--reporter',
    'terminal,html,markdown,json',
  ]);
  expect(scenarios[0]).toMatchObject({
    budget: 2 / 24,
    rateUnit: 'day',
    again: expect.stringContaining('--budget 2/day'),
  });
  // Two losses in a row follow 0.95 × 0.05² of the 360 heartbeats of an hour.
  const perHour = scenarios[0].rows[0].figures.perHour.value;
  expect(perHour).toBeCloseTo(0.855, 0);
  expect(stdout).toContain(` ${Math.round(24 * perHour)} (`);

  const chart = buildTradeoffData(groupScenarios(scenarios)[0]);
  expect([chart.points[0].y.value, chart.views[0].budget]).toEqual([24 * perHour, 2]);

  await cli('report', 'out/latest', '--figure', 'tradeoff', '-o', 'figure.svg');
  for (const text of [
    stdout,
    ...['out/latest/report.html', 'out/latest/summary.md', 'figure.svg'].map(read),
  ]) {
    expect(text).toContain('per link-day');
    expect(text.match(HOURLY_RATE)?.[0]).toBeUndefined();
  }
  expect(await cli('compare', 'out/latest', 'out/latest', '--markdown')).toContain(
    `${Number((24 * perHour).toPrecision(3))}/day`,
  );
});

test('thresholds and targets set the unit too', async () => {
  const { cli, stdout } = await simulate(`${SCENARIO}thresholds: { false_positive_rate: < 60/30d }`, []);
  expect(stdout).toContain('link-month');
  expect(stdout).toMatch(/at least \d{3}\/month/);
  const tuned = await cli(
    'tune',
    'out/latest',
    '-d',
    'fixed',
    '--target',
    'false_positive_rate < 20 per week',
    ...SINGLE_JOB_FLAGS,
  );
  expect(tuned).toMatch(/\d\/week/);
  for (const text of [stdout, tuned]) expect(text.match(HOURLY_RATE)?.[0]).toBeUndefined();
});
