import { expect, test } from 'vitest';
import { describeShortCrashes } from '../../../../reports/sections/short-faults.ts';
import { defineDetector } from '../../../base/detector.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import { decide } from '../conclusions/decision.ts';
import { groupScenarios } from '../totals/summary.ts';

/** Ten senders crash for `length`, with a heartbeat every second. */
function crashFor(length, { faults = [], ...changes } = {}, overrides = {}) {
  return scoreSimulatedScenario(
    {
      heartbeat: { interval: '1s' },
      topology: { shape: 'star', senders: 10 },
      detectors: ['fixed:timeout=5s'],
      duration: '60s',
      assumeCrashes: false,
      faults: [{ fault: 'crash', node: 'senders', at: '10s', for: length }, ...faults],
      ...changes,
    },
    overrides,
  );
}

const listVerdicts = ({ checks }) => checks.map(({ verdict }) => verdict);

test.each([
  ['fixed:timeout=5s', []],
  ['cassandra', []],
  ['fixed:timeout=5s', [{ fault: 'pause', node: 'observer', at: '13500ms', for: '6s' }]],
  ['fixed:timeout=9s,pauseGuard=1s', [{ fault: 'pause', node: 'observer', at: '16s', for: '6s' }]],
])('%s with %j has the same times for short and long crashes', async (detector, faults) => {
  const [short] = (await crashFor('2s', { detectors: [detector], faults })).rows;
  const [long] = (await crashFor('45s', { detectors: [detector], faults })).rows;
  expect(short.trials.completed).toEqual(long.trials.detection);
  expect(short.figures).toMatchObject({ mean: long.figures.mean, unnoticed: 10, completed: 10 });
  expect([short.metrics.missed.value, long.metrics.missed.value]).toEqual([10, 0]);
});

test('a short crash fails only a threshold on missed crashes', async () => {
  const thresholds = { detection_time: 'p(50) < 6s', missed: '<= 0' };
  expect(listVerdicts(await crashFor('2s', { thresholds }))).toEqual(['pass', 'fail']);
  expect(listVerdicts(await crashFor('20s', { thresholds }))).toEqual(['pass', 'pass']);
});

test('only a computed deadline beyond 100 intervals plus two minutes rules a configuration out', async () => {
  const result = await crashFor(undefined, { detectors: ['missed:218|222', 'fixed:4h'] });
  const [group] = groupScenarios([result]);
  expect(result.rows.map(({ metrics }) => metrics.undetected.value)).toEqual([10, 10, 10]);
  expect(
    decide(group)
      .eligible.map(({ name }) => name)
      .sort(),
  ).toEqual(['fixed 4h', 'missed misses=218']);
  expect(describeShortCrashes(group.configurations)).toEqual([
    'A crash that ended before the detector’s deadline takes its time from that deadline: 10 of 10 for missed misses=218 and 10 of 10 for fixed 4h.',
    'A deadline beyond 100 intervals plus 2 min is no detection, and rules out missed misses=222.',
  ]);
});

test('completed times do not stand in for the crashes that a detector would never detect', async () => {
  const sometimesBlind = defineDetector({
    name: 'sometimes-blind',
    create: () => ({ heartbeat: (at) => (at % 1000 < 500 ? Infinity : at + 5000) }),
  });
  const detectors = parseDetectorInputs([sometimesBlind], '.');
  const result = await crashFor(
    '2s',
    { trials: 5, thresholds: { detection_time: 'p(90) < 6s' } },
    { detectors },
  );
  expect(listVerdicts(result)).toEqual(['fail']);
});

test('a protocol gets no completed times', async () => {
  const [row] = (await crashFor('2s', {}, { patterns: ['push'] })).rows;
  expect(row.figures).toMatchObject({ slowest: null, unnoticed: 10 });
});
