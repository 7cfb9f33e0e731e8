import { describe, expect, test } from 'vitest';
import type { ClusterSystemConfiguration } from '../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { countMonitoringPairs } from '../../../base/watching.ts';
import { buildOpinionTimeline } from '../../../candidates/replay/opinions.ts';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { buildTestClusterSystem } from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralObservation,
  buildLiteralTrial,
  buildTestFaultEvent,
  buildTestNodeHistory,
  buildTestNodeLife,
} from '../../../dev/testing/literal-trials.ts';
import type { NodeIncarnation, OpinionChange, RealSystemRecord } from '../../../trace/trace.ts';
import { evaluateThresholds } from '../checks/checks.ts';
import { collectClusterEvidence } from '../totals/cluster.ts';
import { estimateUnobservedCrashes, sumSuspicionCounts } from '../totals/estimates.ts';
import { scoreObservation } from '../trial/observation.ts';
import { buildObserverPeerPairs } from '../trial/pairs.ts';
import { buildScoringScope, sumPairScores } from '../trial/scope.ts';
import { getPlannedScoredSpans } from '../trial/truth.ts';

const MEMBERS = ['n1', 'n2', 'n3', 'n4'];
const SCORED: Ms = 2000;
const LEADER = { roles: ['leader'] } as const;
const ONE = { roles: ['controller'] } as const;
const BOTH = { roles: ['leader', 'controller'] } as const;

interface Run {
  readonly judges?: Partial<ClusterSystemConfiguration>;
  readonly product?: Partial<RealSystemRecord>;
  /** The node that crashes at 2 s and stays down. */
  readonly crash?: { readonly node: NodeId } & Partial<NodeIncarnation>;
  /** Set if the trace has only the pairs in which an opinion changed, as flatline 0.3.0 wrote it. */
  readonly isSparse?: true;
  /** The suspicions by observer and peer: `'n1 n2': [from, until]` means that n1 suspects n2 in that span. */
  readonly suspicions?: Readonly<Record<string, readonly Ms[]>>;
}

/** Scores a cluster of four nodes from 1 s to 3 s. */
function score({ judges, product, crash, suspicions = {}, isSparse }: Run) {
  const pattern = buildTestClusterSystem({ allowance: { duration: 500, isEstimate: false }, ...judges });
  const endOf = (node: NodeId): Ms => (node === crash?.node ? 2000 : 3000);
  const all = MEMBERS.flatMap((to) =>
    MEMBERS.filter((from) => from !== to).map((from) => {
      const changes = [0, ...(suspicions[`${to} ${from}`] ?? [])].map(
        (at, i): OpinionChange => ({ state: i % 2 === 0 ? 'trust' : 'suspect', at, exact: at, late: 0 }),
      );
      return buildLiteralObservation({ from, to }, [], { until: endOf(to), opinions: [changes] });
    }),
  );
  const observations = isSparse ? all.filter(({ opinions }) => opinions[0]!.length > 1) : all;
  const quietPairs = all.length - observations.length;
  const nodes = MEMBERS.map((id) =>
    buildTestNodeHistory(id, {
      lives: [buildTestNodeLife(0, endOf(id), id === crash?.node ? { crashed: true, ...crash } : {})],
    }),
  );
  const faultEvents = crash ? [buildTestFaultEvent({ kind: 'down', node: crash.node }, 2000, 3000)] : [];
  const trial = buildLiteralTrial(
    { pattern, faultEvents },
    { nodes, observations, quietPairs, product: { blind: [], leaders: [], ...product } },
  );
  const pairs = buildObserverPeerPairs(trial);
  const opinions = observations.map(({ opinions: [changes] }) => buildOpinionTimeline(changes!, 3000));
  const scope = buildScoringScope(trial, pairs, getPlannedScoredSpans(trial));
  const scores = scope.views.map((view, i) => scoreObservation(view, opinions[i]!));
  const { observedTime, falsePositives, suspected, crashes, planned, unwatched } = sumPairScores(
    scope,
    scores,
  );
  const { disagreed, failovers } = collectClusterEvidence(trial, pattern, pairs, opinions, scope);
  return {
    pairs: Math.round((1000 * observedTime) / SCORED) / 1000,
    falsePositives: sumSuspicionCounts(falsePositives),
    crashes: crashes.map(({ kind }) => kind),
    knownToAll: failovers[0]?.knownToAll,
    suspected,
    planned,
    unwatched,
    disagreed,
  };
}

