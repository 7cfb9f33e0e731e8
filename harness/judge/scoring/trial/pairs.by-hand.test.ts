import { describe, expect, test } from 'vitest';
import { buildTestClusterSystem, buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralObservation,
  buildLiteralTrial,
  buildTestFaultEvent,
  buildTestFaultRecord,
  buildTestNodeHistory,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { NodeIncarnation, Observation, RecordedTrial } from '../../../trace/trace.ts';
import { buildObserverPeerPairs, buildPairScoringInput } from './pairs.ts';

const PROTOCOL = buildTestProtocol('swim', { counts: 'suspect' });
const crashed = (from: number, until: number, given = {}) =>
  buildTestNodeLife(from, until, { crashed: true, ...given });

/**
 * Builds the observation of n1 by the node `to`.
 * @param states the observer's opinions, keyed by the time at which each begins
 */
const watching = (to: string, states: Record<number, string>, given: Partial<Observation> = {}) =>
  buildLiteralObservation({ from: 'n1', to }, [], {
    opinions: [Object.entries(states).map(([at, state]) => ({ state, at: Number(at) }))] as never,
    ...given,
  });

/**
 * Builds the observer–peer pairs of a test trial.
 * @param lives the incarnations of the peer n1
 */
const pairsIn = (
  lives: NodeIncarnation[],
  observations: Observation[],
  pattern = {},
  given: Partial<RecordedTrial> = {},
) => {
  const nodes = [
    buildTestNodeHistory('n1', { lives }),
    buildTestNodeHistory('n2'),
    buildTestNodeHistory('n3'),
  ];
  return buildObserverPeerPairs(
    buildLiteralTrial({ pattern: { ...PROTOCOL, ...pattern } }, { nodes, observations, ...given }),
  );
};

test('a pair has the heartbeats that arrived, without duplicates, unless a protocol decides by itself', () => {
  const observations = [buildLiteralObservation(N1_TO_OBSERVER_LINK, [100, 200, 200, 300])];
  const push = buildTestProtocol('push');
  for (const plan of [{}, { pattern: push }]) {
    const [pair] = buildObserverPeerPairs(buildLiteralTrial(plan, { observations }));
    expect([...pair!.fresh.at]).toEqual([100, 200, 300]);
    expect(pair).toMatchObject({ observation: observations[0], truth: { sender: 'n1' } });
  }
});

describe('a protocol that decides by itself', () => {
  test('heard of a peer at the start of each life, and five intervals before it stopped trusting it', () => {
    const lives = [crashed(0, 200), crashed(300, 1500), crashed(1700, 2500), buildTestNodeLife(2800, 3000)];
    // The suspicions at 800 and 2000 ms would put a placeholder heartbeat exactly at the start or end of an
    // incarnation. The changes at 1650 and 1800 ms do not follow trust. None of the four adds a heartbeat.
    const states = {
      0: 'suspect',
      310: 'trust',
      800: 'suspect',
      850: 'trust',
      1600: 'suspect',
      1650: 'dead',
      1710: 'trust',
      1800: 'trust',
      2000: 'suspect',
      2100: 'trust',
      2600: 'dead',
    };
    const [pair] = pairsIn(lives, [watching('n2', states, { from: 200, until: 2800 })]);
    const at = Float64Array.of(300, 1100, 1700, 2100);
    expect(pair!.fresh).toEqual({
      at,
      sentAt: at,
      seq: Uint32Array.of(0, 1, 2, 3),
      starts: [0, 2],
      stalls: [],
    });
  });

  test('heard nothing before the observer started', () => {
    const [pair] = pairsIn([buildTestNodeLife(0, 3000)], [watching('n2', { 400: 'trust' }, { from: 400 })]);
    expect([...pair!.fresh.at]).toEqual([400]);
  });
});

describe('where members judge only their leader', () => {
  const heard = (first: NodeIncarnation, leaders?: object[]) => {
    const given = leaders && { product: { leaders } as never };
    return [
      ...pairsIn(
        [first, buildTestNodeLife(2000, 3000)],
        [watching('n2', {})],
        buildTestClusterSystem({ roles: ['leader'] }),
        given,
      )[0]!.fresh.at,
    ];
  };
  const leads = (node: string, at: number) => ({ node, at });

  test('a life that ends in a crash counts if the node led at that instant', () => {
    expect(heard(crashed(0, 1000), [leads('n2', 0), leads('n1', 1000), leads('n3', 1001)])).toEqual([
      0, 2000,
    ]);
    expect(heard(crashed(0, 1000), [leads('n1', 0), leads('n2', 1000)])).toEqual([2000]);
    expect(heard(crashed(0, 1000), [leads('n1', 1001)])).toEqual([2000]);
  });

  test('every crash counts if nothing says who led', () => {
    expect(heard(crashed(0, 1000))).toEqual([0, 2000]);
  });

  test('a leader that shuts down has handed over, if another member leads before it is back', () => {
    const shutdown = crashed(0, 1000, { leaving: 30 });
    expect(heard(shutdown, [leads('n1', 0), leads('n2', 990)])).toEqual([2000]);
    expect(heard(shutdown, [leads('n1', 0), leads('n2', 1999)])).toEqual([2000]);
    expect(heard(shutdown, [leads('n1', 0), leads('n2', 2000)])).toEqual([0, 2000]);
    expect(heard(shutdown, [leads('n1', 0)])).toEqual([0, 2000]);
  });
});

describe('where one member judges a crash at 1 s, it is the first', () => {
  const judges = (observations: Observation[], later = [buildTestNodeLife(2000, 3000)]) =>
    pairsIn([crashed(0, 1000), ...later], observations, buildTestClusterSystem({ roles: ['controller'] }))
      .filter(({ fresh }) => fresh.at[0] === 0)
      .map(({ observation: { link } }) => link.to);
  const slow = watching('n3', { 0: 'trust', 1800: 'suspect' });
  const early = { 0: 'trust', 1200: 'suspect' };

  test('in either order of the observers', () => {
    expect(judges([slow, watching('n2', early)])).toEqual(['n2']);
    expect(judges([watching('n2', early), slow])).toEqual(['n2']);
  });

  test('of the list, if nobody noticed it', () => {
    expect(judges([watching('n2', { 0: 'trust' }), watching('n3', {})])).toEqual(['n2']);
  });

  test('whose suspicion lasted until the restart', () => {
    expect(judges([watching('n2', { ...early, 1500: 'trust' }), slow])).toEqual(['n3']);
    expect(judges([slow, watching('n2', { ...early, 2000: 'trust' })])).toEqual(['n2']);
    expect(judges([slow, watching('n2', { ...early, 2000: 'trust' })], [])).toEqual(['n3']);
  });

  test('that suspected before a restart at the same instant', () => {
    const before = watching('n2', { 0: 'trust', 900: 'suspect', 1100: 'trust' });
    expect(judges([slow, before], [buildTestNodeLife(1000, 3000)])).toEqual(['n2']);
  });

  test('that was up and watched this node', () => {
    expect(judges([watching('n2', early, { until: 1000 }), slow])).toEqual(['n3']);
    expect(judges([watching('n2', early, { from: 1001 }), slow])).toEqual(['n3']);
    expect(judges([watching('n2', early, { until: 1000 })])).toEqual([]);
    const ofAnother = watching('n2', early, { link: { from: 'n3', to: 'n2' }, from: 1 });
    expect(judges([ofAnother, slow])).toEqual(['n3']);
  });
});

describe('the view of a pair', () => {
  const scored = [{ from: 1000, until: 2500 }];
  const viewIn = (trial: RecordedTrial) =>
    buildPairScoringInput(trial, buildObserverPeerPairs(trial)[0]!, scored);

  test('has the settings of the scenario and the observed time', () => {
    const view = viewIn(buildLiteralTrial());
    // The default rewarm period is 20 heartbeat intervals.
    expect(view).toMatchObject({
      scored,
      policy: { paused: 'trust', partitioned: 'trust' },
      rewarm: 2000,
      interval: 100,
      end: 3000,
      stopped: false,
      time: { observedTime: scored },
    });
    expect(view).not.toHaveProperty('widestBracket');
  });

  test('says whether the trial was stopped', () => {
    const end = { end: 2700, how: 'interrupted', detectorFailures: [] } as never;
    expect(viewIn(buildLiteralTrial({}, { end }))).toMatchObject({ end: 2700, stopped: true });
  });

  test('of a real system allows 50 ms for the instant of a crash, and knows when members restarted', () => {
    const plan = { faultEvents: [buildTestFaultEvent({ kind: 'down', node: 'n2' }, 1200, 1500)] };
    const given = {
      product: {} as never,
      faultRecords: [buildTestFaultRecord(0, [1200, 1200], [1500, 1900])],
      observations: [watching('observer', {})],
    };
    const real = buildLiteralTrial({ ...plan, pattern: buildTestClusterSystem() }, given);
    expect(viewIn(real)).toMatchObject({ widestBracket: 50, restarts: [{ from: 1500, until: 1900 }] });
    expect(viewIn(buildLiteralTrial({ ...plan, pattern: PROTOCOL }, given))).not.toHaveProperty('restarts');
  });
});
