import { expect, test } from 'vitest';
import type { FaultSpec } from '../../harness/base/model/scenario.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { abbreviateLabels } from '../../harness/judge/scoring/totals/short-names.ts';
import { describeRunConditions } from './conditions.ts';
import { buildRunReport } from './run.ts';

const RUN = buildTimeoutRun({ times: [100] }, { times: [200] });
const OLD_SCENARIO = RUN.scenarios[0]!;
const FAULTS: readonly FaultSpec[] = [
  { fault: 'latency', from: 'n1', to: 'all', at: 0, delay: 40, jitter: 0 },
  { fault: 'loss', from: 'all', to: 'all', at: 0, rate: 0.02 },
  { fault: 'crash', node: ['n2', 'n3'], at: 0, for: 3000, every: { mean: 20_000 } },
  { fault: './faults/brownout.ts', at: 0, depth: 3 },
];
const SCENARIO: ScenarioResult = { ...OLD_SCENARIO, faults: FAULTS, transport: 'oneshot' };

test('names the faults, the transport and the parameters', () => {
  expect(describeRunConditions({ scenarios: [SCENARIO] })).toEqual([
    'Faults: latency (delay 40ms) from n1 to all (one way); loss (rate 2%) on all links; crash of n2 and n3 for 3s every 20s on average; brownout. Lost heartbeats were dropped.',
    'Transport: oneshot, which stands in for UDP.',
    'Parameters: fixed timeout=1s|2s.',
  ]);
});

test.each<[string, ScenarioResult[], string]>([
  ['a result of an earlier version', [OLD_SCENARIO], 'Faults: crash.'],
  [
    'several scenarios',
    [SCENARIO, { ...SCENARIO, id: 'b', name: 'b' }],
    'Faults in 2 scenarios: latency, loss, crash and brownout. Lost heartbeats were dropped.',
  ],
])('names only the kinds of fault for %s', (_, scenarios, faults) => {
  expect(describeRunConditions({ scenarios })[0]).toBe(faults);
});

test('names only the faults if the run compares nothing', () => {
  expect(describeRunConditions({ scenarios: [{ ...SCENARIO, rows: SCENARIO.rows.slice(0, 1) }] })).toEqual([
    expect.stringMatching(/^Faults: /),
  ]);
});

test('the conditions come before the first table, or in the notes below it', async () => {
  const report = buildRunReport({ ...RUN, scenarios: [SCENARIO] });
  const files = await renderReportFiles(report, ['terminal', 'markdown', 'html'], { verbose: true });
  expect(files['stdout']!.split(/^configuration /m)[0]).toContain('Faults: latency');
  expect(files['summary.md']!.split('<details>')[0]).toContain('Faults: latency');
  expect(/<div class="notes">.*?<\/details>/s.exec(files['report.html']!)![0]).toContain('Faults: latency');
});

test('a short name keeps the name of every parameter but a timeout', () => {
  const rows = ['chen alpha=2s', 'chen alpha=4s', 'phi threshold=8', 'fixed timeout=1s'].map((label) => ({
    ...SCENARIO.rows[0]!,
    label,
  }));
  expect(abbreviateLabels(rows)).toEqual(['chen alpha=2s', 'chen alpha=4s', 'phi threshold=8', 'fixed 1s']);
});

test.each([
  [625, 'Faults: latency (delay 250ms).'],
  [25, 'Faults: latency (delay 25ms).'],
])('names the delay that applies if %i ms are limited to 250 ms', (delay, sentence) => {
  const faults = [{ fault: 'latency', at: 0, delay, maxDelay: 250, jitter: 0 }];
  expect(describeRunConditions({ scenarios: [{ ...SCENARIO, faults }] })[0]).toBe(sentence);
});

test.each([
  [604_800_000, '1w'],
  [172_800_000, '2d'],
  [300_000, '5m'],
  [90_500, '90.5s'],
])('writes a period of %d ms as %s', (every, text) => {
  const scenarios = [{ ...SCENARIO, faults: [{ fault: 'pause', at: 0, for: 6000, every }] }];
  expect(describeRunConditions({ scenarios })[0]).toContain(`pause for 6s every ${text}.`);
});
