/** `compare` on drawn pairs of runs: a doubled timeout never passes, and an unchanged detector does. */
import { expect, test } from 'vitest';
import { decideComparison } from '../../../reports/sections/comparison-verdict.ts';
import { Rng } from '../../base/stats/random.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { compareSides } from './compare.ts';
import { resultToComparisonSide } from './result.ts';

const CASES = 20;
/** The runs of one case, whose ordered pairs are all compared. */
const SEEDS = [1, 2, 3];

function drawCase(index) {
  const random = new Rng(index, 'compared pairs');
  const pick = (values) => values[Math.floor(values.length * random.float())];
  const interval = pick([100, 1000, 10_000]);
  const times = (intervals) => `${Math.round(intervals * interval)}ms`;
  const crashes = [
    { fault: 'crash', node: 'senders', at: times(250) },
    { fault: 'crash', node: 'n1', at: times(250) },
    { fault: 'crash', node: 'senders', every: times(60), for: times(45) },
  ];
  const pauses =
    random.float() < 0.5
      ? [{ fault: 'pause', node: pick(['n1', 'observer']), every: times(70), for: times(3) }]
      : [];
  const scenario = {
    name: 'drawn',
    heartbeat: { interval: times(1) },
    warmup: times(50),
    duration: times(300),
    trials: pick([1, 3, 8]),
    ...(random.float() < 0.3 && { assumeCrashes: false }),
    background: [{ fault: 'loss', rate: pick(['0.1%', '2%', '10%']) }],
    faults: [pick(crashes), ...pauses],
  };
  return { scenario, interval, timeout: Math.round((2.2 + 3 * random.float()) * interval) };
}

async function run(scenario, timeout, overrides) {
  const detectors = parseDetectorInputs([`fixed:timeout=${timeout}ms`], '.');
  const result = await scoreSimulatedScenario(scenario, { detectors, ...overrides });
  return resultToComparisonSide({ flatline: 'test', state: 'complete', scenarios: [result] }, 'side', '');
}

function decide(a, b, unpaired) {
  const result = compareSides(a, b, { ...DEFAULT_TEST_COMPARE_OPTIONS, unpaired });
  return decideComparison(result, { isFailure: () => true });
}

test('simulated pairs', async () => {
  const unchanged = [];
  for (let index = 0; index < CASES; index++) {
    const { scenario, interval, timeout } = drawCase(index);
    const sides = [];
    for (const seed of SEEDS) sides.push(await run(scenario, timeout, { seed }));
    const [old] = sides;
    const doubled = {
      paired: decide(old, await run(scenario, 2 * timeout, { seed: 1 }), false),
      unpaired: decide(old, await run(scenario, 2 * timeout, { seed: 4 }), true),
      rescheduled: decide(
        old,
        await run(scenario, 2 * timeout, { seed: 1, interval: [interval / 2] }),
        false,
      ),
    };
    expect(Object.values(doubled), `case ${index}: ${JSON.stringify(doubled)}`).not.toContain('pass');
    expect(decide(old, await run(scenario, timeout, { seed: 1 }), false), `case ${index}`).toBe('pass');
    for (const a of sides) for (const b of sides) if (a !== b) unchanged.push([index, decide(a, b, true)]);
  }
  const alarms = unchanged.filter(([, outcome]) => outcome !== 'pass');
  expect(alarms.length, JSON.stringify(alarms)).toBeLessThanOrEqual(unchanged.length / 100);
});

test.each([
  ['wan', 1],
  ['bursts', 2],
])('replays of a generated %s trace', async (model, seed) => {
  const cwd = createTestFolder();
  const exit = async (command) => (await flatline(command.split(' '), { cwd })).exitCode;
  await exit(`trace generate --model ${model} --interval 1s --for 2h --seed ${seed} -o net.fltrace`);
  const replay = (timeout, flags = '') =>
    exit(
      `run --network net.fltrace --simulate --jobs 1 --reporter json -d fixed:timeout=${timeout}s${flags}`,
    );
  const timeout = 3 + 2 * seed;
  expect(await replay(timeout, ' --update-baseline')).toBe(0);
  const compareWith = async (...args) => {
    expect(await replay(...args)).toBe(0);
    return exit('compare latest --baseline --json');
  };
  expect(await compareWith(timeout)).toBe(0);
  expect(await compareWith(2 * timeout)).toBe(1);
  expect([1, 2]).toContain(await compareWith(2 * timeout, ' --interval 2s'));
});
