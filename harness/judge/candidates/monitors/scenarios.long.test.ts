/** Monitors against the built-in detectors with the same rule, through the whole command. */
import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const MONITORS = new URL('../../../dev/testing/subjects/monitors.js', import.meta.url).pathname;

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
