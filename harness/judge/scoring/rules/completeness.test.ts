/** Names the places that a new rule needs, and that the compiler cannot see. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CONNECTION_RULE_NAMES, RULE_NAMES } from '../../../base/model/rules.ts';
import { packageRoot } from '../../../base/util/host.ts';
import { CHECKS_BY_COLUMN } from '../../../dev/corpus/columns.ts';
import { PLANTED_DEFECTS } from '../../../dev/testing/planted-defects.ts';
import { listBuiltInScenarios } from '../../../run/scenario/find.ts';
import { getRuleDefinition } from './index.ts';

const PAGES_WITH_RULE_TABLE = ['docs/connections.md', 'docs/reference/connection-rules.md'];
const CONNECTION_RULES_FOLDER = join(import.meta.dirname, '../programs/connection-rules');

const handWrittenTrialTests = readdirSync(CONNECTION_RULES_FOLDER)
  .filter((file) => file.endsWith('.test.ts'))
  .map((file) => readFileSync(join(CONNECTION_RULES_FOLDER, file), 'utf8'))
  .filter((text) => /\bjudgeLiteralTrial\(/.test(text));

/** Returns the first cell of each row in the first table that has the column `rule`. */
function listDocumentedRules(page: string): string[] {
  const text = readFileSync(join(packageRoot(), page), 'utf8');
  const [table = ''] = text.match(/^\| rule \|.*(\n\|.*)+/m) ?? [];
  return [...table.matchAll(/^\| `([\w-]+)` \|/gm)].map(([, name]) => name);
}

test.each(PAGES_WITH_RULE_TABLE)('%s lists the rules', (page) => {
  expect(
    listDocumentedRules(page),
    `give each rule one row in the first table of rules in ${page}, in the order of CONNECTION_RULE_NAMES`,
  ).toEqual(CONNECTION_RULE_NAMES);
});

test('docs/clusters.md has a row for each rule for clusters', () => {
  const text = readFileSync(join(packageRoot(), 'docs/clusters.md'), 'utf8');
  const names = RULE_NAMES.filter((name) => ['leadership', 'trust'].includes(getRuleDefinition(name).family));
  expect(names.filter((name) => !text.includes(`| [\`${name}\`]`))).toEqual([]);
});

test.each(RULE_NAMES)('%s names a built-in scenario', async (name) => {
  expect(await listBuiltInScenarios()).toContain(getRuleDefinition(name).scenario);
});

describe.each(CONNECTION_RULE_NAMES)('%s', (name) => {
  test('is tested on hand-written trials', () => {
    expect(
      handWrittenTrialTests.some((text) => text.includes(`'${name}'`)),
      `test each outcome of ${name} with judgeLiteralTrial(), in a test file beside the rule`,
    ).toBe(true);
  });

  test('has a broken and a healthy subject', () => {
    expect(
      PLANTED_DEFECTS.some(({ rule }) => rule === name),
      `plant a defect that violates ${name} in harness/dev/testing/planted-defects.ts`,
    ).toBe(true);
  });
});

// A crash counts as a failure of its scenario, and no file of the survey declares a limit on attempts.
test.each(CONNECTION_RULE_NAMES.filter((name) => name !== 'no-crash' && name !== 'attempt-limit'))(
  '%s has a column in the survey of libraries',
  (name) => {
    expect(
      Object.values(CHECKS_BY_COLUMN).some((checks) => checks.includes(name)),
      `add ${name} to a column in harness/dev/corpus/columns.ts`,
    ).toBe(true);
  },
);
