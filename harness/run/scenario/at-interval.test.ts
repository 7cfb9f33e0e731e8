import { describe, expect, test } from 'vitest';
import type { Ms } from '../../base/model/cluster.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import { buildTestScenario } from '../../dev/testing/scenarios.ts';
import { adaptScenarioToInterval } from './at-interval.ts';
import { planTrials } from './plan.ts';
import type { FaultInput, ScenarioInput } from './schema.ts';

/** The scenarios of these tests have an interval of 100 ms and a warm-up of 1 s. */
function retimed(given: Partial<ScenarioInput>, interval: Ms, intervals: readonly Ms[]) {
  const written = buildTestScenario(given);
  const { body, pacing, minCrashLength } = adaptScenarioToInterval(written, interval, intervals);
  const { problems, ...trials } = planTrials({ ...written, ...body }, 42, () => undefined, {}, [], pacing);
  expect(problems).toEqual([]);
  return { body, minCrashLength, plans: buildAllTrialPlans(trials) };
}

/**
 * Returns the times of one phase's faults at a heartbeat interval of 50 ms, in seconds from the start of the
 * phase.
 */
function timesIn(length: string, faults: FaultInput[], longest: Ms = 1000) {
  const { body, plans } = retimed({ phases: [{ name: 'only', for: length, faults }] }, 50, [50, longest]);
  const { faultEvents, end } = plans[0]!;
  const seconds = (at: Ms): number => (Math.min(at, end) - body.warmup) / 1000;
  return {
    length: seconds(end),
    events: faultEvents.map(({ fault, from, until }) => [fault, seconds(from), seconds(until)]),
  };
}

const crash = (more: object): FaultInput => ({ fault: 'crash', node: 'n1', exact: true, ...more });

describe('crashes', () => {
  test('last 12 of the longest interval, and a pause stays as written', () => {
    const pause: FaultInput = { fault: 'pause', node: 'n2', at: '1s', for: '500ms' };
    expect(timesIn('10s', [pause, crash({ at: '7s' })])).toEqual({
      length: 19,
      events: [
        ['pause', 1, 1.5],
        ['crash', 7, 19],
      ],
    });
  });

  test('that repeat keep their number, and the time between them', () => {
    expect(timesIn('12s', [crash({ every: '5s', for: '3s' })])).toEqual({
      length: 30,
      events: [
        ['crash', 0, 12],
        ['crash', 14, 26],
      ],
    });
  });

  test('leave time for the restart and for a heartbeat at the longest interval', () => {
    expect(timesIn('10s', [crash({ every: '5s', for: '3s' })], 5000).events).toEqual([
      ['crash', 0, 60],
      ['crash', 70, 130],
    ]);
  });

  test('that followed one another still do, and later faults move with them', () => {
    const faults: FaultInput[] = [
      crash({ at: '1s', for: '2s' }),
      crash({ node: 'n2', at: '6s', for: '2s' }),
      { fault: 'pause', node: 'n2', at: '11s', for: '1s' },
    ];
    expect(timesIn('15s', faults)).toEqual({
      length: 35,
      events: [
        ['crash', 1, 13],
        ['crash', 16, 28],
        ['pause', 31, 32],
      ],
    });
  });

  test('that alternate between two nodes do not overlap', () => {
    const faults = [
      crash({ every: '10s', for: '2s' }),
      crash({ node: 'n2', at: '5s', every: '10s', for: '2s' }),
    ];
    expect(timesIn('20s', faults).events).toEqual([
      ['crash', 0, 12],
      ['crash', 15, 27],
      ['crash', 30, 42],
      ['crash', 45, 57],
    ]);
  });

  test('at the same time share the added time', () => {
    expect(timesIn('5s', [crash({ for: '2s' }), crash({ node: 'n2', for: '2s' })]).length).toBe(15);
  });

  test('in the background grow too, and so does the trial', () => {
    const { body } = retimed({ background: [crash({ at: '5s', for: '2s' })] }, 1000, [1000]);
    expect(body.warmup).toBe(10_000);
    expect(body.background[0]).toMatchObject({ at: 14_000, for: 12_000 });
    expect(body.phases[0]!.for).toBe(20_000);
  });

  const phases = [{ name: 'only', for: '20s', faults: [crash({ for: '500ms' })] }];
  const long = [{ name: 'only', for: '20s', faults: [crash({ for: '12s' })] }];
  test.each([
    ['with stretch: false', { phases, stretch: false }, [50, 1000]],
    ['if no interval exceeds the written one', { phases }, [50, 100]],
    ['if they are long enough', { phases: long }, [50, 1000]],
  ])('stay as written %s', (_, given, intervals) => {
    const { body, minCrashLength } = retimed(given, 50, intervals);
    expect(body.phases).toEqual(buildTestScenario(given).phases);
    expect(minCrashLength).toBeUndefined();
  });

  test.each([50, 250, 1000])('fall evenly between two heartbeats at %i ms', (interval) => {
    const faults: FaultInput[] = [{ fault: 'crash', node: 'n1', at: '1s' }];
    const given = { trials: 200, phases: [{ name: 'only', for: '10s', faults }] };
    const tenths = retimed(given, interval, [50, 250, 1000]).plans.map(({ nodes, faultEvents }) => {
      const { offset } = nodes.find(({ id }) => id === 'n1')!;
      return Math.floor((10 * ((faultEvents[0]!.from - offset) % interval)) / interval);
    });
    const counts = Array.from({ length: 10 }, (_, tenth) => tenths.filter((value) => value === tenth).length);
    expect(counts).toEqual(Array(10).fill(20));
  });
});

describe('the warm-up', () => {
  const warmups = (given: Partial<ScenarioInput>): Ms[] =>
    [50, 100, 250].map((interval) => retimed(given, interval, [50, 100, 250]).body.warmup);

  test('keeps its number of heartbeats', () => {
    expect(warmups({ background: [{ fault: 'loss', rate: '5%' }] })).toEqual([500, 1000, 2500]);
  });

  test('is the same at all intervals if a background fault varies in time', () => {
    const background: FaultInput[] = [{ fault: 'burst-loss', good: '2s', bad: '300ms' }];
    expect(warmups({ background })).toEqual([2500, 2500, 2500]);
  });

  test('does not show a node that joins late', () => {
    const { body } = retimed({ background: [crash({ for: '600ms' })] }, 50, [50, 250]);
    expect(body.background[0]).toMatchObject({ at: 0, for: body.warmup - 400 });
  });
});

test('the rewarm follows from the longest interval', () => {
  const rewarm = (given: Partial<ScenarioInput>) => retimed(given, 50, [50, 250]).body.rewarm;
  expect([rewarm({}), rewarm({ rewarm: '400ms' }), rewarm({ rewarm: '400ms', stretch: false })]).toEqual([
    5000, 1000, 400,
  ]);
});

test('the scenario’s own interval changes nothing', () => {
  const given = { rewarm: '300ms', background: [crash({ at: '3s', for: '500ms' })] };
  expect(retimed(given, 100, [100]).body).toStrictEqual(buildTestScenario(given));
});
