/**
 * Plans small enough to write down. Unless a test says otherwise, n1 to n3 send every 100 ms, and the phase
 * lasts from 1 s to 11 s.
 */
import { describe, expect, test } from 'vitest';
import type { PatternConfiguration } from '../../base/model/candidate.ts';
import type { Link } from '../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent, LinkImpairment } from '../../base/model/fault.ts';
import type { FaultSpec } from '../../base/model/scenario.ts';
import { Rng } from '../../base/stats/random.ts';
import { defineFault, type FaultContext, type TimedEffect } from '../../catalogue/faults/define.ts';
import { faults } from '../../catalogue/faults/index.ts';
import { buildTestScenario, planFirstTestTrial, planTestTrials } from '../../dev/testing/scenarios.ts';
import type { UnsupportedCapabilityCheck } from '../cluster/capabilities.ts';
import { planPhases, planTrials } from './plan.ts';
import type { FaultInput, ScenarioInput } from './schema.ts';

type Given = Partial<ScenarioInput>;

const NEVER = Number.POSITIVE_INFINITY;
const LINKS = ['n1', 'n2', 'n3'].map((from) => ({ from, to: 'observer' }));
const PATH = ['phases', 0, 'faults', 0];

const phaseWith = (...list: FaultInput[]): Given => ({ phases: [{ name: 'a', for: '10s', faults: list }] });
const eventsOf = (fault: FaultInput, given: Given = {}) =>
  planFirstTestTrial({ ...phaseWith(fault), ...given }).faultEvents;
const spansOf = (events: readonly FaultEvent[]) => events.map(({ from, until }) => [from, until]);
const nodeOf = ({ effect }: FaultEvent) => ('node' in effect ? effect.node : undefined);
const impair = (links: readonly Link[], impairment: LinkImpairment): FaultEffect => ({
  kind: 'impairment',
  links,
  impairment,
});

/** Defines a custom fault that targets links. */
function linkFault(effects: (context: FaultContext) => TimedEffect[], together = false) {
  return defineFault({
    name: 'mine',
    target: 'link',
    params: {},
    together,
    effects: (_, context) => effects(context),
  });
}

function planOwn(
  definition: unknown,
  spec: Partial<FaultSpec> = {},
  trials = 1,
  refuses: UnsupportedCapabilityCheck = () => undefined,
) {
  const base = buildTestScenario({ ...phaseWith(), trials });
  const fault = { fault: 'mine', at: 0, from: 'senders', to: 'observer', ...spec } as FaultSpec;
  const phases = [{ ...base.phases[0]!, faults: [fault] }];
  return planTrials({ ...base, phases }, 42, refuses, { mine: definition as never });
}

describe('phases', () => {
  function problemsOf(phases: NonNullable<Given['phases']>) {
    const problems: Parameters<typeof planPhases>[1] = [];
    planPhases(buildTestScenario({ phases }), problems);
    return problems;
  }

  test('a name may be used once', () => {
    expect(problemsOf(['a', 'b', 'a'].map((name) => ({ name, for: '1s' })))).toEqual([
      { path: ['phases', 2, 'name'], message: expect.stringContaining('"a"') },
    ]);
  });

  test('at least one must be scored', () => {
    const unscored = { name: 'a', for: '1s', score: false };
    expect(problemsOf([unscored, { name: 'b', for: '1s' }])).toEqual([]);
    expect(problemsOf([unscored])).toEqual([
      { path: ['phases'], message: expect.stringContaining('score: false') },
    ]);
  });

  test('a trial may take exactly 24 hours, with its warm-up of 1 s', () => {
    expect(problemsOf([{ name: 'a', for: '86399s' }])).toEqual([]);
    expect(problemsOf([{ name: 'a', for: '86399001ms' }])).toEqual([
      { path: ['phases'], message: expect.stringContaining('24h') },
    ]);
  });
});

