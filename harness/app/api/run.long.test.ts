import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { RunEvent } from '../../../reports/jsonl.ts';
import { defineDetector } from '../../base/detector.ts';
import type { Result } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { keepOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { compare, defineFault, defineReporter, defineScenario, faults, run, tune } from '../../index.ts';
import { groupScenarios } from '../../judge/scoring/totals/summary.ts';

keepOverheadMeasurement();

/** A detector whose timeout is `factor` times the longest gap so far. */
const maxGap = defineDetector({
  name: 'max-gap',
  params: { factor: 3 },
  create({ factor }, { interval }) {
    let last: number | undefined;
    let longest = interval;
    return {
      heartbeat(at) {
        const gap = last === undefined ? interval : at - last;
        // Ignore a gap that exceeded the timeout. Such a gap is an outage, and says nothing about the normal
        // network.
        if (gap < factor * longest) longest = Math.max(longest, gap);
        last = at;
        return at + factor * longest;
      },
    };
  },
});
const strict = maxGap.with({ factor: 2 });
const crash = { scenario: 'crash', simulate: '2m', seed: 42 } as const;

test('compares detectors that are objects, settings of objects, names and files', async () => {
  const file = './detectors/ewma.ts';
  const result = await run({ ...crash, detectors: [maxGap, strict, 'fixed:timeout=300ms', file] });
  const [slow, fast, fixed, own] = [maxGap, strict, 'fixed:timeout=300ms', file].map((detector) =>
    result.candidate(detector),
  );
  expect([slow, fast, fixed, own].map((candidate) => candidate!.label)).toEqual([
    'max-gap',
    'max-gap factor=2',
    'fixed timeout=300ms',
    'ewma',
  ]);
  expect(fast!.detectionTime.p90).toBeLessThan(slow!.detectionTime.p90);
  expect(fast!.detectionTime.p90).toBeGreaterThan(150);
  expect(inspect(fast!.detectionTime)).toContain(`p90: ${fast!.detectionTime.p90}`);
  expect(own!.json.title).toBe('EWMA moments');
  expect(fixed!.detectionTime.estimate('p50')).toMatchObject({ value: fixed!.detectionTime.p50, n: 16_211 });
  expect([fixed!.falsePositives, fixed!.missed, fixed!.accuracy]).toEqual([0, 0, 1]);
  expect(result.passed).toBe(true);
});

test('compares heartbeat patterns', async () => {
  const result = await run({ scenario: 'one-crash', patterns: ['swim', 'ring'], simulate: true, trials: 5 });
  expect(result.candidate('swim').detectionTime.p50).toBeLessThan(9000);
  expect(result.candidate('ring').detectionTime.p50).toBeGreaterThan(9000);
  expect(result.json.findings[0]).toMatchObject({ kind: 'too short to choose', open: 2 });
  expect(result.headline).toMatch(/swim and ring/i);
});

test('a failed threshold of one pattern is explained by its own trials', async () => {
  const { checks } = await run({
    scenario: 'slow-nodes',
    patterns: ['swim', 'gossip'],
    simulate: '2m',
    seed: 7,
    thresholds: { false_positives: '<= 0' },
  });
  expect(checks.map(({ row, verdict }) => [row, verdict])).toEqual([
    ['swim', 'pass'],
    ['gossip', 'fail'],
  ]);
  expect(checks[1]!.likely).toMatch(/^the only false positive followed a pause/);
});

test('a crash that nobody is left to notice counts as missed', async () => {
  // Three neighbours crash together. In a ring, only the next node monitors a peer, so some crashes have no
  // live observer.
  const scenario = 'correlated-crashes';
  const { json } = await run({ scenario, patterns: ['ring', 'push'], simulate: true });
  const { configurations } = groupScenarios(json.scenarios)[0]!;
  const [ring, push] = ['ring', 'push'].map(
    (name) => configurations.find((setting) => setting.name === name)!,
  );
  expect([ring!.crashes, ring!.unnoticed]).toEqual([3, 2]);
  expect([push!.crashes, push!.unnoticed]).toEqual([3, 0]);
  expect(push!.cluster!.knownToAll).toBeGreaterThanOrEqual(push!.typical!);
});

test('rejects detectors that no pattern needs', async () => {
  const useless = run({ scenario: 'one-crash', patterns: ['swim'], detectors: ['phi'], simulate: true });
  await expect(useless).rejects.toMatchObject({ code: 'invalid-value' });
});

test('finds the same as the command line', async () => {
  const detectors = ['phi:threshold=3', 'chen'];
  const { stdout } = await flatline(
    ['run', 'crash', '--simulate', '2m', '--seed', '42', '--json', '-d', ...detectors],
    { cwd: createTestFolder() },
  );
  const { json } = await run({ ...crash, detectors });
  expect(json.scenarios[0]!.rows).toEqual((JSON.parse(stdout) as Result).scenarios[0]!.rows);
});

test('writes nothing without `out`', async () => {
  const cwd = createTestFolder();
  const temporary = createTestFolder();
  vi.stubEnv('TMPDIR', temporary);
  onTestFinished(() => void vi.unstubAllEnvs());
  // Other test files write to the repository meanwhile, so the run gets its own working directory.
  const previous = process.cwd();
  process.chdir(cwd);
  onTestFinished(() => process.chdir(previous));
  const { folder, json } = await run({ ...crash, detectors: ['fixed'] });
  expect([folder, json.report, readdirSync(temporary), readdirSync('.')]).toEqual([
    undefined,
    undefined,
    [],
    [],
  ]);
});

test('writes reports into `out`, also those of your own reporter', async () => {
  const out = createTestFolder();
  const count = defineReporter({
    render: ({ result }) => ({ 'count.txt': String(result.scenarios.length) }),
  });
  const { folder } = await run({
    ...crash,
    detectors: ['fixed'],
    out,
    name: 'mine',
    reporters: ['csv', count],
  });
  expect(folder).toBe(join(out, 'runs', 'mine'));
  expect(readdirSync(folder!).sort()).toEqual([
    'count.txt',
    'metrics.csv',
    'overhead.csv',
    'overhead.json',
    'result.json',
    'run.json',
    'traces',
  ]);
  expect(readFileSync(join(out, 'latest', 'count.txt'), 'utf8')).toBe('1');
});

test('runs scenarios that are objects, with faults that are objects', async () => {
  const outage = defineFault({
    target: 'link',
    params: { down: '1s' },
    faults: ({ down }) => [faults.partition.with({ for: down })],
  });
  const lossy = defineScenario({ name: 'lossy', duration: '20s', faults: [{ fault: 'loss', rate: '20%' }] });
  const cut = defineScenario({
    name: 'cut',
    duration: '20s',
    faults: [outage.with({ down: '2s', from: 'n1', at: '5s', for: '5s' })],
  });
  const result = await run({ scenario: [lossy, cut], detectors: ['fixed:timeout=250ms'], simulate: true });
  const [loss, partition] = ['lossy', 'cut'].map((name) => result.scenario(name).candidate('fixed'));
  expect([loss!.value('false_positives_partition'), partition!.value('false_positives_partition')]).toEqual([
    0, 1,
  ]);
  expect(loss!.falsePositives).toBeGreaterThan(5);
  const broken = defineScenario({ duration: '20s', faults: [{ fault: 'loss', rate: '2' }] });
  await expect(run({ scenario: broken, simulate: true })).rejects.toMatchObject({
    code: 'invalid-scenario',
    message: expect.stringMatching(/^scenario "scenario", faults\[0\]\.rate: /),
  });
});

test('reports progress, and stops when the signal is aborted', async () => {
  const events: RunEvent['event'][] = [];
  const controller = new AbortController();
  const running = run({
    ...crash,
    simulate: '10h',
    jobs: 1,
    detectors: ['fixed'],
    signal: controller.signal,
    onProgress({ event }) {
      if (event === 'trial-ended') controller.abort(new Error('enough'));
      events.push(event);
    },
  });
  await expect(running).rejects.toThrow('enough');
  expect(events.slice(0, 2)).toEqual(['run-started', 'trial-ended']);
  await expect(run({ ...crash, signal: AbortSignal.abort() })).rejects.toThrow('aborted');
  const broken = () => {
    throw new Error('oops');
  };
  await expect(run({ ...crash, onProgress: broken })).rejects.toThrow('oops');
});

test('finds a detector as it was passed, whatever its label is', async () => {
  const folder = createTestFolder();
  const file = join(folder, 'phi.ts');
  const contract = join(packageRoot(), 'harness/base/detector.ts');
  writeFileSync(
    file,
    `import { defineDetector } from '${contract}';
export default defineDetector({ name: 'mine', params: {}, create: () => ({ heartbeat: (at) => at + 700 }) });`,
  );
  const standard = defineDetector({
    name: 'standard',
    params: { timeout: '300ms' },
    create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }),
  });
  const own = [
    standard,
    standard.with({ timeout: 500 }),
    standard.with({ timeout: '500ms', minTimeout: 900 }),
  ];
  const detectors = [file, 'phi', 'system:akka', ...own];
  const result = await run({ ...crash, detectors });
  expect(detectors.map((detector) => result.candidate(detector).label)).toEqual([
    'mine',
    'phi',
    'system:akka',
    'standard',
    'standard timeout=500ms',
    'standard timeout=500ms minTimeout=900ms',
  ]);
  const [first, second, third] = own.map((detector) => result.candidate(detector).detectionTime.p50);
  expect([second! - first!, third! - second!].map((more) => Math.round(more / 100))).toEqual([2, 4]);
});

