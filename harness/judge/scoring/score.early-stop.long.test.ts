import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { silentProgress } from '../../base/progress.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import type { RunOutcome } from '../../run/request.ts';
import { runPlanned } from '../../run/run.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../trace/run-traces.ts';

/**
 * Returns a scenario in which two consecutive lost heartbeats cause a false positive, about 300 times per
 * link-hour.
 */
function lossy(limit: string, more: Partial<ScenarioInput> = {}): ScenarioInput {
  return {
    description: 'a test of early stopping',
    topology: { shape: 'star', senders: 2 },
    heartbeat: { interval: '100ms' },
    warmup: '1s',
    phases: [{ name: 'loss', for: '20s', faults: [{ fault: 'loss', rate: '10%' }] }],
    detectors: [{ use: 'fixed', with: { timeout: '250ms' } }],
    trials: 16,
    thresholds: { false_positive_rate: { limit, abortOnFail: true } },
    ...more,
  };
}

async function completed(
  input: ScenarioInput,
  { seed = 42, jobs = 1, folder = createTestFolder() } = {},
): Promise<RunOutcome> {
  const path = join(folder, 'lossy.yaml');
  writeFileSync(path, JSON.stringify(input));
  const scenarios = [{ ...(await loadScenario(path, SIMULATED_CAPABILITIES, { seed })), jobs }];
  const stop = new AbortController().signal;
  const how = {
    inconclusive: 'warn',
    out: folder,
    stop,
    progress: silentProgress,
  } as const;
  return runPlanned({ scenarios, ...how });
}

/** Returns the parts of a run's outcome that must not depend on the number of threads. */
function comparable({ result, run: { folder } }: RunOutcome): unknown {
  const traces = join(folder, 'traces');
  const scenarios = result.scenarios.map(({ file: _, again: __, checks, ...rest }) => ({
    ...rest,
    checks: checks.map(({ where: ___, ...check }) => check),
  }));
  return {
    scenarios,
    traces: readdirSync(traces).map((name) => [name, readFileSync(join(traces, name), 'hex')]),
  };
}

test('stops a scenario after few trials if a threshold clearly fails, whatever the number of threads', async () => {
  // Traces contain the path of the scenario file, so the runs to compare must share a directory.
  const folder = createTestFolder();
  const first = await completed(lossy('< 20/h'), { folder });
  const second = await completed(lossy('< 20/h'), { folder, jobs: 2 });
  const [scenario] = first.result.scenarios;
  expect(scenario).toMatchObject({
    state: 'complete',
    cutShort: { condition: 'false_positive_rate < 20/h', row: 'fixed timeout=250ms' },
    checks: [{ verdict: 'fail' }],
  });
  const { planned, completed: count } = scenario!.trialCount;
  expect([planned, scenario!.cutShort!.trials]).toEqual([16, count]);
  expect([1, 2, 4]).toContain(count);
  const trace = new ScenarioTraceReader(scenarioTracePath(first.run.folder, scenario!.id));
  expect([...trace.trials()]).toHaveLength(count);
  expect(trace.earlyStop).toEqual(scenario!.cutShort);
  expect(first.exit).toBe(1);
  expect(comparable(second)).toEqual(comparable(first));
});

test('runs all trials without abortOnFail, and exits with 0 if the threshold is only a warning', async () => {
  const whole = await completed(
    lossy('< 20/h', { trials: 3, thresholds: { false_positive_rate: '< 20/h' } }),
  );
  expect(whole.result.scenarios[0]).toMatchObject({ trialCount: { planned: 3, completed: 3 } });
  expect(whole.result.scenarios[0]!.cutShort).toBeUndefined();
  const thresholds = { false_positives: { limit: '<= 0', abortOnFail: true, level: 'warn' } } as const;
  const warned = await completed(lossy('< 20/h', { thresholds }));
  expect(warned.result.scenarios[0]!.cutShort).toMatchObject({ condition: 'false_positives <= 0' });
  expect(warned.exit).toBe(0);
});

test('stops at most one of twelve runs whose true rate is at the threshold', async () => {
  const stopped: number[] = [];
  for (let seed = 1; seed <= 12; seed++) {
    const { result } = await completed(lossy('< 330/h', { trials: 9 }), { seed });
    if (result.scenarios[0]!.cutShort) stopped.push(seed);
  }
  expect(stopped.length).toBeLessThanOrEqual(1);
});
