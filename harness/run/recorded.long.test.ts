import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { builtInReporters } from '../../reports/index.ts';
import { buildRunReport } from '../../reports/sections/run.ts';
import { formatRunListText } from '../app/cli/run-list.ts';
import { silentProgress } from '../base/progress.ts';
import { pickReproducibleFields } from '../base/result/reproducible.ts';
import type { ScenarioResult } from '../base/result.ts';
import { parseDetectorFlag } from '../candidates/loading/parse.ts';
import { flatline } from '../dev/testing/cli.ts';
import {
  createTestFolder,
  SMALL_TEST_SCENARIO,
  selectProjectScenariosAndTraces,
  simulateAndWriteResult,
  writeTestConfigFile,
  writeTestFiles,
} from '../dev/testing/projects.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  generateSmallLossyTrace,
  writeTestTrace,
} from '../dev/testing/traces.ts';
import { computeTradeoffCurves } from '../operations/tune/judge/curves.ts';
import { decideExitCode } from './exit-code.ts';
import { mergeRuns } from './merge.ts';
import type { RunOutcome } from './request.ts';
import { runPlanned } from './run.ts';

const FAST = 'fixed timeout=500ms';
const SLOW = 'fixed timeout=2s';
const wan = { name: 'wan', traces: ['*.fltrace'], detectors: ['fixed:timeout=500ms|2s'] };
const quiet = { stop: new AbortController().signal, progress: () => undefined };

/** Creates a test directory with a trace and a config file. */
function folderWith(project: object, more: object = {}): string {
  const folder = createTestFolder();
  writeTestTrace(join(folder, 'office.fltrace'), generateSmallLossyTrace(3000));
  writeTestConfigFile(folder, { projects: [{ ...wan, ...project }], ...more });
  return folder;
}

