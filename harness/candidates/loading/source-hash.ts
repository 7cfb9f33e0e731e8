/** Identifies the code of a user's detector, so that a comparison can tell an edit from chance. */
import type { Candidate } from '../../base/model/candidate.ts';
import { UNKNOWN_CONTENT_HASH } from '../../base/result.ts';
import { hashJson } from '../../base/util/hash.ts';
import { hashFiles } from '../../base/util/loading/uncompiled-files.ts';
import { isObjectDetector } from './kinds.ts';

export async function withSourceHash(candidate: Candidate): Promise<Candidate> {
  const { file } = candidate;
  if (file === undefined) return candidate;
  if (isObjectDetector(file)) return { ...candidate, sourceHash: UNKNOWN_CONTENT_HASH };
  const { inspectProjectSources } = await import('../../base/util/loading/project-sources.ts');
  return { ...candidate, sourceHash: hashJson(Object.values(hashFiles(inspectProjectSources(file).files))) };
}
