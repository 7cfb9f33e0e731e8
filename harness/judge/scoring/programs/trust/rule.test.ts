import { describe, expect, test } from 'vitest';
import { getCrashedNode } from '../../../../base/effects.ts';
import type { ClusterSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../../base/model/fault.ts';
import type { TrustRule } from '../../../../base/model/rules.ts';
import { buildOpinionTimeline } from '../../../../candidates/replay/opinions.ts';
import { buildTestClusterSystem } from '../../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralObservation,
  buildLiteralTrial,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestNodeHistory,
  buildTestNodeLife,
} from '../../../../dev/testing/literal-trials.ts';
import type { NodeHistory, OpinionChange, RecordedTrial } from '../../../../trace/trace.ts';
import { judgeRule } from '../../rules/index.ts';
import type { RuleOutcome } from '../../rules/outcome.ts';
import { buildObserverPeerPairs } from '../../trial/pairs.ts';

// The warm-up ends at 1000 ms.
const END_MS = 3000;
const RULE: TrustRule = { name: 'suspicion-ends', allowance: 500 };
const NODES = ['n1', 'n2', 'n3'];

interface Setup {
  readonly faults?: readonly FaultEvent[];
  /** The times at which n1 starts and stops suspecting n3, in turn. */
  readonly flips: readonly Ms[];
  readonly roles?: ClusterSystemConfiguration['roles'];
  readonly product?: Partial<RecordedTrial['product']>;
  readonly rule?: TrustRule;
}

function isolate(from: Ms, until: Ms): FaultEvent {
  return buildTestFaultEvent(
    buildPartitionEffect({ from: 'n3', to: 'n1' }, { from: 'n1', to: 'n3' }),
    from,
    until,
  );
}

function crash(node: NodeId, from: Ms, until: Ms): FaultEvent {
  return buildTestFaultEvent({ kind: 'down', node }, from, until);
}

function buildHistory(node: NodeId, faults: readonly FaultEvent[]): NodeHistory {
  const down = faults.find(({ effect }) => getCrashedNode(effect) === node);
  if (!down) return buildTestNodeHistory(node);
  const restarted = down.until < END_MS ? [buildTestNodeLife(down.until, END_MS, { incarnation: 1 })] : [];
  return buildTestNodeHistory(node, {
    lives: [buildTestNodeLife(0, down.from, { crashed: true }), ...restarted],
  });
}

function judge({ faults = [], flips, roles = [], product, rule = RULE }: Setup): RuleOutcome {
  const nodes = NODES.map((node) => buildHistory(node, faults));
  const changes = [0, ...flips].map(
    (at, i): OpinionChange => ({ at, state: i % 2 === 0 ? 'trust' : 'suspect' }),
  );
  const link = { from: 'n3', to: 'n1' };
  const observations = nodes[0]!.lives.map(({ from, until }, life) =>
    buildLiteralObservation(link, [], {
      life,
      from,
      until,
      opinions: [life === 0 ? changes : [{ at: from, state: 'trust' }]],
    }),
  );
  const trial = buildLiteralTrial(
    {
      faultEvents: faults,
      pattern: buildTestClusterSystem({ roles, file: 'mine.ts' }),
      nodes: NODES.map((id) => ({ id, offset: 0 })),
    },
    {
      nodes,
      observations,
      product: { blind: [], leaders: [], reported: [link, { from: 'n3', to: 'n2' }], ...product },
    },
  );
  const pairs = buildObserverPeerPairs(trial).map((pair) => ({
    ...pair,
    opinion: buildOpinionTimeline(pair.observation.opinions[0]!, END_MS),
  }));
  return judgeRule(rule, { trial, pairs, until: trial.plan.scenario.warmup });
}

const OPEN = { kind: 'not-judged', openSuspicion: 'n1 still suspected n3' };

test('a suspicion that outlasts the allowance and the trial is a violation', () => {
  expect(judge({ faults: [isolate(1100, 1500)], flips: [1200] })).toEqual({
    kind: 'violated',
    violation: 'n1 still suspected n3 when the trial ended, 1.5 s after the last fault ended at 500ms',
    symptom: { kind: 'no-recovery', node: 'n1', peer: 'n3', since: 1500, at: 2400 },
  });
  expect(judge({ flips: [1200] }).kind).toBe('violated');
});

