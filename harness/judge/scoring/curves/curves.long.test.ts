/** Holds the points of curves to plain runs of their settings. */
import { expect, test } from 'vitest';
import { detectors } from '../../../../detectors/index.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import { defineDetector } from '../../../index.ts';
import { requestCurvesIfNeeded } from './request.ts';

/** Has loss, overtaken heartbeats, pauses, restarts, and crashes that are shorter than some timeouts. */
const ROUGH = {
  name: 'rough',
  heartbeat: { interval: '5s' },
  warmup: '10m',
  duration: '1h',
  trials: 2,
  background: [
    { fault: 'loss', rate: '6%' },
    { fault: 'latency', delay: '400ms', jitter: '300ms' },
    { fault: 'reorder', rate: '2%', by: '7s' },
  ],
  faults: [
    { fault: 'pause', node: 'n1', for: '8s', every: { mean: '5m' } },
    { fault: 'crash', node: 'n2', at: '5m', for: '20s', every: '10m' },
    { fault: 'crash', node: 'n3', at: '50m' },
  ],
};

function simulate(given, scenario = ROUGH, options = { hasCurves: true }) {
  const overrides = { detectors: parseDetectorInputs(given, '.'), budget: { perHour: 1, unit: 'hour' } };
  return scoreSimulatedScenario(scenario, overrides, options);
}

/** Returns two points of a curve, and the figures of plain runs of their settings. */
async function compareWithPlainRuns(spec, scenario) {
  const [curve] = (await simulate([spec], scenario)).curves;
  const counted = curve.points.filter(({ falsePositives }) => falsePositives < 400);
  const points = [counted[0], counted[Math.ceil(counted.length / 3)]];
  const separator = spec.includes(':') ? ',' : ':';
  const specs = points.map(({ value }) => `${spec}${separator}${curve.param}=${value}`);
  const { rows } = await simulate(specs, scenario, {});
  return { points, plain: rows.map(({ figures }) => figures) };
}

function expectEqualFigures({ points, plain }) {
  expect(points.map(({ falsePositives }) => falsePositives)).toEqual(
    plain.map(({ falsePositives }) => falsePositives),
  );
  for (const [i, { mean }] of points.entries()) expect(mean).toBeCloseTo(plain[i].mean, 0);
}

test.each(Object.keys(detectors))('two points of %s equal plain runs', async (name) => {
  expectEqualFigures(await compareWithPlainRuns(name));
});

test.each([
  ['the gaps that akka learns', 'akka:firstEstimate=5s,minStd=500ms', ROUGH],
  ['a wrapper', 'phi:maxTimeout=20s', ROUGH],
  [
    'a clock that drifts',
    'phi',
    { ...ROUGH, background: [...ROUGH.background, { fault: 'clock-drift', node: 'observer', ppm: 5000 }] },
  ],
  ['excused pauses', 'chen', { ...ROUGH, truth: { paused: 'suspect' } }],
])('so do those with %s', async (_, spec, scenario) => {
  expectEqualFigures(await compareWithPlainRuns(spec, scenario));
});

test('rows that differ only in their margin share a curve, which changes no row', async () => {
  const specs = ['fixed:12s|17s', 'phi:threshold=3|8,window=50|100', 'system:keepalived'];
  const { curves, ...rest } = await simulate(specs);
  expect(curves.map(({ rows }) => rows.length)).toEqual([2, 2, 2]);
  expect(rest).toEqual({ ...(await simulate(specs, ROUGH, {})), hasCurves: true });
});

test('a polled module and a detector without a margin say why they have no curve', async () => {
  const create = () => ({ heartbeat: (at) => at + 20_000 });
  const level = { threshold: () => 1, create: () => ({ heartbeat: () => undefined, suspicion: () => 0 }) };
  const { curves } = await simulate([
    defineDetector({ name: 'plain', create }),
    defineDetector({ name: 'polled', level }),
  ]);
  expect(curves).toEqual([
    { rows: ['plain'], kind: 'none', reason: 'no margin' },
    { rows: ['polled'], kind: 'none', reason: 'slow to replay' },
  ]);
});

test('a curve detects at most one pause of the observer too early', async () => {
  const pause = { fault: 'pause', node: 'observer', for: '3s', every: { mean: '20s' } };
  const { curves, rows } = await simulate(['fixed:17s'], { ...ROUGH, faults: [...ROUGH.faults, pause] });
  const error = rows[0].figures.mean - curves[0].points.find(({ value }) => value === '17s').mean;
  expect(error).toBeGreaterThanOrEqual(0);
  expect(error).toBeLessThan(3000);
});

test('a curve leaves out the settings that never trust the peer', async () => {
  const slow = { ...ROUGH, background: [{ fault: 'latency', delay: '30s' }], faults: [ROUGH.faults[2]] };
  const [{ points }] = (await simulate(['nfd-s:delta=40s,maxTimeout=5m'], slow)).curves;
  // With a delta of up to 25 s, each heartbeat arrives after the deadline of the next one.
  expect(points[0].value).toBe('28s');
});

test.each(['8s|40s', '40s|8s'])(
  'the few settings of a wrapped detector span the rows %s',
  async (timeouts) => {
    const [{ points }] = (await simulate([`fixed:timeout=${timeouts},maxTimeout=5m`])).curves;
    expect([points[0].value, points.at(-1).value]).toEqual(['2s', '100s']);
  },
);

test('curves are measured only for a reporter that needs them', () => {
  const planned = { cluster: 'simulated', scenario: {} };
  expect(requestCurvesIfNeeded(planned, ['json', 'html']).hasCurves).toBe(true);
  expect(requestCurvesIfNeeded(planned, ['json', 'junit']).hasCurves).toBeUndefined();
});
