/** Lists the kinds of job that `flatline worker` can run. A run sends only the kind, never a module path. */
import { extname } from 'node:path';
import type { WorkerJobModules } from '../../../base/workers/work.ts';

const moduleUrl = (name: string): string =>
  new URL(`./${name}${extname(import.meta.url)}`, import.meta.url).href;

export const jobModulesByKind: WorkerJobModules = {
  simulate: moduleUrl('simulate'),
  replay: moduleUrl('replay'),
};
