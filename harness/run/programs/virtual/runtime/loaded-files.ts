/** Notes which files the programs load, so that a run and its workers can compare theirs. */
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCurrentProcess } from './current.ts';

const known = new Set<string>();
let unreported: string[] = [];

/** @param module a path, a URL, or the name of a built-in module */
export function noteLoadedModule(module: string): void {
  if (known.has(module) || !getCurrentProcess()) return;
  known.add(module);
  if (module.startsWith('file:')) unreported.push(fileURLToPath(module));
  else if (isAbsolute(module)) unreported.push(module);
}

/** Returns the paths of the files that were first loaded since the last call. */
export function takeLoadedFiles(): string[] {
  const files = unreported;
  unreported = [];
  return files;
}
