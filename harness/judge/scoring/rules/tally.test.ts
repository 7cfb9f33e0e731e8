import { describe, expect, test } from 'vitest';
import type { TrialRule } from '../../../base/model/rules.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { SAMPLE_EXPECTATION } from '../../../dev/testing/failures.ts';
import { countRuleOutcomes as count, tallyTestRow } from '../../../dev/testing/rules.ts';
import type { LeadershipEvidence } from '../programs/leadership/evidence.ts';
import { notCalmEnough, notJudged, RULE_HELD, type RuleOutcome } from './outcome.ts';
import type { TalliedRules } from './tally.ts';

const NO_LEAK: TrialRule = { name: 'no-leak' };
const ELECTED: TrialRule = { name: 'leader-elected', within: 2000 };
const OWNER: TrialRule = { name: 'single-owner', within: 2000 };
const TRUST: TrialRule = { name: 'suspicion-ends', allowance: 500 };
const DETECTION: TrialRule = { name: 'detection', bounds: { detection: 500, recovery: 400 } };

const VIOLATED: RuleOutcome = { kind: 'violated', violation: 'it broke' };
const TOO_SHORT = notJudged('ends-too-soon');
const OPEN: RuleOutcome = { ...TOO_SHORT, openSuspicion: 'n1 still suspected n3' };
const PASSED: CheckResult = { ...SAMPLE_EXPECTATION, name: 'stated', verdict: 'pass' };

function listVerdicts({ checks }: TalliedRules): string[] {
  return checks.map(({ name, verdict }) => `${name}: ${verdict}`);
}

describe.for([NO_LEAK, ELECTED, OWNER, TRUST])('$name', (rule) => {
  test('held only in the trials that say so', () => {
    expect(tallyTestRow({ rules: [count(rule, RULE_HELD, TOO_SHORT, RULE_HELD)] })).toMatchObject({
      checks: [],
      held: [{ name: rule.name, trials: 2 }],
      unchecked: [],
    });
  });

  test('fails for one violation', () => {
    expect(tallyTestRow({ rules: [count(rule, RULE_HELD, VIOLATED, TOO_SHORT)] })).toMatchObject({
      checks: [{ verdict: 'fail', rule: { exercised: 2, held: 1 } }],
      held: [],
      unchecked: [],
    });
  });

  test('is unchecked for the main reason of its trials', () => {
    expect(tallyTestRow({ rules: [count(rule, TOO_SHORT, notJudged('ended-early'))] })).toMatchObject({
      checks: [],
      held: [],
      unchecked: [{ reason: 'ended-early' }],
    });
  });

  test('is not mentioned without a trial that recorded its input', () => {
    for (const counted of [count(rule), count(rule, notJudged('not-recorded'))])
      expect(tallyTestRow({ rules: [counted] })).toEqual({
        checks: [],
        held: [],
        unchecked: [],
        warnings: [],
      });
  });
});

test('a definition can show a rule that held, or that was not judged', () => {
  const rules = [count(DETECTION, TOO_SHORT), count({ name: 'clean-shutdown' }, RULE_HELD)];
  const tallied = tallyTestRow({ rules });
  expect(listVerdicts(tallied)).toEqual(['detection: inconclusive', 'clean-shutdown: pass']);
  expect(tallied.unchecked).toEqual([]);
});

test('a doubt outweighs a trial that held, but not a violation', () => {
  const doubt = notJudged('doubtful-overlap');
  expect(tallyTestRow({ rules: [count(OWNER, RULE_HELD, doubt)] })).toMatchObject({
    checks: [{ verdict: 'inconclusive', moreObservedTime: null }],
    held: [],
    unchecked: [],
  });
  expect(listVerdicts(tallyTestRow({ rules: [count(OWNER, doubt, VIOLATED)] }))).toEqual([
    'single-owner: fail',
  ]);
});

test('a stated check that fails for the same suspicion takes the place of the rule', () => {
  const stated: CheckResult = { ...PASSED, verdict: 'fail', violation: { expected: 'trust' } };
  const rules = [count(TRUST, VIOLATED)];
  expect(tallyTestRow({ stated: [stated], rules })).toMatchObject({ checks: [stated], held: [] });
  expect(tallyTestRow({ stated: [{ ...stated, level: 'warn' }], rules }).checks).toHaveLength(2);
});

test('an open suspicion is a warning, unless another trial violated the rule', () => {
  expect(tallyTestRow({ rules: [count(TRUST, RULE_HELD, OPEN)] }).warnings).toMatchObject([
    { id: 'open-suspicion' },
  ]);
  expect(tallyTestRow({ rules: [count(TRUST, VIOLATED, OPEN)] }).warnings).toEqual([]);
});

test('rules on suspicions do not hold for a log that shows none', () => {
  const leadership = { peerLog: 'unmatched', hasStore: false } as LeadershipEvidence;
  const held = [DETECTION, ELECTED, TRUST].map((rule) => count(rule, RULE_HELD));
  expect(tallyTestRow({ leadership, rules: held })).toMatchObject({
    checks: [],
    held: [{ name: ELECTED.name }],
  });

  const rules = [count(TRUST, notJudged('no-trust-line'))];
  expect(tallyTestRow({ leadership, rules }).unchecked).toHaveLength(1);
  expect(tallyTestRow({ leadership: { ...leadership, hasStore: true }, rules }).unchecked).toEqual([]);
});

test('a shrunk file is inconclusive only if it exercises no rule', () => {
  const shrunk = { scenario: { chaos: { trial: 1 } } as Scenario };
  const unexercised = count(DETECTION, TOO_SHORT);
  expect(tallyTestRow({ rules: [unexercised, count(NO_LEAK, RULE_HELD)] }, shrunk).checks).toEqual([]);
  expect(listVerdicts(tallyTestRow({ rules: [unexercised] }, shrunk))).toEqual(['detection: inconclusive']);
});

describe('a scenario for clusters', () => {
  const planned = { isTimedForCluster: true } as const;

  test('shows the rules that held', () => {
    const rules = [count(ELECTED, RULE_HELD), count(TRUST, TOO_SHORT)];
    expect(listVerdicts(tallyTestRow({ rules }, planned))).toEqual(['leader-elected: pass']);
  });

  test('is inconclusive if a suspicion stays open', () => {
    const tallyTrust = (outcome: RuleOutcome): TalliedRules =>
      tallyTestRow({ stated: [PASSED], rules: [count(TRUST, outcome)] }, planned);
    expect(listVerdicts(tallyTrust(TOO_SHORT))).toEqual(['stated: pass']);
    expect(listVerdicts(tallyTrust(OPEN))).toEqual(['stated: pass', 'suspicion-ends: inconclusive']);
  });

  test('is inconclusive if it judged nothing', () => {
    const rules = [count(ELECTED, notCalmEnough('no-calm-majority', 2000))];
    const { checks, unchecked } = tallyTestRow({ rules }, planned);
    const why = 'no majority was free of faults for more than 2 s';
    expect(unchecked).toEqual([{ name: ELECTED.name, row: 'mine', why }]);
    expect(checks).toMatchObject([{ verdict: 'inconclusive', why: `not judged, because ${why}` }]);
  });
});
