/** Names a loaded detector as `-d` does: by its built-in name, or by its path from the working directory. */
import { isAbsolute, relative, sep } from 'node:path';
import type { Candidate } from '../../base/model/candidate.ts';
import { isObjectDetector } from './kinds.ts';
import { SYSTEM_MODEL_PREFIX } from './lineups.ts';

export function formatDetectorReference({ detector, file, modelledSystem }: Candidate): string {
  if (modelledSystem !== undefined) return SYSTEM_MODEL_PREFIX + modelledSystem;
  if (file === undefined || isObjectDetector(file)) return detector;
  const path = relative('.', file).replaceAll(sep, '/');
  return path.startsWith('../') || isAbsolute(path) ? path : `./${path}`;
}
