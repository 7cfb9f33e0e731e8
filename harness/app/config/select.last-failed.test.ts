import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { createTestProjectFolder, loadTestProjectConfig } from '../../dev/testing/projects.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { formatScenarioRefTitle, resolveScenarioRefs, type ScenarioSelection } from './projects.ts';
import { planScenarioRefs, selectLastFailed } from './select.ts';

const passed = { ...SAMPLE_RUN_RESULT.scenarios[0]!, invalid: [], checks: [], state: 'complete' as const };
const check = { condition: 'x', kind: 'threshold', where: 'y', row: 'phi', phase: null, why: '' } as const;

function lastRun(...scenarios: Partial<Result['scenarios'][number]>[]): Result {
  return {
    ...SAMPLE_RUN_RESULT,
    scenarios: scenarios.map((overrides) => ({
      ...passed,
      cluster: 'simulated',
      project: 'virtual',
      ...overrides,
    })),
  };
}

async function refs(wanted: Partial<ScenarioSelection> = {}) {
  return resolveScenarioRefs(await loadTestProjectConfig(createTestProjectFolder()), {
    named: [],
    ...wanted,
  });
}

test('repeats scenarios that did not pass, with their seeds', async () => {
  const failed = selectLastFailed(
    await refs(),
    lastRun(
      { name: 'a', title: 'virtual › a', seed: 7, invalid: ['a delivery was missed'] },
      { name: 'b', title: 'virtual › b', seed: 7 },
      { name: 'crash', title: 'virtual › crash, seed 8', seed: 8, state: 'failed' },
      { name: 'crash', title: 'virtual › crash, seed 9', seed: 9 },
    ),
  );
  const { scenarios } = await planScenarioRefs(failed, { trials: 1 });
  expect(scenarios.map(({ id, seed }) => [id, seed])).toEqual([
    ['virtual.a', 7],
    ['virtual.crash.s8', 8],
  ]);
});

test('repeats failed checks, but not failed warnings', async () => {
  const all = await refs({ projects: ['virtual'] });
  const failed = (level: 'fail' | 'warn') =>
    selectLastFailed(all, lastRun({ name: 'a', seed: 1, checks: [{ ...check, level, verdict: 'fail' }] }));
  expect(failed('fail').map(formatScenarioRefTitle)).toEqual(['virtual › a']);
  expect(failed('warn')).toEqual([]);
});

test('repeats inconclusive checks only if they failed the run', async () => {
  const all = await refs({ projects: ['virtual'] });
  const inconclusive = { ...check, level: 'fail', verdict: 'inconclusive' } as const;
  const failed = (policy: Result['inconclusive']) =>
    selectLastFailed(all, { ...lastRun({ name: 'a', checks: [inconclusive] }), inconclusive: policy });
  expect(failed('fail').map(formatScenarioRefTitle)).toEqual(['virtual › a']);
  expect(failed('warn')).toEqual([]);
});

test('repeats scenarios with a detector that threw', async () => {
  const rows = [{ ...passed.rows[0]!, error: 'oops' }];
  const failed = selectLastFailed(await refs({ projects: ['virtual'] }), lastRun({ name: 'b', rows }));
  expect(failed.map(formatScenarioRefTitle)).toEqual(['virtual › b']);
});

test('uses the cluster of the last run, unless a project or a flag chooses one', async () => {
  const named = await resolveScenarioRefs(undefined, { named: ['crash'] });
  const { project: _, ...failed } = lastRun({ name: 'crash', state: 'failed' }).scenarios[0]!;
  const last = { ...SAMPLE_RUN_RESULT, scenarios: [failed] };
  expect(selectLastFailed(named, last).map(({ cluster }) => cluster)).toEqual(['simulated']);
  expect(() => selectLastFailed(named, last, 'live')).toThrow(
    expect.objectContaining({ code: 'conflicting-options', where: 'flag --last-failed' }),
  );
});

test('throws if only other scenarios failed, and names them', async () => {
  const last = lastRun({ name: 'a', title: 'virtual › a', state: 'failed' });
  const selected = await refs({ named: ['b'] });
  expect(() => selectLastFailed(selected, last)).toThrow(
    expect.objectContaining({
      code: 'conflicting-options',
      where: 'flag --last-failed',
      fix: expect.stringContaining('virtual › a'),
    }),
  );
});