const leads = (node: NodeId, at: Ms = 0) => ({ node, at });
const reports = (to: NodeId, ...peers: NodeId[]) => peers.map((from) => ({ from, to }));

describe('observed time', () => {
  test.each<[string, Run, number]>([
    ['all watch all', {}, 12],
    ['a server watches its clients', { judges: ONE, product: { server: 'n4' } }, 3],
    ['both ends watch', { judges: BOTH, product: { server: 'n1' } }, 6],
    [
      'followers watch a leader that changes',
      { judges: LEADER, product: { leaders: [leads('n1'), leads('n2', 1500)] } },
      3,
    ],
    [
      'a controller that changes',
      { judges: ONE, product: { controllers: [leads('n3'), leads('n2', 1500)] } },
      3,
    ],
    ['a leader and its followers', { judges: BOTH, product: { leaders: [leads('n2')] } }, 6],
  ])('%s: as planned', (_, run, pairs) => {
    expect(score(run).pairs).toBe(pairs);
    expect(
      countMonitoringPairs({ pattern: buildTestClusterSystem(run.judges), nodes: MEMBERS } as never) ?? 12,
    ).toBe(pairs);
  });

  test('a false positive of a server counts in its three pairs, and nobody disagrees', () => {
    const run = { judges: ONE, suspicions: { 'n2 n3': [1500, 1800] } };
    expect(score(run)).toMatchObject({ pairs: 3, falsePositives: 1, suspected: 300, disagreed: 0 });
    expect(score({ ...run, isSparse: true })).toEqual(score(run));
  });

  test('a suspicion of a leader ends with its term', () => {
    const product = { leaders: [leads('n1'), leads('n2', 1800)] };
    const scored = score({ judges: LEADER, product, suspicions: { 'n2 n1': [1500] } });
    expect(scored).toMatchObject({ pairs: 3, falsePositives: 1, suspected: 300, disagreed: 300 });
  });

  test('a suspicion from an earlier term is no false positive if it ends when the peer leads again', () => {
    const product = { leaders: [leads('n1'), leads('n2', 150), leads('n1', 2900)] };
    const scored = score({ judges: LEADER, product, suspicions: { 'n3 n1': [100, 2910] } });
    expect(scored).toMatchObject({ falsePositives: 0, suspected: 0 });
  });

  test('no role hides a false positive', () => {
    const run = { judges: ONE, product: { server: 'n1' }, suspicions: { 'n2 n3': [1500, 1550] } };
    expect(score(run).falsePositives).toBe(1);
  });
});