describe('times', () => {
  const pause = { fault: 'pause', node: 'n1' } as const;

  test('a plan has everything that a cluster needs', () => {
    const given = buildTestScenario({ ...phaseWith({ ...pause, at: '2s', for: '500ms' }), trials: 2 });
    const { trials, planOf, problems } = planTrials(given, 7, () => undefined);
    expect(problems).toEqual([]);
    expect(trials).toEqual([0, 1]);
    expect(planOf(1)).toStrictEqual({
      scenario: given,
      trialIndex: 1,
      seed: 7,
      nodes: ['observer', 'n1', 'n2', 'n3'].map((id) => ({ id, offset: expect.any(Number) })),
      links: LINKS,
      phases: [{ name: 'a', from: 1000, until: 11_000, score: true }],
      faultEvents: [{ fault: 'pause', from: 3000, until: 3500, effect: { kind: 'paused', node: 'n1' } }],
      end: 11_000,
    });
    expect(planOf(1)).toBe(planOf(1));
    expect(planOf(0).trialIndex).toBe(0);
  });

  test('events are sorted by their start', () => {
    const { faultEvents } = planFirstTestTrial(
      phaseWith(
        { ...pause, at: '2s', for: '1s', every: '4s' },
        { ...pause, node: 'n2', at: '4s', for: '1s' },
      ),
    );
    expect(spansOf(faultEvents)).toEqual([
      [3000, 4000],
      [5000, 6000],
      [7000, 8000],
    ]);
  });

  test('only a fault that lasts to the very end of the trial never ends', () => {
    expect(spansOf(eventsOf({ ...pause, at: '9s', for: '999ms' }))).toEqual([[10_000, 10_999]]);
    expect(spansOf(eventsOf({ ...pause, at: '9s', for: '1s' }))).toEqual([[10_000, NEVER]]);
  });

  test('effects count from the start of their fault, in whole microseconds', () => {
    const fault = linkFault(({ links, for: length, interval }) => [
      { from: interval + 0.0014, until: length - 0.0014, effect: impair(links, { loss: 0.5 }) },
    ]);
    const { faultEvents } = planOwn(fault, { at: 2000, for: 500 }).planOf(0);
    // The unrounded times are 1000 + 2000 + 100.0014 and 1000 + 2000 + 499.9986.
    expect(spansOf(faultEvents)).toEqual([[3100.001, 3499.999]]);
  });

  test('a reset lasts 1.02 intervals, but ends with its phase', () => {
    const reset = (at: string) => ({ fault: 'reset', from: 'n1', at, for: '10ms' }) as const;
    const { faultEvents } = planFirstTestTrial({
      heartbeat: { interval: '100ms', transport: 'stream' },
      phases: [
        { name: 'a', for: '10s', faults: [reset('1s'), reset('9950ms')] },
        { name: 'b', for: '1s' },
      ],
    });
    expect(spansOf(faultEvents)).toEqual([
      [2000, 2102],
      [10_950, 11_000],
    ]);
  });

  test('only crashes are spread: six of them fall into the six parts of the heartbeat period', () => {
    const given = phaseWith(
      { ...pause, node: 'n3', for: '1s' },
      { fault: 'crash', node: ['n1', 'n2'], at: '1s' },
    );
    const parts = planTestTrials({ ...given, trials: 3 }).plans.flatMap(({ faultEvents, nodes }) =>
      faultEvents
        .filter(({ fault }) => fault === 'crash')
        .map((event) => {
          const { offset } = nodes.find(({ id }) => id === nodeOf(event))!;
          return Math.floor((((event.from - offset) % 100) / 100) * 6);
        }),
    );
    expect(parts.sort()).toEqual([0, 1, 2, 3, 4, 5]);
  });
});

test('each pattern gets the same trials, with its own heartbeat settings', () => {
  const patterns = [
    { kind: 'protocol', label: 'swim', name: 'swim', params: {} },
    { kind: 'model', label: 'gossip', name: 'gossip', params: {}, heartbeat: { interval: 250 } },
  ] as PatternConfiguration[];
  const given = buildTestScenario({ ...phaseWith({ fault: 'crash', node: 'n1' }), trials: 3 });
  const { trials, planOf } = planTrials(given, 42, () => undefined, {}, patterns);
  const plans = trials.map(planOf);
  expect(plans.map(({ pattern, repetition }) => `${pattern!.name} ${repetition}`)).toEqual([
    'swim 0',
    'gossip 0',
    'swim 1',
    'gossip 1',
    'swim 2',
    'gossip 2',
  ]);
  expect(plans[2]).toMatchObject({ trialIndex: 2, scenario: { trials: 6, heartbeat: { interval: 100 } } });
  expect(plans[3]).toMatchObject({ trialIndex: 3, scenario: { trials: 6, heartbeat: { interval: 250 } } });
  const { nodes, faultEvents } = planTrials(given, 42, () => undefined).planOf(1);
  expect(plans[2]).toMatchObject({ nodes, faultEvents });
  expect(plans[3]).toMatchObject({ nodes, faultEvents });
});