test('a failed threshold is a result, a failed detector an error', async () => {
  const thresholds = { detection_time: 'p(50) < 100ms' };
  const result = await run({ ...crash, detectors: ['fixed:timeout=300ms'], thresholds });
  expect(result.passed).toBe(false);
  expect(result.failures).toEqual([
    expect.stringMatching(/^crash: fixed timeout=300ms: detection_time p\(50\) < 100ms: fail: /),
  ]);
  expect(result.checks).toMatchObject([{ verdict: 'fail', where: 'run(), thresholds.detection_time' }]);

  const broken = defineDetector({
    name: 'broken',
    params: {},
    create: () => ({
      heartbeat(at, seq) {
        if (seq > 30) throw new Error('oops');
        return at + 300;
      },
    }),
  });
  await expect(run({ ...crash, detectors: [broken] })).rejects.toMatchObject({ code: 'detector-failed' });
});

test('rejects what it cannot use, with a code and advice', async () => {
  const nameless = defineDetector({ params: {}, create: () => ({ heartbeat: (at) => at + 300 }) });
  await expect(run({ ...crash, detectors: [nameless] })).rejects.toMatchObject({ code: 'missing-value' });
  await expect(run({ scenario: 'crahs' })).rejects.toMatchObject({ code: 'unknown-name' });
  await expect(run({ ...crash, detectors: ['fixed:timeout=x'] })).rejects.toMatchObject({
    code: 'invalid-value',
  });
  await expect(run({ ...crash, thresholds: { detection: '< 1s' } })).rejects.toMatchObject({
    code: 'invalid-value',
  });
  const relative = defineDetector({ name: 'relative', create: () => ({ heartbeat: () => 300 }) });
  await expect(run({ ...crash, detectors: [relative] })).rejects.toThrow(
    'return an absolute deadline, such as at + 300',
  );
  const wrong: readonly [object, string][] = [
    [{ simulate: '10 moons' }, 'run(), simulate: expected a duration such as \'10m\', not "10 moons"'],
    [{ jobs: 0 }, 'run(), jobs: must be at least 1, not 0'],
    [{ detectors: [] }, 'run(), detectors: empty: expected at least one'],
    [{ detector: ['phi'] }, 'run(), detector: unknown key "detector"; did you mean "detectors"?'],
  ];
  for (const [options, message] of wrong)
    await expect(run({ ...crash, ...options })).rejects.toMatchObject({ code: 'invalid-value', message });
  await expect(compare('latest', 'latest', { confidence: 95 })).rejects.toMatchObject({
    code: 'invalid-value',
  });

  const result = await run({ ...crash, scenario: ['crash', 'steady'], detectors: ['fixed:timeout=1s|2s'] });
  expect(() => result.candidate('fixed')).toThrow('several scenarios');
  expect(() => result.scenario('stedy')).toThrow('did you mean "steady"');
  const steady = result.scenario('steady');
  expect(() => steady.candidate('fixed')).toThrow('several configurations');
  expect(() => steady.candidate('phi')).toThrow('no detector "phi"');
  expect(() => steady.candidate('fixed:timeout=1s').value('unreachable_time_p50')).toThrow('has no');
  expect(() => steady.candidate('fixed:timeout=1s').value('false_positive')).toThrow('did you mean');
});

