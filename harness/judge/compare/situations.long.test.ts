/** A project records its situations, and `compare` names those that an edit makes worse. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { compareSituationEdit } from '../../dev/testing/situations.ts';

test.each([
  [
    'observer',
    'variant=plain',
    'variant=wall-clock',
    'crash as clock steps back: time to detect a crash, p50',
  ],
  ['outages', 'variant=plain', 'variant=slow-to-trust', 'short outage: time until trusted again, p50'],
  ['outages', 'variant=plain', 'variant=hides', 'long outage: time to detect an outage, p50 (now never)'],
  ['crashes', 'variant=plain', 'variant=hides', 'many crashes: missed crashes'],
  [
    'delays',
    'design=prober',
    'design=prober,variant=one-at-once',
    'crash beside late peers: time to detect a crash, p50',
  ],
])('in the situation of %s, an edit from %s to %s is worse', async (situation, before, after, label) => {
  const { exitCode, worse } = await compareSituationEdit(`situation-${situation}`, before, after);
  expect(exitCode).toBe(1);
  expect(worse).toContain(label);
});

test('a harmless edit passes, and no run has a check or a warning', async () => {
  const { cwd, exitCode, worse } = await compareSituationEdit(
    'observer',
    'variant=plain',
    'variant=self-preserving',
  );
  expect([exitCode, worse]).toEqual([0, []]);
  const { scenarios } = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8'));
  expect(scenarios).toMatchObject([{ checks: [], warnings: [] }]);
});