test('a suspicion that ends holds, even late or in a short trial', () => {
  expect(judge({ faults: [isolate(1100, 1500)], flips: [1200, 2900] }).kind).toBe('held');
  expect(judge({ faults: [isolate(1100, 2800)], flips: [1200, 2900] }).kind).toBe('held');
});

test('a restart of the observer ends its suspicion, but proves nothing just before the end', () => {
  expect(judge({ faults: [crash('n1', 1500, 1600)], flips: [1200] }).kind).toBe('held');
  expect(judge({ faults: [crash('n1', 1500, 2900)], flips: [1200] })).toEqual({
    kind: 'not-judged',
    reason: 'ends-too-soon',
  });
});

test.for([
  { wasFullMesh: true, restartedAt: 1600, kind: 'violated' },
  { wasFullMesh: true, restartedAt: 2500, kind: 'not-judged' },
  { wasFullMesh: false, restartedAt: 1600, kind: 'held' },
])(
  'a forgotten peer counts after an allowance, if all nodes had logged each other: %j',
  ({ wasFullMesh, restartedAt, kind }) => {
    const greetings = { wasFullMesh, forgotten: [{ node: 'n1', peer: 'n3', restartedAt, hadFiles: false }] };
    expect(judge({ faults: [crash('n1', 1500, restartedAt)], flips: [], product: { greetings } }).kind).toBe(
      kind,
    );
  },
);

describe('not judged', () => {
  test('while TCP may still be backing off, or if the suspicion is fresh', () => {
    expect(judge({ faults: [isolate(1100, 2000)], flips: [1200] })).toEqual({
      ...OPEN,
      reason: 'ends-too-soon',
    });
    expect(judge({ faults: [isolate(1100, 1500)], flips: [1200, 1600, 2800] })).toEqual({
      ...OPEN,
      reason: 'fresh-suspicion',
    });
  });

  test('if a fault never ends, which leaves only the suspicion of a live peer open', () => {
    const reason = 'endless-fault';
    expect(judge({ faults: [crash('n3', 1100, END_MS)], flips: [1200] })).toEqual({
      kind: 'not-judged',
      reason,
    });
    expect(judge({ faults: [isolate(1100, END_MS)], flips: [1200] })).toEqual({ kind: 'not-judged', reason });
    expect(judge({ faults: [crash('n2', 1100, END_MS)], flips: [1200] })).toEqual({ ...OPEN, reason });
  });

  test('without a trust pattern, or a line that matches one', () => {
    expect(judge({ flips: [1200], rule: { ...RULE, lacksTrustPattern: true } })).toMatchObject({
      reason: 'no-trust-pattern',
    });
    expect(judge({ flips: [], product: { reported: [] } })).toMatchObject({ reason: 'no-trust-line' });
  });
});

describe('a former leader that stays suspected', () => {
  const leaders = [
    { node: 'n3', at: 0 },
    { node: 'n2', at: 1300 },
  ];
  const failover = { faults: [crash('n3', 1100, 1500)], flips: [1200] };

  test('is right if followers monitor only their leader', () => {
    expect(judge({ ...failover, roles: ['leader'], product: { leaders } }).kind).toBe('held');
    expect(judge({ ...failover, roles: ['leader'], product: { leaders: leaders.slice(0, 1) } }).kind).toBe(
      'violated',
    );
  });

  test('is not judged either if it was elected during the trial', () => {
    const later = [
      { node: 'n2', at: 0 },
      { node: 'n3', at: 500 },
      { node: 'n2', at: 1300 },
    ];
    expect(judge({ ...failover, product: { leaders: later } })).toMatchObject({
      reason: 'unknown-monitoring',
    });
  });

  test('is a violation only if the logs show that followers are monitored', () => {
    expect(judge({ ...failover, product: { leaders } })).toEqual({ ...OPEN, reason: 'unknown-monitoring' });
    expect(judge({ ...failover, product: { leaders, reported: [{ from: 'n1', to: 'n2' }] } }).kind).toBe(
      'violated',
    );
  });
});
