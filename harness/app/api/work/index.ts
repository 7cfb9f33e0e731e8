/**
 * Maps each kind of job that `flatline worker` can run to the module that implements it. A job in the queue
 * names only its kind, never a module path.
 */
import { extname } from 'node:path';
import type { WorkerJobModules } from '../../../base/workers/work.ts';

const moduleUrl = (name: string): string =>
  new URL(`./${name}${extname(import.meta.url)}`, import.meta.url).href;

export const jobModulesByKind: WorkerJobModules = {
  simulate: moduleUrl('simulate'),
  replay: moduleUrl('replay'),
  program: moduleUrl('program'),
};
