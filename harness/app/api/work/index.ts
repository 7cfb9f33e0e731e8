/** What `flatline worker` can compute. A run names the kind of its work, never a module. */
import { extname } from 'node:path';
import type { WorkModules } from '../../../base/workers/work.ts';

const moduleOf = (name: string): string =>
  new URL(`./${name}${extname(import.meta.url)}`, import.meta.url).href;

export const modules: WorkModules = {
  simulate: moduleOf('simulate'),
  replay: moduleOf('replay'),
};
