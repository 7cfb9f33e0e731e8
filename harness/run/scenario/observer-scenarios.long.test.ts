/** The verdicts of the suite `ci` on observers. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { planRun } from '../../app/config/select.ts';
import { HOUR } from '../../base/util/units.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';

const FILE = fileURLToPath(new URL('../../dev/testing/subjects/fleets.js', import.meta.url));
const SCENARIOS = ['ci-peers', 'ci-observer'];

test.each([
  ['variant=plain', []],
  ['design=prober', []],
  ['design=prober,variant=one-at-once', []],
  ['design=timers', []],
  ['design=timers,variant=drops-late-timer', ['fail in pause']],
  ['variant=unguarded', ['warn in pause']],
  ['variant=self-preserving', ['warn in mass-crash']],
  ['variant=optimistic', ['fail in restart']],
  ['variant=blind-after-pause', ['fail in pause', 'fail in after-pause']],
  ['variant=hides', ['fail in trouble', 'fail in second-crash', 'warn in mass-crash']],
  [
    'design=prober,variant=shared-deadline',
    ['fail in trouble', 'fail in return', 'fail in second-crash', 'warn in mass-crash', 'fail in restart'],
  ],
])('an observer with %s', async (params, expected) => {
  const detectors = parseDetectorInputs([`${FILE}:${params}`], '.');
  const violations = new Set();
  for (const name of SCENARIOS) {
    const { checks } = await scoreSimulatedScenario(name, { detectors });
    for (const { verdict, level, phase } of checks)
      if (verdict !== 'pass') violations.add(`${level} in ${phase}`);
  }
  expect([...violations]).toEqual(expected);
});

test.each([
  ['plain', false, 'pass'],
  ['damps', true, 'pass'],
  ['damps-forever', true, 'fail'],
])('after flaps, only an observer that damps gets a calm day: %s', async (variant, isDay, verdict) => {
  const detectors = parseDetectorInputs([`${FILE}:variant=${variant}`], '.');
  const { phases, checks } = await scoreSimulatedScenario('ci-flaps', { detectors, interval: [10_000] });
  const calm = phases.at(-1);
  expect([calm.until - calm.from > 12 * HOUR, checks.at(-1).verdict]).toEqual([isDay, verdict]);
});

test('a detector beside an observer is not judged', async () => {
  const detectors = parseDetectorInputs([FILE, 'fixed:timeout=3s'], '.');
  const { checks } = await scoreSimulatedScenario('ci-observer', { detectors });
  expect(new Set(checks.map(({ row }) => row))).toEqual(new Set(['fleets']));
});

test('without an observer, the suite leaves them out quietly, and naming one is an error', async () => {
  const run = { cluster: 'simulated', detectors: parseDetectorInputs(['fixed:timeout=3s'], '.') };
  const { scenarios, skipped } = await planRun(undefined, { ...run, named: [], suite: 'ci' });
  expect(scenarios.filter(({ name }) => SCENARIOS.includes(name))).toEqual([]);
  expect(skipped).toBeUndefined();
  await expect(planRun(undefined, { ...run, named: SCENARIOS })).rejects.toMatchObject({
    code: 'unsupported',
  });
});
