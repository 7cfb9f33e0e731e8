/** Names the rules that always hold: those that held throughout a run, and those that it could not check. */
import { INVARIANT_NAMES } from '../../../harness/base/model/rules.ts';
import type { UncheckedRule } from '../../../harness/base/result/checks.ts';
import { showsOnlyLeadership } from '../../../harness/base/result/subject.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { findMax, sumBy } from '../../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../harness/base/util/format-time.ts';
import { formatTruncatedList, pluralize } from '../../../harness/base/util/text.ts';
import {
  listNeverJudgedConnectionRules,
  listNeverJudgedRules,
} from '../../../harness/judge/scoring/checks/never-judged.ts';
import { failsForLastingSuspicion } from '../../../harness/judge/scoring/programs/trust/repeated.ts';
import { describeWhatWouldJudge } from '../../../harness/judge/scoring/rules/unchecked.ts';
import { createTextBlock, type ReportBlock } from '../../model.ts';
import { nameHolder } from '../leadership.ts';
import { buildMissingStoreBlocks } from './missing-store.ts';

const OVERLAP_WORDS = {
  leader: {
    verb: 'led',
    rule: 'single-leader',
    excuse: 'permits a stale leader while a fault affects it, and for the allowance afterwards',
  },
  owner: {
    verb: 'owned the lease',
    rule: 'single-owner',
    excuse: 'permits a brief handover, and gives an owner time to stop after a freeze that cost its lease',
  },
} as const;

export function buildHeldRuleBlocks(result: Result): ReportBlock[] {
  const { scenarios } = result;
  const exercised = new Set(scenarios.flatMap(({ heldRules = [] }) => heldRules.map(({ name }) => name)));
  const violated = new Set(
    scenarios.flatMap(({ checks, acceptedAtSteps = [] }) => [
      ...checks.filter(({ verdict }) => verdict === 'fail').map(({ rule }) => rule?.name),
      ...acceptedAtSteps.map(({ rule }) => rule),
    ]),
  );
  if (scenarios.some(mayHideTrustViolation)) violated.add('suspicion-ends');
  const held = INVARIANT_NAMES.filter((name) => exercised.has(name) && !violated.has(name));
  const heldBlock: ReportBlock = { kind: 'text', text: `Rules that held: ${held.join(', ')}`, more: true };
  const lines = [
    ...describeUncheckedLeadershipRules(scenarios),
    ...describeLeaderOverlaps(scenarios),
    ...describeNeedlessElections(scenarios),
  ];
  return [
    ...(held.length > 0 ? [heldBlock] : []),
    ...buildUnjudgedRuleBlocks(result),
    ...lines.map((line) => createTextBlock(line)),
    ...buildMissingStoreBlocks(scenarios),
  ];
}

/** Scoring omits a violation of `suspicion-ends` that another failed check already reports. */
function mayHideTrustViolation({ checks, heldRules = [] }: ScenarioResult): boolean {
  return checks.some(
    (check) =>
      failsForLastingSuspicion(check) &&
      !heldRules.some(({ name, row }) => name === 'suspicion-ends' && row === check.row),
  );
}

/** Lists the unjudged rules, grouped by remedy. */
export function buildUnjudgedRuleBlocks({ scenarios, skipped = [] }: Result): ReportBlock[] {
  const rules = listUnjudgedRules({ scenarios });
  if (rules.length === 0) return [];
  const labels = new Set(scenarios.flatMap(({ rows }) => rows.map(({ label }) => label)));
  const scenarioNames = scenarios.map(({ name }) => name);
  const skippedNames = skipped.filter(({ notRun }) => !notRun).map(({ name }) => name);
  const canSimulate = !scenarios.some(({ testsCommands }) => testsCommands);
  const groups = [
    ...Map.groupBy(rules, (rule) => describeWhatWouldJudge(rule, scenarioNames, skippedNames, canSimulate)),
  ].map(([remedy, group]) => `${nameRules(group, labels.size)} (${remedy})`);
  return [{ kind: 'text', text: `Not judged: ${groups.join('; ')}`, more: true }];
}

