import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { Defect } from '../../../base/result/defects.ts';
import type { Diagnosis, Symptom } from '../../../base/result/failure.ts';
import {
  buildClusterContext,
  type ClusterFault,
  crashDuring,
  cutDuring,
  freezeDuring,
  type LiteralCluster,
  leadDuring,
  logOpinion,
  sendEachSecond,
  talkDuring,
} from '../../../dev/testing/literal-cluster-logs.ts';
import { diagnoseCluster } from './diagnose.ts';

type Events = LiteralCluster['events'];

const ISOLATION = cutDuring(['n3'], ['n1', 'n2'], 10_000, 40_000);

function buildDefect(defect: Defect, node: NodeId, peer: NodeId, since: Ms, at: Ms): Symptom {
  return { kind: 'defect', defect, description: '', node, peer, since, at };
}

/** One connection a second, with a request and an answer. */
function pollDuring(node: NodeId, peer: NodeId, from: Ms, until: Ms): TrialEvent[] {
  return sendEachSecond(node, peer, from, until).flatMap(({ at }): TrialEvent[] => {
    const connection = at + Number(node < peer);
    return [
      { kind: 'connect', at, node, peer, connection },
      { kind: 'sent', at, node, peer, connection, message: 1, bytes: 1 },
      { kind: 'sent', at, node: peer, peer: node, connection, message: 1, bytes: 1 },
      { kind: 'closed', at, node, peer, connection },
    ];
  });
}

describe('a node that suspects a restarted peer, and answers its polls', () => {
  const find = (...events: Events): Diagnosis | undefined =>
    diagnoseCluster(
      buildClusterContext({
        faults: [crashDuring('n3', 10_000, 40_000)],
        events: [
          logOpinion(13_000, 'n1', 'suspects', 'n3'),
          pollDuring('n3', 'n1', 40_000, 100_000),
          ...events,
        ],
      }),
      { kind: 'no-recovery', node: 'n1', peer: 'n3', since: 40_000, at: 70_000 },
    )?.diagnosis;
  const ofPeer = pollDuring('n3', 'n1', 0, 10_000);
  const ofNode = pollDuring('n1', 'n3', 0, 10_000);

  test('has stopped its own requests', () => {
    const attempt = { node: 'n1', peer: 'n3', connection: 1, at: 10_500 };
    const refusal: TrialEvent[] = [
      { kind: 'connect', ...attempt },
      { kind: 'socket-error', code: 'ECONNREFUSED', ...attempt },
    ];
    expect(find(ofPeer, ofNode, refusal)).toMatchObject({
      rule: 'requests-stopped',
      evidence: expect.stringContaining('ended with ECONNREFUSED at 10.500 s'),
    });
  });

  test('ignores the peer if it still polls', () => {
    expect(find(ofPeer, ofNode, pollDuring('n1', 'n3', 40_000, 100_000))).toMatchObject({
      rule: 'peer-ignored',
      fix: expect.stringMatching(/^Accept a restarted peer/),
    });
  });

  test('may do either if only one of the two used to connect', () => {
    for (const earlier of [ofPeer, ofNode])
      expect(find(earlier)).toMatchObject({
        rule: 'peer-ignored',
        fix: expect.stringMatching(/^The traffic does not show whether/),
      });
  });
});

