import { expect, test } from 'vitest';
import { buildTestScenario, planFirstTestTrial, planTestTrials } from '../../dev/testing/scenarios.ts';
import { planTrials } from './plan.ts';
import type { FaultInput } from './schema.ts';

const crashes = { fault: 'crash', node: 'senders', every: '5s', for: '2s' } as const;

test('plans the same trial for the same seed', () => {
  const given = { phases: [{ name: 'a', for: '30s', faults: [crashes] }] };
  expect(planFirstTestTrial(given, 1)).toEqual(planFirstTestTrial(given, 1));
  expect(planFirstTestTrial(given, 1).faultEvents).not.toEqual(planFirstTestTrial(given, 2).faultEvents);
});

test('plans a trial alone as it plans all of them', () => {
  const faults = [
    { fault: 'crash', node: 'senders', every: { mean: '3s' }, for: '500ms' },
    { fault: 'loss', rate: '10%' },
  ] as const;
  const given = {
    ...buildTestScenario({ phases: [{ name: 'a', for: '20s', faults: [...faults] }] }),
    trials: 6000,
  };
  const planned = () => planTrials(given, 7, () => undefined);
  const { planOf, trials } = planned();
  const some = [5999, 3, 3000];
  expect(trials).toHaveLength(6000);
  expect(some.map(planOf)).toEqual(some.toReversed().map(planned().planOf).toReversed());
  expect(planOf(3).faultEvents).not.toEqual(planOf(4).faultEvents);
});

test('spreads crashes evenly over the heartbeat period', () => {
  const { plans } = planTestTrials({
    trials: 4,
    phases: [{ name: 'a', for: '50s', faults: [crashes] }],
  });
  const phases = plans.flatMap(({ faultEvents, nodes }) =>
    faultEvents.map(({ from, effect }) => {
      const node = effect.kind === 'down' ? effect.node : '';
      const { offset } = nodes.find(({ id }) => id === node)!;
      return (((from - offset) % 100) + 100) % 100;
    }),
  );
  expect(phases.length).toBe(120);
  // Exactly one crash falls into each of 120 equal parts of the heartbeat interval.
  const parts = new Set(phases.map((phase) => Math.floor((phase / 100) * 120)));
  expect(parts.size).toBe(120);
});

test('an exact crash happens when the scenario says, and does not change the others', () => {
  const crash = { fault: 'crash', node: 'n1', for: '2s' } as const;
  const downs = (...faults: FaultInput[]) =>
    planFirstTestTrial({ phases: [{ name: 'a', for: '10s', faults }] }).faultEvents.map(({ from, until }) => [
      from,
      until,
    ]);
  const [spread] = downs({ ...crash, at: '1s' });
  expect(spread![0]).toBeGreaterThan(2000);
  expect(downs({ ...crash, at: '1s' }, { ...crash, at: '7s', exact: true })).toEqual([
    spread,
    [8000, 10_000],
  ]);
});

test('keeps crashes and restarts within their phase when it spreads them', () => {
  const { plans } = planTestTrials({
    trials: 20,
    heartbeat: { interval: '1s' },
    phases: [
      { name: 'a', for: '10s', faults: [{ fault: 'crash', node: 'senders', at: '9s' }] },
      { name: 'b', for: '10s', faults: [{ fault: 'crash', node: 'senders', at: '4s', for: '6s' }] },
      { name: 'c', for: '10s', score: false },
    ],
  });
  for (const { faultEvents } of plans) {
    for (const { from, until } of faultEvents) {
      const [start, end] = from < 11_000 ? [10_000, 11_000] : [15_000, 21_000];
      expect(from).toBeGreaterThanOrEqual(start);
      expect(from).toBeLessThan(start + 1000);
      expect(until).toBe(end);
    }
  }
});

test('leaves time for a restart between random crashes', () => {
  const random = { fault: 'crash', node: 'senders', every: '2s', for: { mean: '2s' } } as const;
  for (let seed = 0; seed < 20; seed++) {
    const { faultEvents } = planFirstTestTrial(
      { phases: [{ name: 'a', for: '60s', faults: [random] }] },
      seed,
    );
    for (const node of ['n1', 'n2', 'n3']) {
      const crashes = faultEvents.filter(({ effect }) => effect.kind === 'down' && effect.node === node);
      expect(crashes.length).toBeGreaterThan(3);
      crashes
        .slice(1)
        .forEach(({ from }, i) => expect(from).toBeGreaterThanOrEqual(crashes[i]!.until + 1000));
    }
  }
});