describe('a project of traces', () => {
  let known: RunOutcome | undefined;

  /** Returns the outcome of a run that is executed once and shared by all tests. */
  async function completedOnce(): Promise<{ outcome: RunOutcome; office: ScenarioResult }> {
    known ??= await once();
    const [office] = known.result.scenarios;
    return { outcome: known, office: office! };
  }

  async function once(): Promise<RunOutcome> {
    const folder = folderWith({
      thresholds: {
        [`detection_time{detector:${FAST}}`]: ['p(50) < 1s', 'p(99.9) < 1h'],
        [`detection_time{detector:${SLOW}}`]: { limit: 'p(50) < 1s', level: 'warn' },
        [`false_positive_rate{detector:${SLOW}}`]: '< 1/h',
        false_positives: '<= 1000',
      },
    });
    return simulateAndWriteResult(
      [],
      folder,
      undefined,
      (await selectProjectScenariosAndTraces(folder)).traces,
    );
  }

  test('checks thresholds like a scenario', async () => {
    const { office } = await completedOnce();
    expect(office).toMatchObject({
      id: 'wan.office',
      title: 'wan › office',
      cluster: 'recorded',
      project: 'wan',
      state: 'complete',
      topology: '1 sender → 1 observer',
      interval: 100,
      seed: 7,
      invalid: [],
      again: expect.stringMatching(/ run office --project wan$/),
    });
    expect(office.checks.map(({ condition, row, verdict }) => [condition, row, verdict])).toEqual([
      [`detection_time{detector:${FAST}} p(50) < 1s`, FAST, 'pass'],
      [`detection_time{detector:${FAST}} p(99.9) < 1h`, FAST, expect.stringMatching(/pass|inconclusive/)],
      ['false_positives <= 1000', FAST, 'pass'],
      [`detection_time{detector:${SLOW}} p(50) < 1s`, SLOW, 'fail'],
      [`false_positive_rate{detector:${SLOW}} < 1/h`, SLOW, 'inconclusive'],
      ['false_positives <= 1000', SLOW, 'pass'],
    ]);
    expect(office.checks[0]).toMatchObject({
      where: expect.stringMatching(/flatline\.config\.ts, projects\[0\]\.thresholds\.detection_time.*\[0\]$/),
      measured: { unit: 'ms', limit: 1000, metric: 'detection_time_p50' },
    });
  });

  test('sets the exit code like a scenario', async () => {
    const { outcome, office } = await completedOnce();
    const { result } = outcome;
    const exit = (level: 'warn' | 'fail', inconclusive: 'warn' | 'fail'): number => {
      const checks = office.checks.map((check) => ({ ...check, level }));
      return decideExitCode({ ...result, inconclusive, scenarios: [{ ...office, checks }] }, undefined);
    };
    expect([exit('warn', 'fail'), exit('fail', 'warn')]).toEqual([0, 1]);
    expect([outcome.exit, decideExitCode({ ...result, inconclusive: 'fail' }, undefined)]).toEqual([0, 2]);
  });

  test('has the same figures as a curve, and no others', async () => {
    const { office } = await completedOnce();
    const curves = await computeTradeoffCurves({
      detectors: [],
      from: [FAST, SLOW].map(asTyped),
      traces: [{ file: 'x', trace: generateSmallLossyTrace(3000) }],
      systems: [],
      thresholds: 2,
      folder: '.',
      jobs: 1,
      cache: undefined,
      ...quiet,
    });
    for (const [
      i,
      { falsePositives, rate, accuracy, falsePositiveDuration, detection },
    ] of curves.traces[0]!.today.entries()) {
      const { metrics } = office.rows[i]!;
      expect(metrics['false_positives']!.value).toBe(falsePositives);
      expect(metrics['false_positive_rate']).toEqual(rate);
      expect(metrics['query_accuracy']!.value).toBe(accuracy);
      expect(metrics['false_positive_duration']!.value).toBe(falsePositiveDuration);
      expect(metrics['detection_time_mean']).toMatchObject({
        value: detection.mean,
        ...detection.intervals?.['mean'],
      });
      expect(metrics['detection_time_p99']).toMatchObject({
        value: detection.p99,
        ...detection.intervals?.['p99'],
      });
      expect(metrics['missed']).toEqual({ value: null });
    }
    expect(office.rows[0]!.metrics['observed_time']!.value! * 3_600_000).toBeCloseTo(
      curves.traces[0]!.observedTime,
      3,
    );
    expect(office.rows[0]!.metrics['false_positives']!.value).toBeGreaterThan(0);
  });

  test('is shown by every reporter, without sections for trials', async () => {
    const { result } = (await completedOnce()).outcome;
    const outputs = await Promise.all(
      Object.values(builtInReporters).map(async (reporter) =>
        reporter.render(buildRunReport(result), { color: false, width: 200, verbose: true }),
      ),
    );
    const texts = outputs.flatMap((files) => Object.values(files));
    const text = texts.join('\n');
    expect(text).toMatch(/would\s+detect a crash in 0\.46 s \(p50\)/);
    expect(text).toContain('recorded · 1 sender → 1 observer · a heartbeat every 100 ms · 5 min');
    expect(text).toMatch(/to decide +record a trace of about [\d.]+h/);
    expect(text).not.toMatch(/>(sender CPU|false positives in stalls)[^<]*<\/th>/);
  });
});

function asTyped(label: string) {
  const written = label.replace(' ', ':');
  return { use: parseDetectorFlag(written), written };
}

test.each([
  ['> 99%', ['inconclusive', 'pass']],
  ['> 99.99%', ['inconclusive', 'inconclusive']],
])(
  'query_accuracy %s: a setting with a false positive is not surer than one without any',
  async (threshold, verdicts) => {
    const folder = folderWith({
      detectors: ['fixed:timeout=25s|65s'],
      thresholds: { query_accuracy: [threshold] },
    });
    // The trace covers 72 hours, and contains a single gap of one minute.
    const beats = buildSteadyHeartbeats(25_920, 10_000, (seq) => (seq > 9000 && seq < 9006 ? null : 20));
    const calm = buildTestTrace([buildTestObservation(beats)], { about: { interval: 10_000 } });
    writeTestTrace(join(folder, 'office.fltrace'), calm);
    const { result } = await simulateAndWriteResult(
      [],
      folder,
      undefined,
      (await selectProjectScenariosAndTraces(folder)).traces,
    );
    const [office] = result.scenarios;
    expect(office!.rows.map(({ metrics }) => metrics['false_positives']!.value)).toEqual([1, 0]);
    expect(office!.checks.map((check) => check.verdict)).toEqual(verdicts);
  },
);