test('compares two results, and tunes a detector on the heartbeats of a run', async () => {
  const out = createTestFolder();
  const before = await run({ ...crash, simulate: '20m', detectors: [maxGap] });
  const after = await run({ ...crash, simulate: '20m', detectors: [strict], out });
  const { verdicts } = await compare(before, after, { pairs: [['max-gap', 'max-gap factor=2']] });
  await expect(compare(before, after, { pairs: [['max-gap', 'factor=2']] })).rejects.toMatchObject({
    code: 'unknown-name',
  });
  expect([verdicts.better > 0, verdicts.worse]).toEqual([true, 0]);

  const { traces } = await tune({ trace: after.folder!, detectors: [maxGap] });
  const detection = traces[0]!.curves[0]!.points.map(({ detection: { p50 } }) => p50!);
  expect(detection.length).toBeGreaterThan(5);
  expect(detection).toEqual([...detection].sort((a, b) => a - b));
  const recommended = await tune({
    trace: after.folder!,
    detectors: ['fixed'],
    targets: ['detection_time p(50) < 500ms'],
  });
  expect(recommended.rows[recommended.recommended!]!.verdict).toBe('pass');
});

test('a figure of an invalid scenario is an error', async () => {
  const { RunResult } = await import('./result.ts');
  const { json } = await run({ ...crash, detectors: ['fixed'] });
  const scenarios = json.scenarios.map((scenario) => ({
    ...scenario,
    invalid: ['a fault was not delivered'],
  }));
  const invalid = new RunResult({ ...json, scenarios });
  expect(invalid.passed).toBe(false);
  expect(() => invalid.candidate('fixed')).toThrow('a fault was not delivered');
});
