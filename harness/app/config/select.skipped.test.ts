/** Tests which scenarios a run of a real system skips, and how reports and comparisons treat them. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildRunReport } from '../../../reports/sections/run.ts';
import type { Result } from '../../base/result.ts';
import { normalizeRequestedSystems } from '../../candidates/programs/real-systems.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { renderReportFiles } from '../../dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from '../../dev/testing/results.ts';
import { readBaseline, updateBaseline } from '../../judge/compare/baseline.ts';
import { pairScenariosAndRows } from '../../judge/compare/pairs.ts';
import { resultToComparisonSide } from '../../judge/compare/result.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { planRun } from './select.ts';
import { selectShard } from './shards.ts';

function planWithSystem(...named: readonly (string | ScenarioInput)[]) {
  const systems = normalizeRequestedSystems({ written: ['redis-sentinel'], where: 'test' });
  return planRun(undefined, { named, systems });
}

const STALL = { name: 'stall', duration: '10s', faults: [{ fault: 'stall', node: 'n1', for: '1s' }] };

test('an unsupported fault and too few nodes skip a scenario, in every shard', async () => {
  const plan = await planWithSystem('crash', STALL as ScenarioInput, 'split');
  expect(plan.scenarios.map(({ id }) => id)).toEqual(['crash']);
  expect(plan.skipped?.map(({ id, reason }) => [id, reason])).toEqual([
    ['stall', expect.stringContaining('cannot block a thread')],
    ['split', expect.stringContaining('needs 10 nodes')],
  ]);
  expect(selectShard(plan, { index: 2, count: 2 }).skipped).toEqual(plan.skipped);
});

test('a run with nothing left fails', async () => {
  await expect(planWithSystem(STALL as ScenarioInput)).rejects.toMatchObject({ code: 'invalid-scenario' });
  await expect(planWithSystem(STALL as ScenarioInput, 'split')).rejects.toMatchObject({
    code: 'unsupported',
  });
});

test.each([
  { ...STALL, warmupp: '1s' },
  { ...STALL, faults: [...STALL.faults, { fault: 'crash', node: 'n77' }] },
  {
    topology: { shape: 'star', senders: 9 },
    duration: '9s',
    faults: [{ fault: 'crash', node: 'n9' }],
    sed: 1,
  },
])('a typo in a scenario that cannot apply is an error: %j', async (scenario) => {
  await expect(planWithSystem('crash', scenario as ScenarioInput)).rejects.toMatchObject({
    code: 'invalid-scenario',
  });
});

test('without a real system, an unsupported fault is an error', async () => {
  await expect(planRun(undefined, { named: ['crash', 'clock-jump'] })).rejects.toMatchObject({
    code: 'invalid-scenario',
  });
});

const [CRASH] = SAMPLE_RESULT_WITH_CHECKS.scenarios;
const WITH_SKIP: Result = {
  ...SAMPLE_RESULT_WITH_CHECKS,
  scenarios: [CRASH!],
  skipped: [{ id: 'stall', title: 'stall', name: 'stall', reason: 'no <stall>' }],
};

test('reports count the skipped scenarios in their headline, and give the reason', async () => {
  const files = await renderReportFiles(buildRunReport(WITH_SKIP), ['terminal', 'markdown', 'junit']);
  expect(files['stdout']).toMatch(/^Skipped 1 of 2 scenarios\./m);
  expect(files['summary.md']!.split('\n')[0]).toContain('Skipped 1 of 2 scenarios.');
  expect(files['stdout']).toContain('Skipped stall: no <stall>');
  expect(files['junit.xml']).toContain('name="stall (real)" tests="1" failures="0" errors="0" skipped="1"');
  expect(files['junit.xml']).toContain('<skipped message="no &#60;stall&#62;"');
});

test('a comparison refuses a newly skipped scenario, until the baseline is updated', () => {
  const both = { ...SAMPLE_RESULT_WITH_CHECKS, scenarios: [CRASH!, { ...CRASH!, title: 'stall' }] };
  const before = resultToComparisonSide(both, 'before', 'run');
  const after = resultToComparisonSide(WITH_SKIP, 'after', 'run');
  const options = { unpaired: false, pairs: [] };
  expect(() => pairScenariosAndRows(before, after, options)).toThrow(
    expect.objectContaining({ code: 'not-comparable' }),
  );
  expect(pairScenariosAndRows(after, after, options)).toHaveLength(1);
  const file = join(createTestFolder(), 'flatline-baseline.json');
  updateBaseline(file, before);
  updateBaseline(file, after);
  expect(readBaseline(file).scenarios.map(({ name }) => name)).toEqual(['crash']);
});