describe('crashes', () => {
  const product = { leaders: [leads('n1'), leads('n2', 2010)] };

  test('nobody has to detect that of a follower, or of a server that no client watches', () => {
    const nothing = { planned: 1, unwatched: 1, crashes: [] };
    expect(score({ judges: LEADER, product, crash: { node: 'n3' } })).toMatchObject(nothing);
    expect(score({ judges: ONE, product: { server: 'n1' }, crash: { node: 'n1' } })).toMatchObject(nothing);
  });

  test('nobody replaces a registry, even if its workers listen too', () => {
    const run = { judges: ONE, product: { reported: reports('n1', 'n2', 'n3') } };
    expect(score({ ...run, crash: { node: 'n1' } })).toMatchObject({ unwatched: 1, crashes: [] });
    expect(score({ ...run, crash: { node: 'n2' } }).crashes).toEqual(['censored']);
  });

  test('a limit on crashes fails if only unwatched members crashed, which count as no missed crash', () => {
    const evidence = buildTestEvidence({ planned: 2, unwatched: 2 });
    expect(estimateUnobservedCrashes(evidence).value).toBe(0);
    const limit = { metric: 'missed', op: '<=', value: 0, unit: 'count', tags: {} } as never;
    const candidate = { label: 'p', detector: 'p' };
    const facts = { candidate, isPartial: false, plansCrashes: () => true } as never;
    const [check] = evaluateThresholds([limit], candidate, () => evidence, facts);
    expect(check).toMatchObject({ verdict: 'fail', why: expect.stringContaining('no node monitors') });
  });

  test('the successor of a controller has to detect its crash', () => {
    const controllers = [leads('n1'), leads('n2', 2500)];
    const run = { judges: ONE, product: { controllers }, crash: { node: 'n1' } };
    expect(score(run)).toMatchObject({ planned: 1, crashes: ['censored'] });
    expect(score({ ...run, suspicions: { 'n2 n1': [2800] } }).crashes).toEqual(['detected']);
  });

  test.each([LEADER, ONE, BOTH, {}])('a graceful handover is none, but a kill is: %j', (judges) => {
    expect(score({ judges, product, crash: { node: 'n1', leaving: 30 } })).toMatchObject({
      planned: 0,
      crashes: [],
    });
    const killed = score({ judges, product, crash: { node: 'n1' } });
    expect(killed.planned).toBe(1);
    expect(killed.crashes).toContain('censored');
  });

  test('a shutdown without a handover has to be detected, unless the system announces it', () => {
    const crash = { node: 'n3', leaving: 30 };
    const judges = { announcesShutdown: true } as const;
    expect(score({ crash }).crashes).toHaveLength(3);
    expect(score({ judges, crash })).toMatchObject({ planned: 0, crashes: [] });
    expect(score({ judges, crash: { node: 'n3' } }).crashes).toHaveLength(3);
  });

  test('no peer misses an announced shutdown because another peer suspected the node', () => {
    const run = { judges: { announcesShutdown: true }, crash: { node: 'n3', leaving: 30 } };
    const byOne = { 'n1 n3': [2400] };
    const byAll = { ...byOne, 'n2 n3': [2400], 'n4 n3': [2400] };
    expect(score({ ...run, suspicions: byOne }).crashes).toEqual([]);
    expect(score({ ...run, suspicions: byAll }).crashes).toEqual(['detected', 'detected', 'detected']);
    expect(score({ ...run, crash: { node: 'n3' }, suspicions: byOne }).crashes).toContain('censored');
  });

  test('all watchers know of one when the server does', () => {
    const run = { judges: ONE, crash: { node: 'n2' }, suspicions: { 'n1 n2': [2400] } };
    expect(score(run)).toMatchObject({ crashes: ['detected'], knownToAll: 400 });
  });

  test.each<Run>([
    {},
    { judges: ONE },
    { judges: BOTH },
    { judges: LEADER },
    { product: { server: 'n1' } },
    { product: { server: 'n2' } },
    { product: { server: 'n1', reported: reports('n3', 'n1') } },
  ])('a system that never suspects anybody misses them: %j', (run) => {
    expect(score({ ...run, crash: { node: 'n2' } }).crashes).toContain('censored');
  });
});

describe('without `judges`', () => {
  const reported = reports('n1', 'n2', 'n3', 'n4');
  const detected = { crash: { node: 'n2' }, suspicions: { 'n1 n2': [2400] } };

  test('clients of the only server do not watch each other', () => {
    expect(score({ product: { server: 'n1', reported } }).pairs).toBe(3);
    expect(score({ product: { server: 'n1', reported: [...reported, ...reports('n2', 'n1')] } }).pairs).toBe(
      6,
    );
    expect(score({ ...detected, product: { server: 'n1', reported } }).crashes).toEqual(['detected']);
  });

  test.each<Partial<RealSystemRecord>>([
    { reported },
    { server: 'n1', reported: [...reported, ...reports('n3', 'n4')] },
  ])(
    'members that can reach each other, or report on each other, all have to detect a crash: %j',
    (product) => {
      expect(score({ ...detected, product }).crashes).toEqual(['detected', 'censored', 'censored']);
    },
  );
});
