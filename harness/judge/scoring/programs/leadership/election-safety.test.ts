import { describe, expect, test } from 'vitest';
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
import { judgeEventRule } from '../../../../dev/testing/rules.ts';
import type { LeadershipEvent } from '../../../../trace/trace.ts';

/** The limit is 400 ms, and the trial ends at 3000 ms. */
function judge(
  name: LeadershipRule['name'],
  faults: readonly FaultEvent[],
  events: readonly LeadershipEvent[],
) {
  const outcome = judgeEventRule({ name, within: 400 }, buildLeadershipTrial('logged', faults, events));
  if (outcome.kind === 'not-judged') return outcome.reason;
  return outcome.kind === 'violated' && outcome.canBePolicy ? 'warns' : outcome.kind;
}

function win(node: string, at: number, term: string): LeadershipEvent {
  return { ...announce(node, at), term };
}

describe('one-leader-per-term', () => {
  const wipe = buildTestFaultEvent({ kind: 'down', node: 'n2', losesState: true }, 1000, 1100);
  test.for([
    ['a new term', [], [win('n2', 1200, '2')], 'held'],
    ['the same term after a step-down', [], [stepDown('n1', 1000), win('n2', 1200, '1')], 'violated'],
    ['the same term after a restart', [crash('n2', 1000, 1100)], [win('n2', 1200, '1')], 'violated'],
    ['the same term after a loss of files', [wipe], [win('n2', 1200, '1')], 'held'],
    ['the same term of another key', [], [{ ...win('n2', 1200, '1'), key: 'b' }], 'held'],
    ['the word of a follower', [], [{ ...announce('n3', 1200, 'n2'), term: '1' }], 'held'],
  ] as const)('%s', ([, faults, events, outcome]) => {
    expect(judge('one-leader-per-term', faults, [win('n1', 0, '1'), ...events])).toBe(outcome);
  });
});

describe('majority-elected', () => {
  const isolation = impair('n3', 1000, 2000);
  const freeze = buildTestFaultEvent({ kind: 'paused', node: 'n3' }, 900, 1500);
  test.for([
    ['an election at the limit', [isolation], win('n3', 1400, '2'), 'early-minority-election'],
    ['an election after it', [isolation], win('n3', 1401, '2'), 'violated'],
    ['an election without terms', [isolation], announce('n3', 1401), 'warns'],
    ['an election after the fault', [isolation], win('n3', 2000, '2'), 'held'],
    ['an election in the majority', [isolation], win('n2', 1500, '2'), 'held'],
    ['votes from before a freeze', [isolation, freeze], win('n3', 1501, '2'), 'early-minority-election'],
    ['a stale leader that repeats itself', [impair('n1', 1000, 2000)], announce('n1', 1500), 'held'],
    [
      'the last survivor',
      [crash('n1', 900, 2000), crash('n2', 1000, 2000)],
      win('n3', 1500, '2'),
      'violated',
    ],
    ['packet loss', [impair('n3', 1000, 2000, { loss: 0.5 })], win('n3', 1500, '2'), 'no-lasting-minority'],
  ] as const)('%s', ([, faults, event, outcome]) => {
    expect(judge('majority-elected', faults, [announce('n1', 0), event])).toBe(outcome);
  });
});

describe('leader-steps-down', () => {
  const isolation = impair('n1', 1000, 2000);
  const freeze = buildTestFaultEvent({ kind: 'paused', node: 'n1' }, 1000, 2000);
  const takeover = announce('n2', 1200);
  test.for([
    ['a step-down at the limit', isolation, [takeover, stepDown('n1', 1400)], 'held'],
    ['a step-down after it', isolation, [takeover, stepDown('n1', 1401)], 'violated'],
    ['a leader that nobody replaces', isolation, [], 'no-successor'],
    ['an isolation that ends at the limit', impair('n1', 1000, 1400), [takeover], 'no-isolated-leader'],
    ['a frozen leader', freeze, [takeover], 'no-isolated-leader'],
    ['an isolated follower', impair('n3', 1000, 2000), [], 'no-isolated-leader'],
  ] as const)('%s', ([, fault, events, outcome]) => {
    expect(judge('leader-steps-down', [fault], [announce('n1', 0), ...events])).toBe(outcome);
  });
});

describe('leader-agreed', () => {
  test.for([
    ['a follower that learns of the change', [], 1200, [announce('n3', 1300, 'n2')], 'held'],
    ['one that does not', [], 2599, [], 'violated'],
    ['one that repeats the old name', [], 1200, [announce('n3', 2900, 'n1')], 'violated'],
    ['one that still has time', [], 2600, [], 'no-settled-views'],
    ['one that is cut off', [impair('n3', 1000, 3000)], 1200, [], 'held'],
    ['one that names nobody after a restart', [crash('n3', 1000, 1500)], 1200, [], 'held'],
  ] as const)('%s', ([, faults, at, later, outcome]) => {
    const events = [announce('n1', 0), announce('n3', 0, 'n1'), announce('n2', at), announce('n1', at, 'n2')];
    expect(judge('leader-agreed', faults, [...events, ...later])).toBe(outcome);
  });
});

test('leader-agreed blames no winner for its silence if only followers announce a leader', () => {
  const before = [announce('n2', 0, 'n1'), announce('n3', 0, 'n1'), announce('n1', 1200, 'n2')];
  expect(judge('leader-agreed', [], [...before, announce('n3', 1200, 'n2')])).toBe('held');
  expect(judge('leader-agreed', [], before)).toBe('violated');
});

test('a further key needs an owner only from its first announcement', () => {
  const late = { ...announce('n2', 1000), key: 'b' };
  const both = [{ ...announce('n1', 0), key: 'a' }, late];
  expect(judge('leader-elected', [], both)).toBe('held');
  expect(judge('leader-elected', [], [...both, stepDown('n2', 1500)])).toBe('violated');
  expect(judge('leader-elected', [], [late])).toBe('violated');
});

test('a warning about one key hides no failure of another', () => {
  const events = [
    { ...announce('n3', 1500), key: 'a' },
    { ...win('n3', 1600, '2'), key: 'b' },
  ];
  expect(judge('majority-elected', [impair('n3', 1000, 2000)], events)).toBe('violated');
});
