/** Checks that the limits stated in the documentation match the constants in the code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { MAX_REPEATED_SCENARIOS } from '../app/config/select.ts';
import { packageRoot } from '../base/util/host.ts';
import { HOUR } from '../base/util/units.ts';
import { MAX_ALIASES, MAX_EXPANSION_CHARS } from '../base/util/yaml-aliases.ts';
import { MAX_CANDIDATES } from '../candidates/loading/lineups.ts';
import { ALL_PAIRS_NODE_LIMIT, MEMBERSHIP_NODE_LIMIT } from '../catalogue/patterns/define.ts';
import { MAX_TRIALS_PER_SCENARIO } from '../judge/scoring/checks/sample-size.ts';
import { MAX_GRID_COMBINATIONS } from '../operations/tune/judge/grid.ts';
import { MAX_TARGETED_LINKS } from '../run/scenario/fault-events.ts';
import { MAX_OCCURRENCES } from '../run/scenario/fault-times.ts';
import { MAX_TRIAL_MS } from '../run/scenario/plan.ts';
import { MAX_CRASHES_PER_SCENARIO, MAX_OCCURRENCES_PER_TRIAL } from '../run/scenario/plan-size.ts';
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
    'occurrences of one fault on one target in a trial': written(MAX_OCCURRENCES),
    'occurrences of all faults on all targets in a trial, times `--repeat-each`':
      written(MAX_OCCURRENCES_PER_TRIAL),
    'crashes in all trials of a scenario': written(MAX_CRASHES_PER_SCENARIO),
    'scenarios that `--repeat-each` makes': written(MAX_REPEATED_SCENARIOS),
    'aliases in a scenario or config file': written(MAX_ALIASES),
    'characters that these aliases stand for': written(MAX_EXPANSION_CHARS),
    "combinations in a detector's own `grid`, for `tune`": written(MAX_GRID_COMBINATIONS),
  });
});
