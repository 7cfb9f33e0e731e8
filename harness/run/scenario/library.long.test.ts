/** Holds every built-in scenario for detectors and protocols to arithmetic, at fast and slow heartbeats. */
import { expect, test } from 'vitest';
import { planRun } from '../../app/config/select.ts';
import { HOUR } from '../../base/util/units.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { LIVE_CAPABILITIES, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { findSuite, listBuiltInScenarios } from './find.ts';
import { loadScenario } from './load.ts';
import { parseScenario } from './parse.ts';
import { findScaleFactor } from './scale-times.ts';

const INTERVALS = [100, 1000, 30_000];
/** These are only planned. */
const LARGE = ['crash-of-100', 'crash-of-1000', 'crash-of-10000'];
/** The protocols of `equal-traffic` set their own intervals, and `chaos` draws its faults from the interval. */
const UNSCALED = ['equal-traffic', 'chaos'];
/** Their faults last equally long for every model, whatever its interval. */
const OF_MODELS = (await findSuite('systems')).scenarios;
/** These are written for 1 s, with a fault that is meant to last under 3.5 intervals. */
const BRIEF_AT_ONE_SECOND = ['lossy-mesh', 'rolling-restart'];

const library = [];
for (const name of await listBuiltInScenarios()) {
  const { body, relative } = await parseScenario(name);
  if (relative.length === 0 && !UNSCALED.includes(name) && !OF_MODELS.includes(name))
    library.push({ name, body });
}

/** Every peer is watched directly, with a timeout of 3.5 intervals. */
function buildOverrides({ heartbeat }, interval, trials = 1) {
  const detectors = parseDetectorInputs([`fixed:timeout=${3.5 * interval}ms`], '.');
  return {
    interval: [interval],
    detectors,
    trials,
    ...(heartbeat.pattern.length > 0 && { patterns: ['push'] }),
  };
}

function plan(name, interval) {
  return loadScenario(name, SIMULATED_CAPABILITIES, { interval: [interval], trials: 1 });
}

test('the one scenario that refuses another interval says why', async () => {
  await expect(plan('equal-traffic', 30_000)).rejects.toMatchObject({ code: 'conflicting-options' });
});

test.each(library)(
  '$name is as written up to 250 ms, and has enough heartbeats up to 60 s',
  async ({ name, body }) => {
    for (const interval of [50, 250, body.heartbeat.interval])
      expect(findScaleFactor(body, interval)).toBe(1);
    for (const interval of [50, ...(LARGE.includes(name) ? INTERVALS : []), 60_000]) {
      const { end, scenario, faultEvents } = (await plan(name, interval)).planOf(0);
      expect((end - scenario.warmup) / interval).toBeGreaterThanOrEqual(40);
      if (LARGE.includes(name)) expect((end - faultEvents[0].from) / interval).toBeGreaterThan(49);
    }
  },
);

test.each(library.filter(({ name }) => !LARGE.includes(name)))(
  '$name detects at 1 s and 30 s what it detects with a fast heartbeat',
  async ({ name, body }) => {
    const detected = [];
    for (const interval of BRIEF_AT_ONE_SECOND.includes(name) ? INTERVALS.slice(1) : INTERVALS) {
      const { invalid, rows } = await scoreSimulatedScenario(name, buildOverrides(body, interval));
      const [{ metrics, figures, partitionTimes }] = rows;
      expect(invalid).toEqual([]);
      detected.push({
        hasCrashes: figures.crashes > 0,
        missedCrashes: figures.unnoticed,
        // A burst of loss has a random length, so that a timeout detects only some.
        detectsPartitions:
          !JSON.stringify(body).includes('burst-loss') && metrics.unreachable_time_p50.value !== null,
        missedPartitions: partitionTimes?.censored.times,
      });
    }
    const [fast, ...slower] = detected;
    for (const slow of slower) expect(slow).toEqual(fast);
  },
);

// A timeout of 3.5 intervals expires if a heartbeat arrives and the next three are lost.
test.each([
  { name: 'lossy-link', loss: 0.1, trials: 200 },
  { name: 'steady-loss', loss: 0.1, trials: 60 },
  { name: 'lossy-mesh', loss: 0.15, trials: 20, phase: 'lossy' },
])(
  '$name, scaled to 30 s, has the false-positive rate of the formula',
  async ({ name, loss, trials, phase }) => {
    const interval = 30_000;
    const { body } = library.find((scenario) => scenario.name === name);
    const [row] = (await scoreSimulatedScenario(name, buildOverrides(body, interval, trials))).rows;
    const { low, high, n } = (row.phases.find((own) => own.phase === phase) ?? row).metrics
      .false_positive_rate;
    const formula = (HOUR / interval) * (1 - loss) * loss ** 3;
    expect(n).toBeGreaterThan(20);
    expect(formula).toBeGreaterThan(0.9 * low);
    expect(formula).toBeLessThan(1.1 * high);
  },
);

test.each([100, 30_000])('at %i ms, a reset costs at most two heartbeats', async (interval) => {
  const { body } = library.find(({ name }) => name === 'connection-resets');
  const { rows } = await scoreSimulatedScenario('connection-resets', buildOverrides(body, interval, 5));
  expect(rows[0].figures.falsePositives).toBe(0);
});

test('the live part of the demo keeps its times, although the demo also simulates longer intervals', async () => {
  const { scenarios } = await planRun(undefined, { named: [], suite: 'production' });
  const alone = await loadScenario('lossy-mesh', LIVE_CAPABILITIES);
  expect(scenarios.find(({ cluster }) => cluster === 'live').planOf(0).phases).toEqual(
    alone.planOf(0).phases,
  );
});
