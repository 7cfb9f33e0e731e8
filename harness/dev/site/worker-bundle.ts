/** Lists the modules that are replaced by stand-ins in the web worker that checks exercises. */
import { join, resolve } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';

export const WORKER_NODE_SHIM_PATH: string = join(packageRoot(), 'docs/learn/lab/worker-node.ts');

/** The modules that read or import files, or inspect the heap, which a browser cannot do. */
const NODE_ONLY_MODULES = [
  'harness/base/util/error-place.ts',
  'harness/base/util/loading/connection-file.ts',
  'harness/base/util/memory.ts',
  'harness/base/util/package-manager.ts',
  'harness/base/util/user-frame.ts',
  'harness/judge/bench/memory.ts',
  'harness/candidates/loading/load.ts',
  'harness/judge/scoring/curves/measure.ts',
  'reports/checks/check-location.ts',
].map((path) => join(packageRoot(), path));

/** The only module that needs `node:crypto` for an exercise. */
const HASHING_MODULE = join(packageRoot(), 'harness/judge/scoring/totals/description.ts');

/** Returns the path of the stand-in for an imported module, if the original needs Node.js. */
export function findWorkerStandIn(id: string, importer: string): string | undefined {
  if (id === 'node:crypto' && importer === HASHING_MODULE) return WORKER_NODE_SHIM_PATH;
  const path = resolve(importer, '..', id);
  const needsNode = id === 'node:util' || NODE_ONLY_MODULES.includes(path);
  return needsNode ? WORKER_NODE_SHIM_PATH : undefined;
}
