/** Holds every built-in model to the timers of its system. */
import { describe, expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { listOtherConditions, withClusterSize } from '../../catalogue/systems/model/define.ts';
import { DIRECTIONS, drawChangedValues } from './draw-values.ts';
import {
  listMismatches,
  listMismatchesAtDelay,
  listRoundTripMismatches,
  MODELLED_STATES,
  nameState,
} from './mismatches.ts';

test('every model has timers, in each of its states', () => {
  const states = Object.entries(systems).flatMap(([name, system]) => [
    name,
    ...listOtherConditions(system).map(({ when }) => nameState(name, when)),
  ]);
  expect(new Set(MODELLED_STATES.map(({ name }) => name))).toEqual(new Set(states));
});

test('every model with settings gets a drawn value', () => {
  const undrawn = Object.entries(systems).filter(
    ([name, system]) =>
      Object.keys(system.settings).length > 0 &&
      DIRECTIONS.every(
        (direction) => drawChangedValues(system, direction, new Rng(0, name, direction)).length === 0,
      ),
  );
  expect(undrawn.map(([name]) => name)).toEqual([]);
});

describe.each(MODELLED_STATES)('$name', ({ name, timers, system, defaults }) => {
  test('has the figures of its timers at the defaults', () => {
    expect(listMismatches(timers, system, defaults)).toEqual([]);
  });

  test('has the figures of its timers on a slow link', () => {
    expect(listMismatchesAtDelay(timers, system, defaults)).toEqual([]);
  });

  test('tolerates the round trip that its timers do', () => {
    expect(listRoundTripMismatches(timers, system, defaults)).toEqual([]);
  });

  // The other states share their settings with the main one, and the nightly tier draws both ways for them too.
  const directions = timers.when ? new Rng(0, name).shuffled(DIRECTIONS).slice(0, 1) : DIRECTIONS;
  test.each(
    directions.flatMap((direction) =>
      drawChangedValues(system, direction, new Rng(0, name, direction)).slice(0, 1),
    ),
  )('has the figures of its timers at %j', (values) => {
    expect(listMismatches(timers, system, values)).toEqual([]);
    expect(listRoundTripMismatches(timers, system, values)).toEqual([]);
  });

  if (system.defaultNodes !== undefined)
    test('has the figures of its timers at another size', () => {
      expect(timers.otherNodes).toBeGreaterThan(1);
      expect(listMismatches(timers, withClusterSize(system, timers.otherNodes), defaults)).toEqual([]);
    });
});

test('a model whose check has its own timer does not pass for NATS', () => {
  const { timers, system, defaults } = MODELLED_STATES.find(({ name }) => name === 'nats:route');
  const independent = {
    interval: 30_000,
    use: 'missed',
    with: { mode: 'slot', misses: 2, period: 30_000 },
  };
  expect(listMismatches(timers, { ...system, model: () => independent }, defaults)).toHaveLength(2);
});

test.each([
  ['hashicorp-raft', { waits: 'never' }, 'the timers have a limit'],
  ['temporal:activities', { waits: 'fixed-rate' }, 'the timers fail below 10000 ms'],
  ['flink', { waits: 'fixed-delay' }, 'the timers survive more than 40000 ms'],
])('%s does not pass with %j', (model, change, mismatch) => {
  const { timers, system, defaults } = MODELLED_STATES.find(({ name }) => name === model);
  const { with: params, holder: _, ...declared } = system.model(defaults);
  const wrong = withClusterSize({
    ...system,
    model: () => ({ ...declared, ...change, with: { timeout: params.timeout } }),
  });
  expect(listRoundTripMismatches(timers, wrong, defaults)).toEqual([mismatch]);
});
