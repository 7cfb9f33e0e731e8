/** Runs the lease of "Test your own cluster" on real Redis, as it is and with the bug that the guide describes. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Result } from '../../base/result.ts';
import { type RunOptions, run } from '../../index.ts';
import { createGuideProject, editGuideExample } from './guides.ts';

/** The two systems are named `lease` and `careless`. */
export async function runGuideLeases(selection: Pick<RunOptions, 'suite' | 'scenario'>): Promise<Result> {
  const correct = createGuideProject('docs/clusters.md');
  const careless = createGuideProject('docs/clusters.md');
  editGuideExample(careless, 'worker.mjs', /^.*setTimeout.*$/m, '');
  copyFileSync(join(careless, 'lease.ts'), join(careless, 'careless.ts'));
  const system = [join(correct, 'lease.ts'), join(careless, 'careless.ts')];
  const { json } = await run({ ...selection, system, out: correct, reporters: [] });
  return json;
}