export function listUnjudgedRules({ scenarios }: Pick<Result, 'scenarios'>): UncheckedRule[] {
  return showsOnlyLeadership(scenarios) ? [] : listNeverJudgedConnectionRules(scenarios);
}

/** Names the configurations of a rule only if it was judged for others. */
function nameRules(rules: readonly UncheckedRule[], configurationCount: number): string {
  const names = [...Map.groupBy(rules, ({ name }) => name)].map(([name, group]) =>
    group.length < configurationCount ? `${name} for ${group.map(({ row }) => row).join(' and ')}` : name,
  );
  return names.join(', ');
}

function describeUncheckedLeadershipRules(scenarios: readonly ScenarioResult[]): string[] {
  const lines = listNeverJudgedRules(scenarios)
    .filter(({ reason }) => reason === undefined)
    .map(({ name, row, why }) => `Not checked for ${row}: ${name}, because ${why}.`);
  return [...new Set(lines)];
}

function describeNeedlessElections(scenarios: readonly ScenarioResult[]): string[] {
  const counts = scenarios.flatMap(({ name, rows }) =>
    rows.map(({ label, metrics }) => ({ name, label, count: metrics['needless_elections']?.value ?? 0 })),
  );
  const affected = counts.filter(({ count }) => count > 0);
  return [...Map.groupBy(affected, ({ label }) => label)].map(([label, own]) => {
    const total = pluralize(
      sumBy(own, ({ count }) => count),
      'election',
    );
    const where = scenarios.length > 1 ? `, in ${formatTruncatedList(own.map(({ name }) => name))}` : '';
    const holder = nameHolder(scenarios);
    return `${label} held ${total} that no fault of the ${holder} explains (needless_elections)${where}.`;
  });
}

function describeLeaderOverlaps(scenarios: readonly ScenarioResult[]): string[] {
  const rows = scenarios
    .flatMap((scenario) => scenario.rows)
    .filter(({ metrics }) => typeof metrics['leader_overlap']?.value === 'number');
  return [...Map.groupBy(rows, ({ label }) => label)].flatMap(([label, own]) => {
    const overlap = findMax(own.map(({ metrics }) => metrics['leader_overlap']!.value!));
    const { verb, rule, excuse } = OVERLAP_WORDS[own[0]!.leadership?.hasStore ? 'owner' : 'leader'];
    const isInDoubt = scenarios.some((scenario) => mayHaveForbiddenOverlap(scenario, label, rule));
    // The metric covers only scored phases, whereas the rules cover all.
    if (overlap === 0) return isInDoubt ? [] : `No two nodes of ${label} ${verb} at once.`;
    const fact = `Several nodes of ${label} ${verb} at once for up to ${formatDurationSpaced(overlap)} after the warm-up (leader_overlap).`;
    return isInDoubt ? fact : `${fact} That does not violate ${rule}, which ${excuse}.`;
  });
}

/** An overlap is called permitted only if its rule was judged, and the leaders were elected properly. */
function mayHaveForbiddenOverlap(
  { checks, rows, state, uncheckedRules = [] }: ScenarioResult,
  label: string,
  rule: string,
): boolean {
  const safetyRules = [rule, 'one-leader-per-term', 'majority-elected'];
  const unpassed = checks.filter(({ row, verdict }) => row === label && verdict !== 'pass');
  if (unpassed.some((check) => check.rule && safetyRules.includes(check.rule.name))) return true;
  const hasOverlap = rows.some((row) => row.label === label && row.metrics['leader_overlap']?.value);
  const isUnchecked = uncheckedRules.some(({ name, row }) => name === rule && row === label);
  return hasOverlap && (isUnchecked || state === 'failed');
}
