/** Holds every built-in model to the timers of its system. Each file in `mechanisms/` exports a list of them. */
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { systems } from '../../catalogue/systems/index.ts';
import {
  getDefaultSettingValues,
  listOtherConditions,
  withClusterSize,
} from '../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../catalogue/systems/model/figures.ts';
import type { SystemTimers } from './define.ts';
import { measureTimers } from './measure.ts';

const directory = new URL('./mechanisms/', import.meta.url);
const modules = await Promise.all(
  readdirSync(directory).map((file) => import(new URL(file, directory).href)),
);
const allTimers: SystemTimers[] = modules.flatMap((module) => module.default);
const label = (model, when) => (when ? `${model}, if ${when}` : model);

/** Returns the figures of the model that are more than 10% away from those of the timers. */
function listMismatches(timers: SystemTimers, system, values) {
  const predicted = predictFigures(system, values);
  const measured = measureTimers(
    (world) => timers.start(world, values, system.defaultNodes ?? 3),
    timers.warmup ?? 2 * predicted.worstDetection,
    2 * predicted.worstDetection,
    timers.hasRareExtremes,
  );
  // A tolerated pause near zero has no meaningful ratio.
  const margin = (figure) => Math.max(0.1 * measured[figure], 0.01 * predicted.meanDetection);
  return Object.keys(predicted)
    .filter(
      (figure) =>
        !(Math.abs(predicted[figure] - measured[figure]) <= margin(figure)) || measured[figure] === Infinity,
    )
    .map((figure) => `${figure}: model ${predicted[figure]}, timers ${Math.round(measured[figure])}`);
}

const cases = allTimers.flatMap((timers) =>
  timers.models.map((name) => {
    const system = timers.when
      ? listOtherConditions(systems[name]).find(({ when }) => when === timers.when).system
      : systems[name];
    return { name: label(name, timers.when), timers, system, defaults: getDefaultSettingValues(system) };
  }),
);

test('every model has timers, in each of its states', () => {
  const states = Object.entries(systems).flatMap(([name, system]) => [
    name,
    ...listOtherConditions(system).map(({ when }) => label(name, when)),
  ]);
  expect(new Set(cases.map(({ name }) => name))).toEqual(new Set(states));
});

describe.each(cases)('$name', ({ timers, system, defaults }) => {
  test('has the figures of its timers at the defaults', () => {
    expect(listMismatches(timers, system, defaults)).toEqual([]);
  });

  if (Object.keys(system.settings).length > 0)
    test('has the figures of its timers at other values', () => {
      const values = { ...defaults, ...timers.otherValues };
      expect(Object.keys(values)).toEqual(Object.keys(defaults));
      expect(predictFigures(system, values)).not.toEqual(predictFigures(system, defaults));
      expect(listMismatches(timers, system, values)).toEqual([]);
    });

  if (system.defaultNodes !== undefined)
    test('has the figures of its timers at another size', () => {
      expect(timers.otherNodes).toBeGreaterThan(1);
      expect(listMismatches(timers, withClusterSize(system, timers.otherNodes), defaults)).toEqual([]);
    });
});

test('a model whose check has its own timer does not pass for NATS', () => {
  const { timers, system, defaults } = cases.find(({ name }) => name === 'nats:route');
  const independent = {
    interval: 30_000,
    use: 'missed',
    with: { mode: 'slot', misses: 2, period: 30_000 },
  };
  expect(listMismatches(timers, { ...system, model: () => independent }, defaults)).toHaveLength(2);
});