describe('members of a real system', () => {
  /** Plans a fault in the topology of a real system, which scenario files cannot request. */
  function eventsOfMembers(fault: FaultInput, given: Given = {}) {
    const topology = { shape: 'members', nodes: 3 } as const;
    const members = { ...buildTestScenario({ ...phaseWith(fault), ...given }), topology };
    return planTrials(members, 42, () => undefined).planOf(0).faultEvents;
  }

  const pauses = { fault: 'pause', for: '1s', every: '3s', times: 3 } as const;
  const struck = (events: readonly FaultEvent[]) =>
    events.map((event) => [event.from, nodeOf(event), event.leaderInsteadOf]);

  test('senders are struck in turn, each standing for the leader', () => {
    expect(struck(eventsOfMembers({ ...pauses, node: 'senders' }))).toEqual([
      [1000, 'n2', 'n2'],
      [4000, 'n3', 'n3'],
      [7000, 'n2', 'n2'],
    ]);
  });

  test('senders take turns in one random schedule', () => {
    const random = { ...pauses, for: '100ms', every: { mean: '1s' } };
    const inTurn = eventsOfMembers({ ...random, node: 'senders' });
    expect(inTurn.map(nodeOf)).toEqual(['n2', 'n3', 'n2']);
    expect(spansOf(inTurn)).toEqual(spansOf(eventsOfMembers({ ...random, node: 'n2' })));
  });

  test('named members, and the senders of other topologies, are struck at once', () => {
    const both = (first: string, second: string) => [
      [1000, first, undefined],
      [1000, second, undefined],
    ];
    expect(struck(eventsOfMembers({ fault: 'pause', node: ['n2', 'n3'] }))).toEqual(both('n2', 'n3'));
    const star = { topology: { shape: 'star', senders: 2 } } as const;
    expect(struck(eventsOf({ fault: 'pause', node: 'senders' }, star))).toEqual(both('n1', 'n2'));
  });

  test.each<FaultInput>([
    { fault: 'pause', node: 'leader' },
    { fault: 'partition', from: 'leader', to: 'all' },
    { fault: 'partition', from: 'all', to: 'leader' },
  ])('%j follows the leader', (fault) => {
    expect(eventsOfMembers(fault)).toMatchObject([{ leaderInsteadOf: 'n2' }]);
  });

  test('the leader is a fixed node in other topologies, or if a group has that name', () => {
    const fault = { fault: 'pause', node: 'leader' } as const;
    expect(struck(eventsOf(fault))).toEqual([[1000, 'n1', undefined]]);
    expect(struck(eventsOfMembers(fault, { groups: { leader: ['n3'] } }))).toEqual([[1000, 'n3', undefined]]);
  });
});

describe('events of several links', () => {
  const effectsOf = (events: readonly FaultEvent[]) => events.map(({ effect }) => effect);
  const ownEffects = (fault: unknown) => effectsOf(planOwn(fault).planOf(0).faultEvents);
  const lossy = (links: readonly Link[], from = 0, until = 1000, loss = 0.5) => ({
    from,
    until,
    effect: impair(links, { loss }),
  });

  test('equal ones are joined, and the links stay independent', () => {
    expect(eventsOf({ fault: 'loss', rate: '50%', for: '1s' })).toEqual([
      {
        fault: 'loss',
        from: 1000,
        until: 2000,
        effect: { ...impair(LINKS, { loss: 0.5 }), independent: true },
      },
    ]);
  });

  test('that of a single link stays as it is', () => {
    expect(effectsOf(eventsOf({ fault: 'loss', rate: '50%', from: 'n1' }))).toEqual([
      impair([LINKS[0]!], { loss: 0.5 }),
    ]);
  });

  test('cuts stay apart, because each counts as a partition', () => {
    expect(effectsOf(eventsOf({ fault: 'loss', rate: '100%' }))).toEqual(
      LINKS.map((link) => impair([link], { loss: 1 })),
    );
  });

  test.each([
    ['start', 1, 1000, 0.5],
    ['end', 0, 999, 0.5],
    ['impairment', 0, 1000, 0.25],
  ])('one with another %s stays apart', (_, from, until, loss) => {
    const fault = linkFault(({ links }) => [
      links[0]!.from === 'n3' ? lossy(links, from, until, loss) : lossy(links),
    ]);
    expect(ownEffects(fault)).toEqual([
      { ...impair(LINKS.slice(0, 2), { loss: 0.5 }), independent: true },
      impair(LINKS.slice(2), { loss }),
    ]);
  });

  test('the same effect twice on a link counts twice', () => {
    const twice = ({ links }: FaultContext) => [lossy(links), lossy(links)];
    expect(ownEffects(linkFault(twice))).toHaveLength(6);
    expect(ownEffects(linkFault(twice, true))).toEqual([
      impair(LINKS, { loss: 0.5 }),
      impair(LINKS, { loss: 0.5 }),
    ]);
  });
});

