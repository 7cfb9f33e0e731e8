/** Checks that the limits stated in the documentation match the constants in the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { HOUR } from '../base/util/units.ts';
import { ALL_PAIRS_NODE_LIMIT, MEMBERSHIP_NODE_LIMIT } from '../catalogue/patterns/define.ts';
import { MAX_CANDIDATES } from '../judge/candidates/resolve.ts';
import { MAX_TRIALS_PER_SCENARIO } from '../judge/scoring/checks/sample-size.ts';
import { MAX_TARGETED_LINKS } from '../run/scenario/fault-events.ts';
import { MAX_TRIAL_MS } from '../run/scenario/plan.ts';
import { MAX_ALL_TO_ALL_NODES } from '../run/scenario/trials.ts';

test('docs/limits.md names the limits that hold', () => {
  const guide = readFileSync(join(packageRoot(), 'docs', 'limits.md'), 'utf8');
  const limits = [...guide.matchAll(/^\| (.*) \| ([\d,]+)(?: hours)? \|$/gm)].map(([, what, most]) => [
    what,
    most,
  ]);
  const written = (limit: number): string => limit.toLocaleString('en');
  expect(Object.fromEntries(limits)).toEqual({
    'trials per scenario': written(MAX_TRIALS_PER_SCENARIO),
    'length of a trial': written(MAX_TRIAL_MS / HOUR),
    'configurations per scenario': written(MAX_CANDIDATES),
    'nodes in an all-to-all topology': written(MAX_ALL_TO_ALL_NODES),
    'nodes that run a protocol': written(MEMBERSHIP_NODE_LIMIT.nodes),
    'nodes that run a protocol with a detector for every pair': written(ALL_PAIRS_NODE_LIMIT.nodes),
    'links that one fault targets': written(MAX_TARGETED_LINKS),
  });
});