test('another fault does not change the random times of the first', () => {
  const pauses = { fault: 'pause', node: 'senders', every: { mean: '2s' }, for: '200ms' } as const;
  const losses = { fault: 'burst-loss', good: '1s', bad: '100ms' } as const;
  const pausesOf = (faults: (typeof pauses | typeof losses)[]) =>
    planFirstTestTrial({ phases: [{ name: 'a', for: '30s', faults }] }).faultEvents.filter(
      ({ fault }) => fault === 'pause',
    );
  expect(pausesOf([pauses, losses])).toEqual(pausesOf([pauses]));
});

test('draws times for each node, and for all links of a partition together', () => {
  const { faultEvents } = planFirstTestTrial({
    phases: [
      {
        name: 'a',
        for: '30s',
        faults: [
          { fault: 'pause', node: 'senders', every: { mean: '5s' }, for: '200ms' },
          { fault: 'partition', from: 'senders', to: 'observer', every: { mean: '5s' }, for: '500ms' },
        ],
      },
    ],
  });
  const pauses = faultEvents.filter(({ effect }) => effect.kind === 'paused');
  expect(new Set(pauses.map(({ from }) => from)).size).toBe(pauses.length);
  const cuts = faultEvents.filter(({ effect }) => effect.kind === 'impairment');
  expect(cuts.length).toBeGreaterThan(0);
  for (const { effect } of cuts) expect(effect.kind === 'impairment' && effect.links.length).toBe(3);
});

test('phases follow the warm-up, and a fault without a duration lasts until its phase ends', () => {
  const { phases, faultEvents, end } = planFirstTestTrial({
    warmup: '2s',
    phases: [
      { name: 'a', for: '5s', faults: [{ fault: 'loss', rate: '10%', at: '1s' }] },
      { name: 'b', for: '3s', score: false },
    ],
  });
  expect(phases).toEqual([
    { name: 'a', from: 2000, until: 7000, score: true },
    { name: 'b', from: 7000, until: 10_000, score: false },
  ]);
  expect(end).toBe(10_000);
  expect(faultEvents).toMatchObject([{ from: 3000, until: 7000 }]);
});

test('background faults last for the whole trial', () => {
  const { faultEvents } = planFirstTestTrial({
    background: [{ fault: 'latency', delay: '20ms' }],
    phases: [{ name: 'a', for: '5s', faults: [{ fault: 'crash', node: 'n1' }] }],
  });
  expect(faultEvents.every(({ until }) => until === Number.POSITIVE_INFINITY)).toBe(true);
  expect(faultEvents.filter(({ from }) => from === 0).length).toBe(1);
});

test('by default, partitions affect both directions and other faults only one', () => {
  const links = (fault: object) => {
    const { faultEvents } = planFirstTestTrial({
      topology: { shape: 'all-to-all', nodes: 3 },
      phases: [{ name: 'a', for: '5s', faults: [fault as never] }],
    });
    return faultEvents.flatMap(({ effect }) =>
      effect.kind === 'impairment' ? effect.links.map((l) => `${l.from}${l.to}`) : [],
    );
  };
  expect(links({ fault: 'partition', from: 'n1', to: 'n2' })).toEqual(['n1n2', 'n2n1']);
  expect(links({ fault: 'partition', from: 'n1', to: 'n2', ways: 'one' })).toEqual(['n1n2']);
  expect(links({ fault: 'loss', rate: '5%', from: 'n1', to: ['n2', 'n3'] })).toEqual(['n1n2', 'n1n3']);
});

test('random faults neither overlap nor start with their phase', () => {
  const { faultEvents } = planFirstTestTrial({
    phases: [
      {
        name: 'a',
        for: '60s',
        faults: [{ fault: 'pause', node: 'n1', every: { mean: '1s' }, for: { mean: '1s' } }],
      },
    ],
  });
  expect(faultEvents.length).toBeGreaterThan(10);
  expect(faultEvents[0]!.from).toBeGreaterThan(1000);
  faultEvents
    .slice(1)
    .forEach((faultEvent, i) => expect(faultEvent.from).toBeGreaterThanOrEqual(faultEvents[i]!.until + 200));
});

test('each trial has its own random times', () => {
  const { plans } = planTestTrials({
    trials: 2,
    phases: [
      { name: 'a', for: '30s', faults: [{ fault: 'pause', node: 'n1', every: { mean: '5s' }, for: '1s' }] },
    ],
  });
  expect(plans[0]!.faultEvents).not.toEqual(plans[1]!.faultEvents);
});

test.each([
  ['stream', 2040],
  ['oneshot', 150],
] as const)('a reset of connections of a %s waits for the next heartbeat', (transport, lasts) => {
  const { faultEvents } = planFirstTestTrial({
    heartbeat: { interval: '2s', transport },
    phases: [{ name: 'a', for: '30s', faults: [{ fault: 'reset', every: '10s', for: '150ms' }] }],
  });
  const times = faultEvents.map(({ from, until }) => Math.round(until - from));
  expect([...new Set(times)]).toEqual([lasts]);
});
