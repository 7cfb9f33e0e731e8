/** Monitors and polled classes against detectors with the same rule, through the whole command. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { buildReplayInput } from '../../judge/tuning/replay-input.ts';
import { runReplayTask } from '../../judge/tuning/task.ts';
import { readTrace } from '../../trace/read.ts';
import { Replay } from '../replay/replay.ts';

const MONITORS = new URL('../../dev/testing/subjects/monitors.js', import.meta.url).pathname;

const defineMonitor = (style) => `import { defineDetector } from 'flatline';
import { ${style} } from '${MONITORS}';
export default defineDetector({ params: { timeout: '2500ms', period: '700ms', window: 400, rise: 3 }, monitor: ${style} });`;

const FILES = {
  'timer.mjs': defineMonitor('restartedTimer'),
  'sweep.mjs': defineMonitor('sweep'),
  'adaptive-sweep.mjs': defineMonitor('adaptiveSweep'),
  'rise.mjs': defineMonitor('recoveryThreshold'),
  'adaptive.mjs': `import { defineDetector } from 'flatline';
import { createAdaptiveTimeout } from '${MONITORS}';
export default defineDetector({ create(_, { interval }) {
  const getTimeout = createAdaptiveTimeout(400, interval);
  return { heartbeat: (at) => at + getTimeout(at) };
} });`,
  'rounded.mjs': `import { defineDetector } from 'flatline';
import { createAdaptiveTimeout } from '${MONITORS}';
export default defineDetector({ create(_, { interval }) {
  const getTimeout = createAdaptiveTimeout(5, interval);
  return { heartbeat: (at) => at + Math.round(getTimeout(at)) };
} });`,
  'polled.mjs': `import { defineDetector } from 'flatline';
import { createAdaptiveTimeout } from '${MONITORS}';
export default defineDetector({ level: { threshold: () => 1, create(_, { interval }) {
  const getTimeout = createAdaptiveTimeout(5, interval);
  let deadline = performance.now();
  return {
    heartbeat: () => (deadline = performance.now() + Math.round(getTimeout(performance.now()))),
    suspicion: () => Number(performance.now() >= deadline),
  };
} } });`,
};

/** Draws faults of the links and the senders. Across a pause of the observer, a real sweep is no `check`. */
function drawScenario(random) {
  const between = (low, high) => Math.round(low + (high - low) * random.float());
  const faults = [
    { fault: 'pause', node: 'n1', every: `${between(20, 60)}s`, for: `${between(500, 4000)}ms` },
    { fault: 'partition', from: 'n2', at: `${between(30, 100)}s`, for: `${between(2, 30)}s` },
    { fault: 'crash', node: 'n3', every: `${between(60, 90)}s`, for: `${between(1, 20)}s` },
    { fault: 'clock-jump', node: 'n1', at: `${between(30, 100)}s`, by: `${between(1, 9)}s` },
  ].filter(() => random.float() < 0.7);
  return {
    heartbeat: {
      interval: `${between(500, 1500)}ms`,
      transport: random.float() < 0.3 ? 'stream' : 'oneshot',
    },
    warmup: '20s',
    duration: '10m',
    trials: 4,
    assumeCrashes: true,
    background: [
      { fault: 'loss', rate: `${between(1, 25)}%` },
      { fault: 'latency', delay: `${between(200, 400)}ms`, jitter: `${between(1, 200)}ms` },
    ],
    faults,
  };
}

async function listRows(scenario, detectors, flags) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { ...FILES, 'drawn.yaml': JSON.stringify(scenario) });
  const args = [
    'run',
    './drawn.yaml',
    '--simulate',
    '-o',
    'out',
    '-d',
    ...detectors,
    ...flags,
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(exitCode, stderr).toBe(0);
  return readLatestResult(cwd).scenarios[0].rows;
}

const listValues = ({ metrics }) =>
  Object.fromEntries(Object.entries(metrics).map(([id, metric]) => [id, metric?.value?.toPrecision(6)]));