/** The names of the random number streams decide which faults a seed gives, so they must not change. */
describe('random streams', () => {
  const streamOfTrial = (trial: number) => new Rng(42, 'test', 'trial', trial);
  const micros = (time: number) => expect.closeTo(time, 2);

  test('the offset of a node', () => {
    const { nodes } = planTestTrials({ trials: 2 }).plans[1]!;
    expect(nodes[1]).toEqual({ id: 'n1', offset: 100 * streamOfTrial(1).fork('offset', 'n1').float() });
  });

  test('the place of a crash in the heartbeat period', () => {
    const { nodes, faultEvents } = planFirstTestTrial(phaseWith({ fault: 'crash', node: 'n1' }));
    const share = new Rng(42, 'test', 'crashes').float();
    expect((faultEvents[0]!.from - nodes[1]!.offset) % 100).toEqual(micros(100 * share));
  });

  test('the times of a fault', () => {
    const [first] = eventsOf({ fault: 'pause', node: 'n2', every: { mean: '1s' }, for: '100ms' });
    const wait = streamOfTrial(0).fork('fault', 'a', 0, 'n2', 'times').exponential(1000);
    expect(first).toMatchObject({ from: micros(1000 + wait), until: micros(1100 + wait) });
  });

  test('the effects of each occurrence in each trial', () => {
    const fault = linkFault(
      ({ links, random }) => [{ from: 0, until: 100, effect: impair(links, { loss: random.float() }) }],
      true,
    );
    const { planOf } = planOwn(fault, { for: 100, every: 5000 }, 2);
    for (const trial of [0, 1]) {
      const lossIn = (occurrence: number) =>
        streamOfTrial(trial).fork('fault', 'a', 0, 'together', 'effects', occurrence).float();
      expect(planOf(trial).faultEvents).toMatchObject([
        { from: 1000, effect: { impairment: { loss: lossIn(0) } } },
        { from: 6000, effect: { impairment: { loss: lossIn(1) } } },
      ]);
    }
  });

  const randomOnce = { every: { mean: 1000 }, for: 500, times: 1 };
  const startOfWhole = (key: string) =>
    1000 + streamOfTrial(0).fork('composed', 'a', '0', key).exponential(1000);

  test('a composed fault has its own times for each target', () => {
    const parts = () => [faults.pause.with({ at: '100ms', for: '100ms' } as never)];
    const fault = defineFault({ name: 'mine', target: 'node', params: {}, faults: parts });
    const { faultEvents } = planOwn(fault, { ...randomOnce, node: 'n2' }).planOf(0);
    expect(faultEvents).toMatchObject([{ from: micros(startOfWhole('n2') + 100) }]);
  });

  test('a composed fault with a partition has the same times for all links', () => {
    const parts = () => [
      faults.partition.with({ for: '100ms' }),
      faults.loss.with({ rate: '5%', at: '200ms' }),
    ];
    const fault = defineFault({ name: 'mine', target: 'link', params: {}, faults: parts });
    const { faultEvents } = planOwn(fault, randomOnce).planOf(0);
    const start = startOfWhole('together');
    expect(faultEvents.map(({ from }) => from)).toEqual([0, 200, 200, 200].map((at) => micros(start + at)));
  });
});

