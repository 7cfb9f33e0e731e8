import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { protocolExperiments } from './experiments.ts';
import { agreesWithExpectedValue } from './measure.ts';
import { measureSwimDetectionWithoutDissemination, measureSwimSuspicionTimeouts } from './swim.ts';

const quick = protocolExperiments.filter(
  ({ run }) => run === measureSwimDetectionWithoutDissemination || run === measureSwimSuspicionTimeouts,
);
test.each(quick)('a short version agrees: $title', async ({ run }) => {
  const rows = await run({ seed: 42, share: 0.1 });
  expect(rows.filter((row) => !agreesWithExpectedValue(row))).toEqual([]);
});

test('docs/evidence/patterns.md has all experiments (npm run validate-patterns)', () => {
  const page = readFileSync(join(packageRoot(), 'docs', 'evidence/patterns.md'), 'utf8');
  for (const { title, description } of protocolExperiments)
    expect(page).toContain(`## ${title}\n\n${description}\n`);
  expect(page).not.toContain('**no**');
});
