/** Tests that every part of a report names the same configurations in a tie. */

import { expect, test } from 'vitest';
import type { Result } from '../../harness/base/result.ts';
import { HOUR } from '../../harness/base/util/units.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { buildTradeoffData } from '../charts/tradeoff/data.ts';
import { createRunPage } from '../html/run/page.ts';
import { renderPrice } from '../html/run/price.ts';
import { buildRankedTables } from '../sections/ranked-table.ts';
import { describeFindings, formatRunHeadline } from './index.ts';

/** `fixed 1s` is faster, but has 1.1 false positives per link-hour. */
const UNDECIDED = [
  { times: [100, 110, 120], hours: 24, falsePositives: 27 },
  { times: [200, 210, 220], hours: 24 },
];
const EQUALLY_FAST = [
  { times: [200, 210, 220], hours: 24 },
  { times: [201, 211, 221], hours: 24 },
];

function buildRun(settings, intervals?: number[]): Result {
  const run = buildTimeoutRun(...settings);
  const phases = [{ name: 'main', from: 0, until: 12 * HOUR, score: true }];
  const scenario = { ...run.scenarios[0]!, cluster: 'simulated', phases, budget: 1 } as const;
  const scenarios = intervals?.map((interval) => ({
    ...scenario,
    id: `crash.${interval}`,
    interval,
    sweep: { intervals, written: 100 },
  })) ?? [scenario];
  return { ...run, scenarios, findings: deriveFindings({ ...run, scenarios }) };
}

const TIE = 'fixed 1s and fixed 2s';

test.each([
  ['one interval', buildRun(EQUALLY_FAST)],
  ['a sweep of intervals', buildRun(EQUALLY_FAST, [100, 200])],
])('the headline and the table name both configurations, with %s', (_, run) => {
  expect(formatRunHeadline(run)).toContain(`: ${TIE}, which tie (`);
  expect(describeFindings(run)[0]!.more).toMatch(/^fixed \ds detected/);
  const [table] = buildRankedTables(groupScenarios(run.scenarios)[0]!);
  expect(table!.rows.map(({ mark }) => mark)).toEqual(['winner', 'winner']);
});

test('the rings show a tie', () => {
  const group = groupScenarios(buildRun(EQUALLY_FAST).scenarios)[0]!;
  const [tie] = buildTradeoffData(group).views;
  expect(tie!.choices).toEqual([
    { id: 'fixed timeout=1s', note: 'tied with fixed 2s' },
    { id: 'fixed timeout=2s' },
  ]);
});

test('a faster configuration near the budget is undecided, and ties with nothing', () => {
  const run = buildRun(UNDECIDED);
  expect(formatRunHeadline(run)).toMatch(/^Fastest proven: fixed 2s .* fixed 1s is faster, but undecided\.$/);
  const group = groupScenarios(run.scenarios)[0]!;
  const looser = groupScenarios([{ ...run.scenarios[0]!, budget: 10 }])[0]!;
  const choices = buildTradeoffData(group, [group, looser]).views.map((view) =>
    view.choices.map(({ id }) => id),
  );
  expect(choices).toEqual([['fixed timeout=2s'], ['fixed timeout=1s']]);
});

test('a tie gives the price of each winner', () => {
  const run = buildRun([
    { times: [100, 110, 330], hours: 24 },
    { times: [50, 60, 440], hours: 24 },
    { times: [290, 295, 300], hours: 24 },
  ]);
  const { text, caveats } = describeFindings(run)[0]!;
  expect(text).toContain(`${TIE}, which tie`);
  expect(caveats).toMatch(/fixed 1s is .* a max 10% longer\. fixed 2s is .* a max 47% longer\./);
  const price = renderPrice(createRunPage(run).own.groups[0]).text.replace(/(<[^>]+>)+/g, '|');
  expect(price).toMatch(/\|fixed 1s\|0\.18 s\|.*\|fixed 2s\|0\.18 s\|.*\|fixed 3s\|0\.29 s\|/s);
});