describe.for(['simulated', 'live'] as const)('%s', (mode) => {
  const diagnose = (symptom: Symptom, cluster: LiteralCluster): Diagnosis | undefined =>
    diagnoseCluster(buildClusterContext({ mode, ...cluster }), symptom)?.diagnosis;

  describe('a lasting suspicion', () => {
    const symptom: Symptom = { kind: 'no-recovery', node: 'n1', peer: 'n3', since: 40_000, at: 70_000 };
    const suspicion = logOpinion(13_000, 'n1', 'suspects', 'n3');
    const find = (events: Events, rest: Partial<LiteralCluster> = {}): Diagnosis | undefined =>
      diagnose(symptom, { faults: [ISOLATION], events: [suspicion, ...events], ...rest });

    test('nodes that stopped sending have lost contact', () => {
      expect(find([talkDuring('n1', 'n3', 0, 20_000)])).toMatchObject({
        rule: 'no-further-contact',
        evidence:
          'n3 sent nothing to n1 after 19.500 s, and n1 sent nothing to n3 after 19.500 s, although both ran and their link had no fault for 60 s from 40.000 s.',
      });
    });

    test('a node that still sends is not named as silent', () => {
      const { evidence } = find([sendEachSecond('n1', 'n3', 0), sendEachSecond('n3', 'n1', 0, 20_000)])!;
      expect(evidence).toMatch(/^n3 sent nothing to n1 after 19.500 s, although/);
    });

    test('a silence that a doubling backoff explains proves nothing', () => {
      const faults = [cutDuring(['n3'], ['n1'], 10_000, 65_000)];
      expect(find([talkDuring('n1', 'n3', 0, 60_000)], { faults })).toBeUndefined();
    });

    test('nodes that never talked directly have lost no contact', () => {
      expect(find([talkDuring('n1', 'n2', 0), talkDuring('n2', 'n3', 0)])).toBeUndefined();
    });

    test.for(['traffic', 'changes', 'summary'] as const)('a log with the gap %s proves nothing', (kind) => {
      expect(find([talkDuring('n1', 'n3', 0, 20_000)], { gaps: [{ kind }] })).toBeUndefined();
    });

    test('a fault that still applies excuses the silence', () => {
      const faults = [cutDuring(['n3'], ['n1'], 10_000, 80_000)];
      expect(find([talkDuring('n1', 'n3', 0, 20_000)], { faults })).toBeUndefined();
    });

    test('a peer that is heard is ignored, and a restart changes the fix', () => {
      expect(find([talkDuring('n1', 'n3', 0)])).toMatchObject({
        rule: 'peer-ignored',
        fix: expect.not.stringContaining('incarnation'),
      });
      const events = [talkDuring('n1', 'n3', 0, 10_000), talkDuring('n1', 'n3', 40_000)];
      expect(find(events, { faults: [crashDuring('n3', 10_000, 40_000)] })).toMatchObject({
        rule: 'peer-ignored',
        fix: expect.stringContaining('incarnation'),
      });
    });

    test('the close of a replaced connection changes the fix', () => {
      const findFix = (connection: number): string | undefined =>
        find([
          talkDuring('n1', 'n3', 0),
          { kind: 'connect', at: 9000, node: 'n3', peer: 'n1', connection: 2 },
          { kind: 'closed', at: 13_000, node: 'n1', peer: 'n3', connection },
        ])?.fix;
      expect(findFix(1)).toContain('old connection');
      expect(findFix(2)).not.toContain('old connection');
    });

    test('a peer that returned late was not ignored', () => {
      const trust = logOpinion(80_000, 'n1', 'trusts', 'n3');
      expect(
        find([talkDuring('n1', 'n3', 0, 20_000), talkDuring('n1', 'n3', 75_000), trust]),
      ).toBeUndefined();
    });
  });

  describe('a missing suspicion', () => {
    const symptom: Symptom = { kind: 'missed-detection', node: 'n1', peer: 'n3', since: 10_000, at: 20_000 };
    const find = (faults: readonly ClusterFault[], ...events: Events): Diagnosis | undefined =>
      diagnose(symptom, { faults, events: [talkDuring('n1', 'n3', 0), ...events] });

    test('a silent peer is trusted, for good or for too long', () => {
      expect(find([ISOLATION])).toMatchObject({
        rule: 'silent-peer-trusted',
        evidence: expect.stringContaining('no suspicion in 30 s'),
      });
      expect(find([ISOLATION], logOpinion(25_000, 'n1', 'suspects', 'n3'))!.evidence).toContain(
        'only after 15 s',
      );
    });

    test('only nodes without any contact are told about `judges`', () => {
      const events = [talkDuring('n1', 'n2', 0), talkDuring('n2', 'n3', 0)];
      expect(diagnose(symptom, { faults: [ISOLATION], events })!.fix).toContain('judges');
      expect(find([ISOLATION])!.fix).not.toContain('judges');
    });

    test('a third node can vouch for the peer', () => {
      expect(find([cutDuring(['n3'], ['n1'], 10_000, 40_000)])).toBeUndefined();
    });

    test('an observer that was frozen is not blamed', () => {
      expect(find([ISOLATION, freezeDuring('n1', 11_000, 19_000)])).toBeUndefined();
    });
  });

  describe('a false positive', () => {
    const find = (at: Ms, cluster: Partial<LiteralCluster>): string | undefined =>
      diagnose(
        { kind: 'false-positive', node: 'n1', peer: 'n3', since: at, at },
        { events: [talkDuring('n1', 'n3', 0), logOpinion(at, 'n1', 'suspects', 'n3')], ...cluster },
      )?.rule;

    test('a node blames its own pause only if it suspects as it wakes', () => {
      const freeze = freezeDuring('n1', 10_000, 40_000);
      expect(find(40_001, { faults: [freeze] })).toBe('own-pause-blamed');
      expect(find(42_000, { faults: [freeze] })).toBeUndefined();
      expect(find(40_001, { faults: [freeze, ISOLATION] })).toBeUndefined();
    });

    test('a peer that has dropped the frozen node was silent indeed', () => {
      const events = [
        talkDuring('n1', 'n3', 0, 12_000),
        logOpinion(12_000, 'n3', 'suspects', 'n1'),
        logOpinion(40_001, 'n1', 'suspects', 'n3'),
      ];
      expect(find(40_001, { faults: [freezeDuring('n1', 10_000, 40_000)], events })).toBeUndefined();
    });

    test('a step of the clock is blamed only if a replay needs it', () => {
      const faults = [
        { effect: { kind: 'wall-clock', node: 'n1', by: 60_000 }, from: 10_000, until: 50_000 },
      ] as const;
      expect(find(10_200, { faults, needs: { clockSteps: true } })).toBe('wall-clock');
      expect(find(10_200, { faults, needs: { clockSteps: false } })).toBeUndefined();
      expect(find(10_200, { faults })).toBeUndefined();
    });

    test('of several clocks that step, the evidence names one of the two nodes', () => {
      const diagnosis = diagnose(
        { kind: 'false-positive', node: 'n1', peer: 'n3', since: 10_200, at: 10_200 },
        {
          faults: ['n3', 'n2'].map((node) => ({
            effect: { kind: 'wall-clock', node, by: -60_000 },
            from: 10_000,
            until: 50_000,
          })),
          events: [talkDuring('n1', 'n3', 0), logOpinion(10_200, 'n1', 'suspects', 'n3')],
          needs: { clockSteps: true },
        },
      );
      expect(diagnosis?.evidence).toMatch(/^The wall clock of n3 stepped back/);
    });
  });

  describe('two owners', () => {
    const terms = [leadDuring('n3', 1000), leadDuring('n2', 14_000)];
    const find = (faults: readonly ClusterFault[], ...events: Events): Diagnosis | undefined =>
      diagnose(buildDefect('several-leaders', 'n3', 'n2', 14_000, 50_000), {
        stores: ['n1'],
        faults,
        events: [...terms, talkDuring('n2', 'n1', 0), ...events],
      });
    const renewals = talkDuring('n3', 'n1', 0);

    test('an owner that was cut off or frozen has not noticed the expiry', () => {
      expect(find([ISOLATION], renewals)).toMatchObject({
        rule: 'expiry-unnoticed',
        evidence: expect.stringMatching(/^n3 was cut off from the store from 10.000 s to 40.000 s\. n2 took/),
      });
      expect(find([freezeDuring('n3', 10_000, 40_000)], talkDuring('n3', 'n1', 0, 10_000))).toMatchObject({
        rule: 'expiry-unnoticed',
        evidence: expect.stringMatching(/^n3 was frozen/),
      });
    });

    test('an owner that was in touch is not at fault, also after an earlier fault', () => {
      expect(find([], renewals)?.rule).toBe('second-owner');
      expect(find([cutDuring(['n3'], ['n1'], 2000, 3000)], renewals)?.rule).toBe('second-owner');
      expect(find([cutDuring(['n3'], ['n2'], 10_000, 40_000)], renewals)?.rule).toBe('second-owner');
    });

    test('an owner that has only just returned, or whose link loses packets, proves nothing', () => {
      expect(find([cutDuring(['n3'], ['n1'], 2000, 13_000)], renewals)).toBeUndefined();
      const links = [{ from: 'n3', to: 'n1' }];
      const effect = { kind: 'impairment', links, impairment: { loss: 0.5 } } as const;
      expect(find([{ effect, from: 10_000, until: 40_000 }], renewals)).toBeUndefined();
    });

    test('an owner can stop renewing', () => {
      expect(find([], talkDuring('n3', 'n1', 0, 10_000))?.rule).toBe('renewals-stopped');
    });

    test('an owner that never renewed has not stopped', () => {
      expect(find([], talkDuring('n3', 'n1', 0, 1000))).toBeUndefined();
    });

    test('an owner that gives up during the fault is only late', () => {
      const stepDown: TrialEvent = { kind: 'steps-down', node: 'n3', at: 15_000 };
      expect(find([ISOLATION], renewals, stepDown)?.cause).toContain('only after another node');
    });

    test('a grant can be on its way for as long as a fault delays it', () => {
      const links = [{ from: 'n1', to: 'n2' }];
      const effect = { kind: 'impairment', links, impairment: { delay: 5000 } } as const;
      const faults = [{ effect, from: 5000, until: 10_000 }, cutDuring(['n2'], ['n1'], 10_000, 40_000)];
      expect(find(faults, renewals)).toBeUndefined();
    });

    test('a store can lose the lease in a restart', () => {
      expect(find([crashDuring('n1', 10_000, 13_000)], renewals)?.rule).toBe('lease-lost-in-restart');
      expect(find([crashDuring('n1', 2000, 3000)], renewals)?.rule).toBe('second-owner');
    });

    test('a node that cannot reach the store has no grant, unless it had just been answered', () => {
      expect(find([cutDuring(['n2'], ['n1'], 10_000, 40_000)], renewals)?.rule).toBe('lease-not-granted');
      expect(find([cutDuring(['n2'], ['n1'], 13_900, 40_000)], renewals)).toBeUndefined();
    });

    test('a second owner that has just woken may act on an old answer', () => {
      expect(find([freezeDuring('n2', 5000, 13_999)], renewals)).toBeUndefined();
    });
  });

  describe('no owner', () => {
    const find = (fault: ClusterFault, ...events: Events): string | undefined =>
      diagnose(buildDefect('no-leader', 'n2', 'n3', 10_000, 30_000), {
        stores: ['n1'],
        faults: [fault],
        events: [talkDuring('n3', 'n1', 0, 10_000), ...events],
      })?.rule;
    const crash = crashDuring('n3', 10_000, 60_000);

    test('the candidates have stopped asking', () => {
      expect(find(crash, leadDuring('n3', 1000), talkDuring('n2', 'n1', 0, 3000))).toBe(
        'store-not-contacted',
      );
    });

    test('a candidate that asked once may be waiting, unless its connection has closed', () => {
      const freeze = freezeDuring('n3', 10_000, 60_000);
      const term = leadDuring('n3', 1000);
      expect(find(freeze, term, sendEachSecond('n2', 'n1', 1000, 2000))).toBeUndefined();
      expect(find(freeze, term, talkDuring('n2', 'n1', 1000, 2000))).toBeUndefined();
      expect(find(freeze, term, pollDuring('n2', 'n1', 1000, 2000))).toBe('store-not-contacted');
    });

    test('the lease outlives an owner that has crashed or is cut off', () => {
      expect(find(crash, leadDuring('n3', 1000), talkDuring('n2', 'n1', 0))).toBe('lease-outlives-owner');
      expect(find(ISOLATION, leadDuring('n3', 1000, 12_000), talkDuring('n2', 'n1', 0))).toBe(
        'lease-outlives-owner',
      );
    });

    test('a node that had given the lease up, and a store that does not answer, prove nothing', () => {
      expect(find(crash, leadDuring('n3', 1000, 9000), talkDuring('n2', 'n1', 0))).toBeUndefined();
      expect(find(crash, leadDuring('n3', 1000), sendEachSecond('n2', 'n1', 0))).toBeUndefined();
    });
  });

  describe('two leaders', () => {
    const find = (faults: readonly ClusterFault[], ...events: Events): string | undefined =>
      diagnose(buildDefect('several-leaders', 'n3', 'n2', 14_000, 15_000), {
        faults,
        events: [leadDuring('n2', 14_000), ...events],
      })?.rule;
    const talk = talkDuring('n2', 'n3', 0);

    test('a leader without a majority does not step down', () => {
      expect(find([ISOLATION], leadDuring('n3', 1000, 40_600), talk)).toBe('no-step-down');
    });

    test('a frozen leader is at fault only if it goes on after it has woken', () => {
      const faults = [freezeDuring('n3', 10_000, 40_000)];
      const heartbeats = sendEachSecond('n2', 'n3', 0);
      expect(find(faults, leadDuring('n3', 1000, 40_600), heartbeats)).toBeUndefined();
      expect(find(faults, leadDuring('n3', 1000), heartbeats)).toBe('no-step-down');
    });

    test.for([
      [
        'a partition that ends its term',
        ISOLATION,
        40_600,
        /without a majority\.$/,
        /^Step down when no majority/,
      ],
      ['a late step-down', ISOLATION, 16_000, /only after its successor/, /^To rule out/],
      [
        'a partition',
        ISOLATION,
        undefined,
        /majority, or when it hears its successor/,
        /^Step down on any message/,
      ],
      [
        'a freeze',
        freezeDuring('n3', 10_000, 40_000),
        undefined,
        /down when it hears/,
        /^Step down on .* term\.$/,
      ],
    ] as const)('the advice after %s starts with what ends the overlap', ([, fault, until, cause, fix]) => {
      const diagnosis = diagnose(buildDefect('several-leaders', 'n3', 'n2', 14_000, 15_000), {
        faults: [fault],
        events: [leadDuring('n2', 14_000), leadDuring('n3', 1000, until), talk],
      });
      expect(diagnosis?.cause).toMatch(cause);
      expect(diagnosis?.fix).toMatch(fix);
    });

    test('a pair is not told to wait for a majority', () => {
      const findInPair = (until?: Ms): Diagnosis | undefined =>
        diagnose(buildDefect('several-leaders', 'n1', 'n2', 14_000, 15_000), {
          size: 2,
          faults: [cutDuring(['n1'], ['n2'], 10_000, 40_000)],
          events: [leadDuring('n1', 1000, until), leadDuring('n2', 14_000), talkDuring('n1', 'n2', 0)],
        });
      expect(findInPair(40_600)).toBeUndefined();
      expect(findInPair()?.fix).toMatch(/^Of two primaries/);
    });

    test('a minority can elect the second leader', () => {
      const faults = [cutDuring(['n2'], ['n1', 'n3'], 10_000, 40_000)];
      expect(find(faults, leadDuring('n3', 1000), talk)).toBe('elected-without-majority');
    });

    test('leaders that both have a majority ignore each other only if they hear each other', () => {
      expect(find([], leadDuring('n3', 1000), talk)).toBe('rival-ignored');
      const faults = [cutDuring(['n2'], ['n3'], 10_000, 40_000)];
      expect(find(faults, leadDuring('n3', 1000, 40_600), talk)).toBeUndefined();
    });
  });

  test('a majority without a leader starts no election only if it is silent', () => {
    const find = (until: Ms): string | undefined =>
      diagnose(buildDefect('no-leader', 'n1', 'n3', 10_000, 30_000), {
        faults: [ISOLATION],
        events: [leadDuring('n3', 1000), talkDuring('n1', 'n2', 0, until)],
      })?.rule;
    expect(find(14_000)).toBe('no-election');
    expect(find(100_000)).toBeUndefined();
  });

  describe('no leader while a node is away', () => {
    const find = (fault: ClusterFault, ...events: Events): string | undefined =>
      diagnose(buildDefect('no-leader', 'n1', 'n3', 10_000, 30_000), {
        faults: [fault],
        events: [leadDuring('n3', 1000, 10_000), talkDuring('n1', 'n3', 40_000), ...events],
      })?.rule;
    const freeze = freezeDuring('n3', 10_000, 40_000);
    const round = [talkDuring('n1', 'n2', 11_000, 12_000), sendEachSecond('n1', 'n3', 11_000, 12_000)];
    const election = leadDuring('n1', 41_000);

    test('a round that stands still until the node returns waits for it', () => {
      expect(find(freeze, ...round, election)).toBe('waits-for-silent-node');
      expect(find(ISOLATION, ...round, election)).toBe('waits-for-silent-node');
    });

    test('nobody waits without a round, without a later leader, or for a node that refuses', () => {
      expect(find(freeze, election)).toBe('no-election');
      expect(find(freeze, ...round)).toBe('no-election');
      expect(find(crashDuring('n3', 10_000, 40_000), ...round, election)).toBe('no-election');
    });

    test('the traffic of a majority does not show why its elections fail', () => {
      expect(find(freeze, talkDuring('n1', 'n2', 11_000), election)).toBeUndefined();
    });
  });

  describe('no leader after one has stepped down', () => {
    const heartbeats = (from: Ms, until?: Ms): TrialEvent[] =>
      ['n1', 'n2'].flatMap((peer) => talkDuring('n3', peer, from, until));
    const find = (...events: Events): string | undefined =>
      diagnose(buildDefect('no-leader', 'n1', 'n3', 40_000, 60_000), {
        events: [leadDuring('n3', 1000, 40_000), heartbeats(1000, 40_000), ...events],
      })?.rule;

    test('the former leader can go on sending', () => {
      expect(find(heartbeats(40_000))).toBe('former-leader-sends');
      const campaigns = ['n1', 'n2'].map((peer) => sendEachSecond('n3', peer, 40_300));
      expect(find(heartbeats(40_000), ...campaigns)).toBe('former-leader-sends');
    });

    test('its traffic counts from before the time that is judged', () => {
      const events = [leadDuring('n3', 1000, 20_000), heartbeats(1000, 20_000), heartbeats(40_000)];
      const symptom = buildDefect('no-leader', 'n1', 'n3', 50_000, 60_000);
      const faults = [cutDuring(['n3'], ['n1', 'n2'], 18_000, 40_000)];
      expect(diagnose(symptom, { faults, events })?.rule).toBe('former-leader-sends');
    });

    test('another pace, or traffic to only one node, is not that of a leader', () => {
      expect(find(heartbeats(40_000), heartbeats(40_300))).toBeUndefined();
      expect(find(talkDuring('n3', 'n1', 40_000))).toBeUndefined();
    });

    test('traffic that the followers have too proves nothing', () => {
      expect(find(heartbeats(40_000), talkDuring('n1', 'n2', 1000, 40_000))).toBeUndefined();
      expect(find(heartbeats(40_000), talkDuring('n1', 'n2', 40_000))).toBeUndefined();
    });
  });

  test.for([[['n1']], [[]]])(
    'with the stores %j, only a shutdown of the first leader is blamed',
    ([stores]) => {
      const find = (node: NodeId, from: Ms): string | undefined =>
        diagnose(buildDefect('several-leaders', 'n3', 'n2', 14_000, 14_500), {
          size: 4,
          stores,
          faults: [{ effect: { kind: 'down', node, grace: 5000 }, from, until: 40_000, exitAt: 15_000 }],
          events: [leadDuring('n3', 1000), leadDuring('n2', 14_000), talkDuring('n2', 'n1', 0)],
        })?.rule;
      expect(find('n3', 13_900)).toBe('leads-during-shutdown');
      expect(find('n3', 14_600)).toBeUndefined();
      expect(find('n4', 13_900)).toBeUndefined();
    },
  );

  test('the clock of the store is blamed only if a replay needs its step', () => {
    const find = (storeClockSteps: boolean): Diagnosis | undefined =>
      diagnose(buildDefect('several-leaders', 'n3', 'n2', 14_000, 14_500), {
        stores: ['n1'],
        faults: ['n1', 'n3'].map((node) => ({
          effect: { kind: 'wall-clock', node, by: 60_000 },
          from: 13_900,
          until: 50_000,
        })),
        events: [leadDuring('n3', 1000), leadDuring('n2', 14_000)],
        needs: { clockSteps: true, storeClockSteps },
      });
    expect(find(true)).toMatchObject({
      rule: 'store-wall-clock',
      evidence: expect.stringContaining('the store n1'),
    });
    expect(find(false)?.rule).toBe('wall-clock');
  });

  test.for([
    [
      ['TypeError: x is null', 'at f (a.js:1:2)', "Emitted 'error' event", 'Node.js v24.1.0'],
      ': TypeError: x is null',
    ],
    [['level=fatal no quorum', 'bye'], ': level=fatal no quorum'],
    [['ready', 'giving up'], ': giving up'],
    [[], ''],
  ] as const)('an exit after %j is known by its error', ([lines, error]) => {
    const events: TrialEvent[] = [
      { kind: 'log', node: 'n3', at: 1000, text: 'Error: long ago' },
      ...lines.map((text): TrialEvent => ({ kind: 'log', node: 'n3', at: 11_990, text })),
      { kind: 'exited', node: 'n3', at: 12_000, reason: 'exit code 1' },
    ];
    const context = buildClusterContext({ mode, faults: [ISOLATION], events });
    const symptom: Symptom = { kind: 'error', node: 'n3', peer: 'n3', since: 0, at: 12_000 };
    expect(diagnoseCluster(context, symptom)?.crashReason).toBe(`exit code 1${error}`);
  });

  test('a node that returns is blamed for an election only if the leader steps down soon', () => {
    const find = (at: Ms): string | undefined =>
      diagnose(buildDefect('needless-election', 'n2', 'n1', at + 200, at + 200), {
        faults: [ISOLATION],
        events: [leadDuring('n1', 1000, at), leadDuring('n2', at + 200), talkDuring('n1', 'n3', 0)],
      })?.rule;
    expect(find(41_000)).toBe('disruptive-return');
    expect(find(50_000)).toBeUndefined();
  });

  test('an exit has a diagnosis only after a fault, and if no fault has caused it', () => {
    const symptom: Symptom = { kind: 'error', node: 'n3', peer: 'n3', since: 0, at: 12_000 };
    const exit: TrialEvent = { kind: 'exited', node: 'n3', at: 12_000, reason: 'exit code 2' };
    expect(diagnose(symptom, { faults: [ISOLATION], events: [exit] })).toMatchObject({
      rule: 'process-exited',
      evidence: expect.stringContaining('exit code 2, 2 s after the start of a fault'),
    });
    expect(diagnose(symptom, { events: [exit] })).toBeUndefined();
    expect(diagnose(symptom, { faults: [crashDuring('n3', 10_000, 40_000)], events: [] })).toBeUndefined();
  });
});