test.each([1, 2, 3, 4])('on drawn scenario %i, each monitor has the metrics of its rule', async (seed) => {
  const random = new Rng(seed, 'monitors');
  const scenario = drawScenario(random);
  const timeout = `timeout=${1600 + Math.floor(2000 * random.float())}ms`;
  const period = `${100 + Math.floor(2000 * random.float())}ms`;
  const pairs = [
    [`./timer.mjs:${timeout}`, `fixed:${timeout}`],
    [`./sweep.mjs:${timeout},period=${period}`, `fixed:${timeout},check=${period}`],
    [`./adaptive-sweep.mjs:period=${period}`, `./adaptive.mjs:check=${period}`],
  ];
  const rows = await listRows(scenario, pairs.flat(), ['--seed', `${seed}`, '--jobs', `${1 + (seed % 2)}`]);
  expect(rows[0].metrics.false_positives.value).toBeGreaterThan(0);
  for (let i = 0; i < rows.length; i += 2)
    expect(listValues(rows[i]), rows[i].label).toEqual(listValues(rows[i + 1]));
});

const WRAPPERS = [
  'minTimeout=2500ms',
  'maxTimeout=3500ms',
  'check=700ms',
  'randomDelay=0s:1s',
  'keptDelay=1s',
  'cutoff=450ms',
  'pauseGuard=1s',
  'samples=skip-if-suspected',
  'health=3',
];

test.each([1, 2, 3])('on drawn scenario %i, a polled class has the metrics of its rule', async (seed) => {
  const random = new Rng(seed, 'levels');
  const scenario = drawScenario(random);
  scenario.faults.push({ fault: 'pause', node: 'observer', every: '130s', for: '3s' });
  const options = WRAPPERS.map((first) =>
    [...new Set([first, WRAPPERS[Math.floor(random.float() * WRAPPERS.length)]])].join(),
  );
  const detectors = options.flatMap((option) => [`./polled.mjs:${option}`, `./rounded.mjs:${option}`]);
  const rows = await listRows(scenario, [...new Set(detectors)], ['--seed', `${seed}`]);
  for (let i = 0; i < rows.length; i += 2)
    expect(listValues(rows[i]), rows[i].label).toEqual(listValues(rows[i + 1]));
});

test('on a long trace, a sample of crashes gives the figures of all', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, FILES);
  const network = '--model bursts --interval 1s --loss 5% --count 200000'.split(' ');
  await flatline(['trace', 'generate', ...network, '-o', 'a.fltrace'], { cwd });
  const input = buildReplayInput(readTrace(join(cwd, 'a.fltrace')), 'a.fltrace', {});
  const [sampled, exact] = await Promise.all(
    ['polled.mjs', 'rounded.mjs'].map(async (detector) => {
      const settings = [{ detector, spec: detector, params: {} }];
      const task = { detector, file: join(cwd, detector), together: false, intervals: true, settings };
      return (await runReplayTask(task, input, { Replay }))[0];
    }),
  );
  expect([sampled.falsePositives, sampled.accuracy]).toEqual([exact.falsePositives, exact.accuracy]);
  for (const [id, tolerance] of Object.entries({ mean: 0.003, p50: 0.003, p90: 0.005, p99: 0.02 })) {
    const { low, high } = sampled.detection.intervals[id];
    expect(exact.detection[id], id).toSatisfy((time) => low <= time && time <= high);
    expect(Math.abs(sampled.detection[id] / exact.detection[id] - 1), id).toBeLessThan(tolerance);
  }
});

test('a probation of 12 heartbeats after an outage is no false positive', async () => {
  const faults = [{ fault: 'partition', from: 'n1', at: '10s', for: '10s' }];
  const scenario = {
    heartbeat: { interval: '1s' },
    warmup: '20s',
    duration: '1m',
    truth: { partitioned: 'suspect' },
    faults,
  };
  const [{ metrics }] = await listRows(scenario, ['./rise.mjs:rise=12'], []);
  expect(metrics.false_positives.value).toBe(0);
  expect(metrics.retrust_time_p50.value).toBeGreaterThan(11_000);
});
