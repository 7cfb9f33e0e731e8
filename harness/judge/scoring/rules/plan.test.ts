import { expect, test } from 'vitest';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import { CONNECTION_RULE_NAMES } from '../../../base/model/rules.ts';
import { buildLiteralScenario } from '../../../dev/testing/literal-trials.ts';
import { planRules } from './plan.ts';

const CONNECTION_SYSTEM = { pattern: { kind: 'connection' } } as Candidate;
const DETECTOR = {} as Candidate;
const SCENARIO = buildLiteralScenario({
  warmup: 700,
  phases: ['before', 'during', 'after'].map((name) => ({
    name,
    for: 2000,
    score: true,
    faults: [],
    expect: [],
  })),
});

function plan(candidates: readonly Candidate[]): Expectation[] {
  return planRules(candidates, {
    scenario: SCENARIO,
    systems: undefined,
    chaosBounds: undefined,
    isTimedForCluster: false,
  });
}

test('the configurations of a connection system share its rules', () => {
  const sweep = ['a', 'b'].map((label) => ({ ...CONNECTION_SYSTEM, label }));
  expect(plan(sweep)).toEqual(plan([CONNECTION_SYSTEM]));
});

test('a scenario has no rules without a connection system', () => {
  const otherSystem = { pattern: { kind: 'another' } } as unknown as Candidate;
  expect(plan([DETECTOR, otherSystem])).toEqual([]);
});

test('one connection system adds every rule to the last phase', () => {
  expect(plan([DETECTOR, CONNECTION_SYSTEM])).toMatchObject(
    CONNECTION_RULE_NAMES.map((name) => ({
      rule: { name },
      phase: 'after',
      opinion: 'trust',
      nodes: [],
      by: 'all',
      from: 700,
      until: 700,
      path: [],
    })),
  );
});

test('each rule states its name and a demand', () => {
  const texts = plan([CONNECTION_SYSTEM]).map(({ text }) => text);
  expect(texts).toEqual(CONNECTION_RULE_NAMES.map((name) => expect.stringMatching(`^${name}: \\w+`)));
  expect(texts).toContain('no-crash: no end throws or exits');
});

test('the rules on what can be policy only warn, and every other rule fails', () => {
  const others = plan([CONNECTION_SYSTEM]).filter(({ level }) => level !== 'fail');
  expect(others.map(({ rule, level }) => [rule.name, level])).toEqual([
    ['session-restored', 'warn'],
    ['steady-calls', 'warn'],
    ['idle-traffic', 'warn'],
    ['retry-jitter', 'warn'],
    ['backoff-capped', 'warn'],
    ['backoff-resets', 'warn'],
    ['connect-deadline', 'warn'],
  ]);
});
