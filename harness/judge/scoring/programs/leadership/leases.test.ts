import { describe, expect, test } from 'vitest';
import type { ClusterSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../../base/model/fault.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import {
  announceLeader as announce,
  buildLeadershipTrial,
  crashMember as crash,
  impairMember as impair,
  logStepDown as stepDown,
} from '../../../../dev/testing/literal-leadership.ts';
import { buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';
import { countRuleOutcomes, judgeEventRule, tallyTestRow } from '../../../../dev/testing/rules.ts';
import type { LeadershipEvent, RecordedTrial } from '../../../../trace/trace.ts';
import type { Evidence } from '../../aggregation/evidence.ts';
import { RULE_HELD } from '../../rules/outcome.ts';
import { collectLeadershipEvidence } from './evidence.ts';
import { warnOfUnclearLogs } from './gaps.ts';

// An owner has 100 ms to learn that its lease is gone.
const ALLOWANCE_MS = 400;
const RAFT = { mode: 'virtual', allowance: { duration: ALLOWANCE_MS, isEstimate: true } } as const;
const LEASE = { ...RAFT, stores: ['n1'], lacksLog: true, file: 'lease.mjs' } as const;

/** n2 leads from the start. */
function buildTrial(
  faults: readonly FaultEvent[],
  events: readonly LeadershipEvent[],
  system: Partial<ClusterSystemConfiguration> = LEASE,
): RecordedTrial {
  return buildLeadershipTrial('logged', faults, [announce('n2', 0), ...events], system);
}

function pause(node: NodeId, from: Ms, until: Ms): FaultEvent {
  return buildTestFaultEvent({ kind: 'paused', node }, from, until);
}

function cutOneWay(from: NodeId, to: NodeId, since: Ms, until: Ms): FaultEvent {
  return buildTestFaultEvent(
    { kind: 'impairment', links: [{ from, to }], impairment: { cut: 'drop' } },
    since,
    until,
  );
}

function judge(name: LeadershipRule['name'], trial: RecordedTrial): string {
  const outcome = judgeEventRule({ name, within: ALLOWANCE_MS }, trial);
  if (outcome.kind === 'not-judged') return 'not judged';
  return outcome.kind;
}

function listWarnings(trial: RecordedTrial): string[] {
  const evidence = { cluster: { leadership: collectLeadershipEvidence(trial) } } as Evidence;
  return warnOfUnclearLogs(new Map([['mine', evidence]])).map(({ id }) => id);
}

describe('single-owner', () => {
  /** n3 gets the lease at 1200 ms. */
  function buildTakeover(
    faults: readonly FaultEvent[],
    stopsAt: Ms,
    system: Partial<ClusterSystemConfiguration> = LEASE,
  ): RecordedTrial {
    return buildTrial(faults, [announce('n3', 1200), stepDown('n2', stopsAt)], system);
  }

  test('an owner that is cut off may overlap only by the order of two lines', () => {
    const faults = [impair('n2', 1000, 2000)];
    expect(judge('single-owner', buildTakeover(faults, 1210))).toBe('held');
    expect(judge('single-owner', buildTakeover(faults, 1211))).toBe('violated');
  });

  test('the symptom names the stale owner first', () => {
    const outcome = judgeEventRule({ name: 'single-owner', within: 1 }, buildTakeover([], 2000));
    expect(outcome.kind === 'violated' && outcome.symptom).toMatchObject({
      defect: 'several-leaders',
      node: 'n2',
      peer: 'n3',
      since: 1200,
      at: 1210,
    });
  });

  test.for([
    [1300, [], 'held'],
    [1301, [], 'not judged'],
    [1450, [], 'not judged'],
    [1451, [], 'violated'],
    [2200, [{ at: 2290, late: 900 }], 'not judged'],
    [
      2200,
      [
        { at: 1500, late: 400 },
        { at: 2000, late: 400 },
      ],
      'not judged',
    ],
    [2200, [{ at: 2000, late: 700 }], 'violated'],
    [
      1700,
      [
        { at: 1100, late: 900 },
        { at: 2900, late: 900 },
      ],
      'violated',
    ],
  ] as const)('live, an owner that stops at %i ms with the stalls %j is %s', ([at, harnessLags, outcome]) => {
    const trial = { ...buildTakeover([], at, { ...LEASE, mode: 'live' }), harnessLags };
    expect(judge('single-owner', trial)).toBe(outcome);
    expect(listWarnings(trial)).toEqual(outcome === 'not judged' ? ['doubtful-overlap'] : []);

    const rule: LeadershipRule = { name: 'single-owner', within: ALLOWANCE_MS };
    const { checks } = tallyTestRow({
      rules: [countRuleOutcomes(rule, RULE_HELD, judgeEventRule(rule, trial))],
    });
    const doubtful = checks.filter(({ verdict }) => verdict !== 'fail');
    expect(doubtful.map(({ verdict }) => verdict)).toEqual(outcome === 'not judged' ? ['inconclusive'] : []);
  });

  test.for([
    [4000, 18_000, [], 'held'],
    [4000, 18_100, [], 'violated'],
    [1200, 17_000, [], 'held'],
    [1200, 17_100, [], 'violated'],
    [4000, 30_000, [impair('n2', 11_000, 29_000)], 'held'],
  ] as const)(
    'with a long allowance, a takeover at %i ms bounds the grace of an owner that stops at %i ms',
    ([takeoverAt, stopsAt, others, outcome]) => {
      const trial = buildTrial(
        [pause('n2', 1000, 12_000), ...others],
        [announce('n3', takeoverAt), stepDown('n2', stopsAt)],
        { ...LEASE, allowance: { duration: 600_000, isEstimate: true } },
      );
      expect(judge('single-owner', { ...trial, end: { ...trial.end, end: 60_000 } })).toBe(outcome);
    },
  );

  test('a frozen owner must stop promptly when it wakes, and its overlap counts from then', () => {
    const faults = [pause('n2', 1000, 2000)];
    expect(judge('single-owner', buildTakeover(faults, 2110))).toBe('held');
    expect(judge('single-owner', buildTakeover(faults, 2111))).toBe('violated');
    expect(collectLeadershipEvidence(buildTakeover(faults, 2050))!.longestOverlap).toBe(50);
  });

  test('a trial that ends just after the owner wakes is not judged', () => {
    expect(judge('single-owner', buildTrial([pause('n2', 1000, 2950)], [announce('n3', 1200)]))).toBe(
      'not judged',
    );
  });

  test.for([
    ['before', 1100, 1140],
    ['during', 1190, 1210],
    ['after', 1205, 1245],
  ] as const)('a short pause %s the takeover does not hide two owners', ([, from, until]) => {
    const system = { ...LEASE, allowance: { duration: 600_000, isEstimate: true } };
    const faults = [impair('n2', 500, 2000), pause('n2', from, until)];
    expect(judge('single-owner', buildTakeover(faults, 1300, system))).toBe('violated');
  });

  test('a second pause does not use up the grace of the first', () => {
    const faults = [pause('n2', 1000, 2000), pause('n2', 2020, 2500)];
    expect(judge('single-owner', buildTakeover(faults, 2590))).toBe('held');
    expect(judge('single-owner', buildTakeover(faults, 2591))).toBe('violated');
  });

  test('an overlap counts until a trial ends early', () => {
    const trial = buildTakeover([], 2000);
    const judgeUntil = (end: Ms) =>
      judge('single-owner', { ...trial, end: { ...trial.end, how: 'interrupted', end } });
    expect([judgeUntil(1210), judgeUntil(1211)]).toEqual(['not judged', 'violated']);
  });

  test.for([
    [{ key: 'b' }, 'held', 0],
    [{}, 'held', 0],
    [{ key: 'a' }, 'violated', 1800],
  ] as const)('a takeover of the key b after a step-down with %j is %s', ([scope, outcome, overlap]) => {
    const events = [
      ...['a', 'b'].map((key) => ({ ...announce('n2', 0), key })),
      { ...stepDown('n2', 1100), ...scope },
      { ...announce('n3', 1200), key: 'b' },
    ];
    const trial = buildLeadershipTrial('logged', [], events, LEASE);
    expect(judge('single-owner', trial)).toBe(outcome);
    expect(collectLeadershipEvidence(trial)!.longestOverlap).toBe(overlap);
  });

  test('a crashed owner owns nothing', () => {
    expect(judge('single-owner', buildTrial([crash('n2', 1000, 1500)], [announce('n3', 1200)]))).toBe('held');
  });

  /** n2 gets SIGTERM at 1000 ms, and n3 gets the lease at 1200 ms. */
  function buildShutdown(exitsAt: Ms, others: readonly FaultEvent[] = [], isCovered = true): RecordedTrial {
    const shutdown = buildTestFaultEvent({ kind: 'down', node: 'n2', grace: 1200 }, 1000, 2500);
    const trial = buildTrial([shutdown, ...others], [announce('n3', 1200)]);
    const nodes = trial.nodes.map((node) =>
      node.id === 'n2'
        ? {
            ...node,
            lives: node.lives.with(0, { ...node.lives[0]!, until: exitsAt, leaving: exitsAt - 1000 }),
          }
        : node,
    );
    const leadership = {
      ...trial.product!.leadership!,
      ...(isCovered && { coversShutdowns: true as const }),
    };
    return { ...trial, nodes, product: { ...trial.product!, leadership } };
  }

  test('an owner that is shutting down owns the lease until it exits', () => {
    expect(judge('single-owner', buildShutdown(1210))).toBe('held');
    expect(judge('single-owner', buildShutdown(1211))).toBe('violated');
  });

  test('a shutdown proves nothing if the answer of the store is held up, or the log was not followed', () => {
    expect(judge('single-owner', buildShutdown(2000, [cutOneWay('n1', 'n2', 900, 1900)]))).toBe('held');
    expect(judge('single-owner', buildShutdown(2000, [], false))).toBe('held');
  });

  test.for([
    ['crashes', crash('n1', 1000, 1150)],
    ['freezes', pause('n1', 1000, 1150)],
    ['steps its clock', buildTestFaultEvent({ kind: 'wall-clock', node: 'n1', by: 5000 }, 1150, 2900)],
  ] as const)('a store that %s may keep its owner, but not add one', ([, fault]) => {
    expect(judge('single-owner', buildTrial([fault], []))).toBe('held');
    expect(judge('single-owner', buildTakeover([fault], 1211))).toBe('violated');
  });

  test('without logged step-downs or any owner, nothing is proved', () => {
    const events = [announce('n2', 0), announce('n3', 1200)];
    expect(judge('single-owner', buildLeadershipTrial('unknown', [], events, LEASE))).toBe('not judged');
    const silent = buildLeadershipTrial('logged', [], [], LEASE);
    expect([judge('single-owner', silent), listWarnings(silent)]).toEqual([
      'not judged',
      ['unmatched-leads'],
    ]);
  });
});

describe('leader-elected with a store', () => {
  test('nobody owes an owner while the store is down, and somebody does afterwards', () => {
    const judgeOwnerAt = (at: Ms): string =>
      judge(
        'leader-elected',
        buildTrial([crash('n1', 1000, 2000)], [stepDown('n2', 1100), announce('n3', at)]),
      );
    expect([judgeOwnerAt(2400), judgeOwnerAt(2401)]).toEqual(['held', 'violated']);
  });

  test('one candidate is enough, whatever happens between candidates', () => {
    const faults = [crash('n2', 1000, 3000), cutOneWay('n3', 'n2', 0, 3000)];
    expect(judge('leader-elected', buildTrial(faults, []))).toBe('violated');
  });

  test('a candidate that gets no replies can block the lease, and one whose requests are lost cannot', () => {
    const lost = [stepDown('n2', 1100)];
    expect(judge('leader-elected', buildTrial([cutOneWay('n1', 'n2', 1000, 3000)], lost))).toBe('held');
    expect(judge('leader-elected', buildTrial([cutOneWay('n2', 'n1', 1000, 3000)], lost))).toBe('violated');
  });
});

test.for([
  ['leader-elected', RAFT, 'no-calm-majority'],
  ['leader-elected', LEASE, 'no-calm-store'],
  ['single-leader', RAFT, 'unfinished-trial'],
  ['single-owner', LEASE, 'unfinished-trial'],
] as const)('%s does not hold in an interrupted trial', ([name, system, reason]) => {
  const trial = buildTrial([], [], system);
  const interrupted: RecordedTrial = { ...trial, end: { ...trial.end, how: 'interrupted' } };
  expect(judge(name, trial)).toBe('held');
  expect(judgeEventRule({ name, within: ALLOWANCE_MS }, interrupted)).toMatchObject({
    kind: 'not-judged',
    reason,
  });
});

test('a step of a wall clock excuses a missing leader, unless the rule says otherwise', () => {
  const step = buildTestFaultEvent({ kind: 'wall-clock', node: 'n3', by: -60_000 }, 0, 3000);
  const trial = buildTrial([step, crash('n2', 1000, 2000)], [], RAFT);
  const rule = { name: 'leader-elected', within: ALLOWANCE_MS } as const;
  expect(judgeEventRule(rule, trial).kind).toBe('not-judged');
  expect(judgeEventRule({ ...rule, holdsDuringClockSteps: true }, trial).kind).toBe('violated');
});

test('a log that matches nothing in spite of a crash is a warning', () => {
  const system = { ...RAFT, file: 'raft.mjs' };
  expect(listWarnings(buildTrial([crash('n2', 1000, 2000)], [], system))).toEqual(['unmatched-log']);
  expect(listWarnings(buildTrial([], [], system))).toEqual([]);
  expect(listWarnings(buildTrial([crash('n2', 1000, 1020)], [], system))).toEqual([]);
});

describe('needless elections', () => {
  const TAKEOVER = [stepDown('n2', 1900), announce('n3', 2000)];
  const RE_ELECTION = [stepDown('n2', 1900), announce('n2', 2000)];
  const REPEATS = [announce('n2', 1500), announce('n3', 1600, 'n2'), announce('n1', 1700, 'n3')];

  test.for([
    ['the first election and repeated announcements', RAFT, [], REPEATS, 0],
    ['a change without a fault', RAFT, [], TAKEOVER, 1],
    ['a re-election after a step-down', RAFT, [], RE_ELECTION, 1],
    ['a crash of the leader', RAFT, [crash('n2', 1800, 2500)], [announce('n3', 2000)], 0],
    ['an isolated leader', RAFT, [impair('n2', 1500, 2500)], TAKEOVER, 0],
    ['an isolated follower', RAFT, [impair('n1', 1000, 1850)], TAKEOVER, 1],
    ['a lost majority', RAFT, [crash('n1', 1500, 1950), pause('n3', 1600, 1950)], RE_ELECTION, 0],
    ['a fault of the leader one allowance earlier', RAFT, [pause('n2', 1400, 1500)], TAKEOVER, 0],
    ['a fault of the leader before that', RAFT, [pause('n2', 1400, 1499)], TAKEOVER, 1],
    ['a crash of the store', LEASE, [crash('n1', 1500, 1950)], TAKEOVER, 0],
    ['a cut between the owner and the store', LEASE, [cutOneWay('n1', 'n2', 1500, 2500)], TAKEOVER, 0],
    ['a cut between another node and the store', LEASE, [impair('n3', 1500, 1850)], TAKEOVER, 1],
  ] as const)('%s', ([, system, faults, events, count]) => {
    expect(collectLeadershipEvidence(buildTrial(faults, events, system))!.needlessElections).toBe(count);
  });

  test.for([
    [1901, 0],
    [1900, 1],
  ] as const)('a step-down at 1900 ms, with an unscored phase until %i ms', ([end, count]) => {
    const trial = buildTrial([], TAKEOVER);
    const phases = [
      { name: 'slow', from: 1000, until: end, score: false },
      { name: 'cut', from: end, until: 3000, score: true },
    ];
    const evidence = collectLeadershipEvidence({ ...trial, plan: { ...trial.plan, phases } });
    expect(evidence!.needlessElections).toBe(count);
  });

  test('if only followers name the leader, each new name counts once', () => {
    const events = [announce('n1', 0, 'n2'), announce('n1', 2000, 'n3'), announce('n2', 2100, 'n3')];
    const trial = buildLeadershipTrial('unknown', [], events, RAFT);
    expect(collectLeadershipEvidence(trial)!.needlessElections).toBe(1);
  });
});

test.for([
  { lostAt: 999, untested: 2, kind: 'not-judged' },
  { lostAt: 1000, untested: 1, kind: 'held' },
  { lostAt: 2100, untested: 0, kind: 'held' },
])('a lease that is lost at $lostAt ms leaves $untested cuts untested', ({ lostAt, untested, kind }) => {
  const cuts = [1000, 2000].map((at) => ({ ...impair('n2', at, at + 200), leaderInsteadOf: 'n2' }));
  const trial = buildTrial(cuts, [stepDown('n2', lostAt)]);
  expect(collectLeadershipEvidence(trial)!.ownerCuts).toEqual({ aimed: 2, untested });
  expect(judgeEventRule({ name: 'single-owner', within: ALLOWANCE_MS }, trial).kind).toBe(kind);
});
