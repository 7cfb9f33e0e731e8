import { expect, test } from 'vitest';
import { notJudged } from '../../../harness/judge/scoring/rules/outcome.ts';
import { describeUncheckedRule } from '../../../harness/judge/scoring/rules/unchecked.ts';
import { createTextBlock } from '../../model.ts';
import { buildHeldRuleBlocks } from './held-rules.ts';

function buildScenario(label: string, unchecked: Record<string, string>, overrides = {}) {
  const uncheckedRules = Object.entries(unchecked).map(([name, reason]) =>
    describeUncheckedRule({ name }, label, notJudged(reason)),
  );
  return { rows: [{ label, metrics: {} }], checks: [], uncheckedRules, ...overrides };
}

function expectLines(scenarios: object[], lines: string[]): void {
  const blocks = buildHeldRuleBlocks({ scenarios });
  expect(blocks).toMatchObject(lines.map((line) => createTextBlock(line)));
}

test('one line names the rules that were never judged, grouped by what would judge them', () => {
  const unchecked = {
    'one-connection': 'no-reconnect',
    'no-leak': 'no-reconnect',
    'idle-traffic': 'not-idle',
  };
  expectLines(
    [buildScenario('chat', unchecked), buildScenario('chat', unchecked)],
    ['Not judged: one-connection, no-leak (run fifty-reconnects); idle-traffic (run idle)'],
  );
});

test('a rule that held or was violated in another scenario was judged', () => {
  const judged = {
    heldRules: [{ name: 'no-leak', row: 'chat', trials: 1 }],
    checks: [{ rule: { name: 'no-storm' }, row: 'chat', verdict: 'fail' }],
  };
  expectLines(
    [
      buildScenario('chat', { 'no-leak': 'no-reconnect', 'no-storm': 'no-retry' }),
      buildScenario('chat', {}, judged),
    ],
    ['Rules that held: no-leak'],
  );
});

test('an obstacle outranks a scenario that did not exercise the rule', () => {
  expectLines(
    [
      buildScenario('chat', { 'no-storm': 'no-retry' }),
      buildScenario('chat', { 'no-storm': 'refused-attempts-unseen' }),
    ],
    ['Not judged: no-storm (run with --kernel-network)'],
  );
});

test('gives the reason in place of a scenario that has already run', () => {
  expectLines(
    [buildScenario('chat', { 'no-leak': 'few-reconnects' }, { name: 'fifty-reconnects' })],
    ['Not judged: no-leak (there were too few reconnects to show growth)'],
  );
});

test('a rule with an accepted failure at a step did not hold', () => {
  const heldRules = ['no-crash', 'no-storm'].map((name) => ({ name, row: 'chat', trials: 1 }));
  const acceptedAtSteps = [{ row: 'chat', rule: 'no-crash', causes: [] }];
  expectLines([buildScenario('chat', {}, { heldRules, acceptedAtSteps })], ['Rules that held: no-storm']);
});

test('names the configuration if the rule held for another', () => {
  const held = { heldRules: [{ name: 'no-leak', row: 'feed', trials: 1 }] };
  expectLines(
    [buildScenario('chat', { 'no-leak': 'ends-too-soon' }), buildScenario('feed', {}, held)],
    ['Rules that held: no-leak', 'Not judged: no-leak for chat (run fifty-reconnects)'],
  );
});

test('a rule for leadership has its own line, as in results without reason codes', () => {
  const uncheckedRules = [
    { name: 'single-leader', row: 'raft', why: 'the definition has no `stepsDown` pattern' },
  ];
  expectLines(
    [buildScenario('raft', {}, { uncheckedRules })],
    ['Not checked for raft: single-leader, because the definition has no `stepsDown` pattern.'],
  );
});

test('an overlap says why it is no violation, unless it is one, and a lease has owners', () => {
  const withOverlap = (hasStore: boolean, checks: object[] = []) => {
    const row = { label: 'mine', metrics: { leader_overlap: { value: 5000 } }, leadership: { hasStore } };
    return [buildScenario('mine', {}, { rows: [row], checks })];
  };
  const length = 'at once for up to 5 s after the warm-up (leader_overlap).';
  expectLines(withOverlap(false), [
    `Several nodes of mine led ${length} That does not violate single-leader, which permits a stale leader while a fault affects it, and for the allowance afterwards.`,
  ]);
  expectLines(withOverlap(true, [{ rule: { name: 'single-owner' }, row: 'mine', verdict: 'fail' }]), [
    `Several nodes of mine owned the lease ${length}`,
  ]);
});

test('an overlap is not called permitted if its rule was not judged', () => {
  const row = { label: 'mine', metrics: { leader_overlap: { value: 5000 } }, leadership: { hasStore: true } };
  const uncheckedRules = [{ name: 'single-owner', row: 'mine', why: 'the trial ended early' }];
  expectLines(
    [buildScenario('mine', {}, { rows: [row], uncheckedRules })],
    [
      'Not checked for mine: single-owner, because the trial ended early.',
      'Several nodes of mine owned the lease at once for up to 5 s after the warm-up (leader_overlap).',
    ],
  );
});

test('suspicion-ends did not hold if another check reports a suspicion that never ended', () => {
  const heldRules = [{ name: 'suspicion-ends', row: 'gossip', trials: 1 }];
  const failed = { name: 'false_positives', row: 'gossip', level: 'fail', verdict: 'fail' };
  const healthy = buildScenario('gossip', {}, { heldRules });
  expectLines([healthy, buildScenario('gossip', {}, { checks: [{ ...failed, endless: true }] })], []);
  expectLines(
    [healthy, buildScenario('gossip', {}, { checks: [failed] })],
    ['Rules that held: suspicion-ends'],
  );
});