describe('problems', () => {
  const crash = { fault: 'crash', node: 'n1', for: '2s' } as const;
  const problem = (path: (string | number)[], facts: RegExp) => ({
    path,
    message: expect.stringMatching(facts),
  });

  test('a fault may end with its phase, but not after it', () => {
    const lasting = (length: string) =>
      planTestTrials(phaseWith({ fault: 'pause', node: 'n1', at: '4s', for: length })).problems;
    expect(lasting('6s')).toEqual([]);
    expect(lasting('6001ms')).toEqual([problem([...PATH, 'for'], /"a".*10s/)]);
  });

  test('a part may outlast its composed fault, but must not contradict itself', () => {
    const composedOf = (times: object) =>
      defineFault({
        name: 'mine',
        target: 'link',
        params: {},
        faults: () => [faults.partition.with(times)],
      });
    expect(planOwn(composedOf({ for: '1m' })).problems).toEqual([]);
    expect(planOwn(composedOf({ every: '1s' })).problems).toEqual([
      problem([...PATH, 'fault'], /partition: every: .*`for`/),
    ]);
  });

  test('a fault that throws is reported', () => {
    const fault = linkFault(() => {
      throw new Error('out of range');
    });
    expect(planOwn(fault).problems).toEqual([problem([...PATH, 'fault'], /mine.*out of range/)]);
  });

  test('a sender cannot queue any number of heartbeats', () => {
    const { problems } = planTestTrials({
      phases: [{ name: 'a', for: '100s', faults: [{ fault: 'partition', kind: 'hold' }] }],
      heartbeat: { interval: '10ms', transport: 'oneshot' },
    });
    // Holding heartbeats for 100 s at an interval of 10 ms queues 10,000 of them.
    expect(problems).toEqual([problem([...PATH, 'fault'], /\b10000 heartbeats/)]);
  });

  test('a clock cannot jump beyond the last sequence number', () => {
    // Sequence numbers overflow after 2³² × 100 ms, which is 4971 days.
    const { problems } = planTestTrials(phaseWith({ fault: 'clock-jump', node: 'n1', by: '5000d' }));
    expect(problems).toEqual([problem([...PATH, 'by'], /100ms/)]);
  });

  test('overlapping crashes conflict, and then nothing is planned', () => {
    const { problems, plans } = planTestTrials(phaseWith(crash, { ...crash, at: '1s' }));
    expect(problems).toContainEqual({
      ...problem(['phases', 0, 'faults', 1], /n1/),
      fix: expect.stringContaining('move the crash'),
    });
    expect(plans[0]!.faultEvents).toEqual([]);
  });

  test('conflicts are not reported on top of other problems', () => {
    const { problems } = planTestTrials(phaseWith({ ...crash, node: 'n9' }, crash, { ...crash, at: '1s' }));
    expect(problems).toEqual([problem([...PATH, 'node'], /"n9"/)]);
  });

  const refusesKill: UnsupportedCapabilityCheck = (capability) =>
    capability === 'kill' ? 'cannot kill' : undefined;

  test('what the cluster refuses is reported once for each fault', () => {
    const given = { ...phaseWith({ ...crash, node: 'senders' }, { fault: 'loss', rate: '5%' }), trials: 2 };
    expect(planTestTrials(given, 42, refusesKill).problems).toEqual([
      { path: [...PATH, 'fault'], message: 'cannot kill', inapplicable: true },
    ]);
  });

  test('an invalid fault is not refused as well', () => {
    const { problems } = planTestTrials(phaseWith({ ...crash, times: 2 }), 42, refusesKill);
    expect(problems).toEqual([problem([...PATH, 'times'], /`every`/)]);
  });

  test('a refusal counts if any planned trial needs the capability', () => {
    const ofSecondTrial = new Rng(42, 'test', 'trial', 1, 'fault', 'a', 0, 'together', 'effects', 0).float();
    const fault = linkFault(
      ({ links, random }) => [
        {
          from: 0,
          until: 100,
          effect: impair(links, random.float() === ofSecondTrial ? { delay: 5 } : { loss: 0.5 }),
        },
      ],
      true,
    );
    const refusesDelay: UnsupportedCapabilityCheck = (capability) =>
      capability === 'delay' ? 'cannot delay' : undefined;
    expect(planOwn(fault, {}, 1, refusesDelay).problems).toEqual([]);
    expect(planOwn(fault, {}, 3, refusesDelay).problems).toEqual([
      { path: [...PATH, 'fault'], message: 'cannot delay', inapplicable: true },
    ]);
  });
});