test('shards run each trace once, and merge to the whole run', async () => {
  const folder = folderWith({ detectors: ['fixed'] });
  copyFileSync(join(folder, 'office.fltrace'), join(folder, 'home.fltrace'));
  writeTestFiles(folder, { 'a.yaml': { ...SMALL_TEST_SCENARIO, trials: 2 } });
  writeTestConfigFile(folder, {
    projects: [
      { ...wan, detectors: ['fixed'] },
      { name: 'virtual', cluster: 'simulated', scenarios: ['a.yaml'] },
    ],
  });
  const { scenarios, traces } = await selectProjectScenariosAndTraces(folder);
  const whole = await simulateAndWriteResult(scenarios, folder, undefined, traces);
  const parts: RunOutcome[] = [];
  for (const index of [1, 2])
    parts.push(await simulateAndWriteResult(scenarios, folder, { index, count: 2 }, traces));
  const counts = parts.map(
    ({ result }) => result.scenarios.filter(({ cluster }) => cluster === 'recorded').length,
  );
  expect(counts).toEqual([1, 1]);
  const merged = await mergeRuns({
    folders: parts.map(({ run }) => run.folder),
    out: folder,
    stop: quiet.stop,
    say: () => undefined,
  });
  expect(pickReproducibleFields(merged.result)).toEqual(pickReproducibleFields(whole.result));
  expect(whole.result.scenarios.map(({ title }) => title)).toEqual([
    'virtual › a',
    'wan › home',
    'wan › office',
  ]);
  const others = traces.map((trace) => ({ ...trace, wrote: 'other' }));
  const odd = await simulateAndWriteResult(scenarios, folder, { index: 2, count: 2 }, others);
  await expect(
    mergeRuns({
      folders: [parts[0]!, odd].map(({ run }) => run.folder),
      out: folder,
      stop: quiet.stop,
      say: () => undefined,
    }),
  ).rejects.toThrow(/differ in the heartbeats, detectors or checks of wan › home/);
  // The directory of an earlier run can be used as a trace too.
  const other = folderWith({ traces: [whole.run.folder] });
  expect((await selectProjectScenariosAndTraces(other)).traces.map(titled)).toEqual(['wan › virtual.a']);
});

function titled({ title }: { readonly title: string }): string {
  return title;
}

test('a detector that throws fails its checks without affecting others', async () => {
  const folder = folderWith({ detectors: ['./odd.ts', 'fixed'], thresholds: { false_positives: '<= 1000' } });
  const index = new URL('../index.ts', import.meta.url).href;
  writeTestFiles(folder, {
    'odd.ts': `import { defineDetector, z } from '${index}';
export default defineDetector({ name: 'odd', title: 'odd', cite: 'a test', rule: 'throws', params: {},
  create: () => ({ heartbeat(at, seq) { if (seq > 500) throw new Error('oops'); return at + 500; } }), grid: () => ({}) });`,
  });
  writeTestTrace(join(folder, 'office.fltrace'), generateSmallLossyTrace(3000, 7, { sendTimes: 'unknown' }));
  const { traces } = await selectProjectScenariosAndTraces(folder);
  const { result, exit } = await simulateAndWriteResult([], folder, undefined, traces);
  expect(result.scenarios[0]!.warnings.map(({ id }) => id)).toEqual(['send-times']);
  expect(result.scenarios[0]!.rows.map(({ error }) => error)).toEqual(['oops', undefined]);
  expect(result.scenarios[0]!.checks.map(({ verdict }) => verdict)).toEqual(['fail', 'pass']);
  expect(exit).toBe(64);
});

test('a stopped run omits traces without results', async () => {
  const folder = folderWith({});
  const { result, exit } = await runPlanned({
    ...(await selectProjectScenariosAndTraces(folder)),
    inconclusive: 'warn',
    out: folder,
    stop: AbortSignal.abort(),
    progress: silentProgress,
  });
  expect([result.state, result.scenarios, exit]).toEqual(['interrupted', [], 130]);
});

test('flatline run lists traces, reports progress and sets the exit code', async () => {
  const cwd = folderWith({ thresholds: { detection_time: 'p(50) < 1s' } });
  expect(formatRunListText(await selectProjectScenariosAndTraces(cwd))).toMatchInlineSnapshot(`
    "wan › office  5m recorded, 2890 heartbeats, 2 configurations

    recorded: 1 trace, 2890 heartbeats"
  `);
  const { exitCode, stderr, stdout } = await flatline(['run', '--project', 'wan'], { cwd });
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/^✓ wan › office: replayed 5m\nreport: /);
  expect(stdout).toMatch(/^FAIL {2}wan › office › fixed 2s: detection_time p\(50\) < 1s /m);
});
