/** Names the rules for connection systems that a run exercised and that held throughout. */
import { CONNECTION_RULE_NAMES } from '../../harness/base/model.ts';
import type { Result } from '../../harness/base/result.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';

export function buildHeldRuleBlocks({ scenarios }: Result): ReportBlock[] {
  const exercised = new Set(scenarios.flatMap(({ heldRules = [] }) => heldRules.map(({ name }) => name)));
  const checks = scenarios.flatMap((scenario) => scenario.checks);
  const held = CONNECTION_RULE_NAMES.filter(
    (name) =>
      exercised.has(name) && !checks.some(({ rule, verdict }) => rule?.name === name && verdict === 'fail'),
  );
  return held.length > 0 ? [createTextBlock(`Rules that held: ${held.join(', ')}`)] : [];
}
