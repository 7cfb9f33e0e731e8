import { describe, expect, test } from 'vitest';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../../base/model/fault.ts';
import type { LeadershipRule } from '../../../../base/model/rules.ts';
import {
  announceLeader as announce,
  buildLeadershipTrial as buildTrial,
  crashMember as crash,
  impairMember as impair,
  logStepDown as stepDown,
} from '../../../../dev/testing/literal-leadership.ts';
import { buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';
import { countRuleOutcomes, judgeEventRule, tallyTestRow } from '../../../../dev/testing/rules.ts';
import type { LeadershipEvent, RecordedTrial } from '../../../../trace/trace.ts';
import { RULE_HELD } from '../../rules/outcome.ts';
import { shouldObserverDetectCrash } from '../watchers.ts';
import { collectLeadershipEvidence } from './evidence.ts';

// The warm-up ends at 1000 ms, and the trial at 3000 ms.
const WITHIN_MS = 400;

function judge(name: LeadershipRule['name'], trial: RecordedTrial): string {
  const outcome = judgeEventRule({ name, within: WITHIN_MS }, trial);
  if (outcome.kind === 'not-judged') return 'not exercised';
  return outcome.kind;
}

describe.for(['logged', 'unknown'] as const)('leader-elected, with step-downs %s', (stepDowns) => {
  function judgeAfterN1(faults: readonly FaultEvent[], ...events: LeadershipEvent[]): string {
    return judge('leader-elected', buildTrial(stepDowns, faults, [announce('n1', 0), ...events]));
  }

  test('an election exactly at the limit is in time', () => {
    expect(judgeAfterN1([crash('n1', 1000, 2000)], announce('n2', 1400))).toBe('held');
    expect(judgeAfterN1([crash('n1', 1000, 2000)], announce('n2', 1401))).toBe('violated');
  });

  test('a leader that is cut off does not count, and one that a peer names does', () => {
    expect(judgeAfterN1([impair('n1', 1000, 2000)])).toBe('violated');
    expect(judgeAfterN1([impair('n1', 1000, 2000)], announce('n3', 1200, 'n2'))).toBe('held');
  });

  test('a minority owes no leader', () => {
    expect(judgeAfterN1([crash('n1', 1000, 3000), crash('n2', 1100, 3000)])).toBe('held');
  });

  test('loss in the majority excuses it, and a short delay does not', () => {
    const lost = crash('n1', 1000, 3000);
    expect(judgeAfterN1([lost, impair('n2', 0, 3000, { loss: 0.5 })])).toBe('not exercised');
    expect(judgeAfterN1([lost, impair('n2', 0, 3000, { delay: 10 })])).toBe('violated');
  });

  test('after a partition, the limit starts when TCP has had as long again to retransmit', () => {
    const faults = [crash('n1', 1000, 3000), impair('n2', 1000, 1500)];
    expect(judgeAfterN1(faults, announce('n2', 2400))).toBe('held');
    expect(judgeAfterN1(faults, announce('n2', 2401))).toBe('violated');
  });

  test('a replaced leader does not lead again by restarting', () => {
    const faults = [crash('n1', 1000, 1500), crash('n2', 2000, 3000)];
    expect(judgeAfterN1(faults, announce('n2', 1200))).toBe('violated');
  });

  test('only without logged step-downs may a leader carry on after a restart', () => {
    expect(judgeAfterN1([crash('n1', 1000, 1100)])).toBe(stepDowns === 'logged' ? 'violated' : 'held');
  });

  test('a cluster that never announces a leader fails', () => {
    expect(judge('leader-elected', buildTrial(stepDowns, [], []))).toBe('violated');
  });
});

describe('an earlier leader whose step-down cannot be seen', () => {
  test('may remain if its successor was elected during a fault', () => {
    const faults = [impair('n1', 1000, 1300), crash('n2', 2000, 3000)];
    const trial = buildTrial('unknown', faults, [announce('n1', 0), announce('n2', 1200)]);
    expect(judge('leader-elected', trial)).toBe('held');
    expect(judge('single-leader', trial)).toBe('not exercised');
    expect(collectLeadershipEvidence(trial)!.longestOverlap).toBeUndefined();
  });

  test('is replaced by a successor that is announced without a fault', () => {
    const trial = buildTrial('unknown', [crash('n2', 2000, 3000)], [announce('n1', 0), announce('n2', 0)]);
    expect(judge('leader-elected', trial)).toBe('violated');
  });
});

describe('single-leader', () => {
  function buildSplit(...later: LeadershipEvent[]): RecordedTrial {
    return buildTrial(
      'logged',
      [impair('n1', 1000, 1600)],
      [announce('n1', 0), announce('n2', 1200), ...later],
    );
  }

  test('a stale leader must step down within the limit after the backoff, and is measured', () => {
    expect(judge('single-leader', buildSplit(stepDown('n1', 2600)))).toBe('held');
    expect(judge('single-leader', buildSplit(stepDown('n1', 2601)))).toBe('violated');
    expect(collectLeadershipEvidence(buildSplit(stepDown('n1', 2600)))!.longestOverlap).toBe(1400);
  });

  test('a wall clock that stays wrong excuses two leaders only for the size of its step', () => {
    const buildStepped = (...later: LeadershipEvent[]): RecordedTrial =>
      buildTrial(
        'logged',
        [buildTestFaultEvent({ kind: 'wall-clock', node: 'n1', by: -500 }, 1000, 3000)],
        [announce('n1', 0), announce('n2', 1200), ...later],
      );
    expect(judge('single-leader', buildStepped(stepDown('n1', 1900)))).toBe('held');
    expect(judgeEventRule({ name: 'single-leader', within: WITHIN_MS }, buildStepped())).toHaveProperty(
      'violation',
      'n1 and n2 led at once for 1.5 s while connected, from 0.500 s',
    );
  });

  test('naming another leader is a step-down', () => {
    expect(judge('single-leader', buildSplit(announce('n1', 1700, 'n2')))).toBe('held');
  });

  test('a crash ends a term, and a repeated announcement is no overlap', () => {
    const events = [announce('n1', 0), announce('n2', 1200), announce('n2', 1300)];
    const trial = buildTrial('logged', [crash('n1', 1000, 1500)], events);
    expect(collectLeadershipEvidence(trial)!.longestOverlap).toBe(0);
  });
});

test('a failed election that the end of its fault cuts short is a warning from a quarter of the limit', () => {
  const rules = [countRuleOutcomes({ name: 'leader-elected', within: WITHIN_MS }, RULE_HELD)];
  const countWarnings = (length: Ms, ...events: LeadershipEvent[]): number => {
    const trial = buildTrial('unknown', [crash('n1', 1000, 1000 + length)], [announce('n1', 0), ...events]);
    return tallyTestRow({ rules, leadership: collectLeadershipEvidence(trial) }).warnings.length;
  };
  expect([countWarnings(99), countWarnings(100), countWarnings(300, announce('n2', 1200))]).toEqual([
    0, 1, 0,
  ]);
});

test('a trace from before the rules exercises neither', () => {
  const trial = { ...buildTrial('logged', [], []), product: { blind: [], leaders: [] } };
  expect([judge('leader-elected', trial), judge('single-leader', trial)]).toEqual([
    'not exercised',
    'not exercised',
  ]);
});

test('followers need not detect the crash of a leader that had stepped down', () => {
  const mustDetect = (...events: LeadershipEvent[]): boolean => {
    const trial = buildTrial('logged', [crash('n1', 1500, 2500)], [announce('n1', 0), ...events]);
    return shouldObserverDetectCrash(trial, { from: 'n1', to: 'n2' }, trial.nodes[0]!.lives[0]!);
  };
  expect(mustDetect()).toBe(true);
  expect(mustDetect(stepDown('n1', 1400))).toBe(false);
});
