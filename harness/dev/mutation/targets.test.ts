import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { MUTATION_AREAS } from './targets.ts';

/** Returns one glob for each alternative, so that a file that has moved cannot hide behind the others. */
function expandBraces(glob: string): string[] {
  const match = /\{(.*?)\}/.exec(glob);
  return match ? match[1]!.split(',').flatMap((name) => expandBraces(glob.replace(match[0], name))) : [glob];
}

test.each(Object.entries(MUTATION_AREAS))('every glob of %s matches a file', (_, { sources, tests }) => {
  const globs = [...sources, ...tests].flatMap(expandBraces);
  expect(globs.filter((glob) => globSync(glob, { cwd: packageRoot() }).length === 0)).toEqual([]);
});
