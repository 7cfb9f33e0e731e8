/** Tests that the table and the headline give one ranking. */
import { expect, test } from 'vitest';
import { detectors } from '../../detectors/index.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { formatRunHeadline } from '../findings/index.ts';
import { buildRankedTables } from './ranked-table.ts';

/** Builds a run of ten links, with a budget of one false positive per link-hour. */
function buildRun(byDetector) {
  const run = buildTimeoutRun(...Object.values(byDetector));
  const [scenario] = run.scenarios;
  const rows = Object.keys(byDetector).map((label, i) => ({ ...scenario.rows[i], label, detector: label }));
  const scenarios = [{ ...scenario, rows, links: [], linksLeftOut: 10 }];
  return { ...run, scenarios, findings: deriveFindings({ ...run, scenarios }) };
}

const fixed = { times: [4000, 4000, 4000, 4000] };
const phi = { times: [1000, 1000, 1000, 5000], falsePositives: 5 };
const eager = { times: [500, 500, 500, 500], falsePositives: 2500 };
const chen = { times: [3500, 3500, 3500, 3500] };

test('the winner is first, and a faster one that is over the budget is last', () => {
  const [{ rows }] = buildRankedTables(groupScenarios(buildRun({ eager, fixed, phi, chen }).scenarios)[0]);
  expect(
    rows.map(({ cells: [name, mean, tail, rate, , cluster] }) => [
      name.text,
      mean.bar,
      tail.text,
      rate.mark,
      cluster.text,
    ]),
  ).toEqual([
    ['phi', 0.5, '5.00 s', undefined, 'one in 2 h'],
    ['chen', 0.875, '3.50 s', undefined, 'none in 10 h'],
    ['fixed', 1, '4.00 s', undefined, 'none in 10 h'],
    ['eager', 0.125, '0.50 s', '!', 'one in 14 s'],
  ]);
});

test.each([
  [
    { eager, fixed, phi, chen },
    'It detects crashes 50% sooner than a fixed timeout, but its slowest detections take 25% longer.',
  ],
  [{ fixed, chen }, 'It detects crashes 13% sooner than a fixed timeout.'],
  [
    { fixed, chen: { ...chen, falsePositives: 40 } },
    'sooner than a fixed timeout, but it had 40 false positives instead of none.',
  ],
  [{ phi, eager }, 'eager detects crashes 75% sooner, but had 500 times as many false positives.'],
])('the headline states the difference and its price: %#', (detectors, expected) => {
  expect(formatRunHeadline(buildRun(detectors))).toContain(expected);
});

test('in a short run, what is known to exceed the budget could not be the best', () => {
  const over = { ...phi, hours: 0.05, falsePositives: 3 };
  expect(buildRun({ phi: over, fixed: { ...fixed, hours: 0.05 } }).findings[0]).toMatchObject({
    kind: 'too short to choose',
    candidates: ['fixed'],
  });
  expect(buildRun({ phi: over, chen: { ...over, falsePositives: 5 } }).findings[0].kind).toBe(
    'nobody without false positives',
  );
});

test('a built-in detector that was named without values shows them', () => {
  const [scenario] = buildRun({ fixed }).scenarios;
  const rows = [{ ...scenario.rows[0], title: detectors.fixed.title, params: { timeout: 1000 } }];
  const [table] = buildRankedTables(groupScenarios([{ ...scenario, rows }])[0]);
  expect(table.rows[0].cells[0]).toEqual({ text: 'fixed', detail: '-d fixed:timeout=1s' });
});

test('with an undetected crash, the longest detection time is only a lower bound', () => {
  const [scenario] = buildRun({ fixed }).scenarios;
  const [row] = scenario.rows;
  const rows = [{ ...row, figures: { ...row.figures, unnoticed: 1 } }];
  const [table] = buildRankedTables(groupScenarios([{ ...scenario, rows }])[0]);
  expect(table.rows[0].cells[2].text).toBe('> 4.00 s');
});
