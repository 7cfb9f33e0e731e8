/** Names one configuration of a run in the syntax of the flags, so that a command can run it alone. */
import { relative, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import type { Candidate, PatternConfiguration, WrittenParams } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { isRealSystem } from '../../base/subject.ts';
import { toScenarioParamSyntax } from '../../base/util/params.ts';
import { isObjectDetector } from '../../candidates/loading/kinds.ts';
import { formatWrittenParams, toWrittenParams } from '../../candidates/loading/label.ts';
import { SYSTEM_MODEL_PREFIX } from '../../candidates/loading/lineups.ts';
import { getObjectDetector, loadDetector } from '../../candidates/loading/load.ts';
import {
  type ParsedDetectors,
  parseDetectorInputs,
  resolveCandidates,
} from '../../candidates/loading/resolve.ts';
import { normalizeRequestedSystems } from '../../candidates/programs/real-systems.ts';
import type { ScenarioOverrides } from '../scenario/overrides.ts';

/** Returns the flags that select only this configuration, with paths from the working directory. */
export async function buildSubjectOverrides(candidate: Candidate, interval: Ms): Promise<ScenarioOverrides> {
  const { pattern } = candidate;
  if (isRealSystem(pattern))
    return {
      systems: normalizeRequestedSystems({ written: formatPattern(pattern), where: 'flag --system' }),
    };
  return {
    ...(pattern && { patterns: [formatPattern(pattern)] }),
    ...(!pattern?.counts && { detectors: await selectDetector(candidate, interval) }),
  };
}

function formatPattern({ name, file, writtenParams = {} }: PatternConfiguration): string {
  return formatSpec(file === undefined ? name : toRelativePath(file), writtenParams);
}

/** Uses the parameters that the user wrote if they are enough, and otherwise all that are not defaults. */
async function selectDetector(candidate: Candidate, interval: Ms): Promise<ParsedDetectors> {
  const { detector, file, pattern, params, modelledSystem, scale, writtenParams = {} } = candidate;
  const folder = process.cwd();
  if (isObjectDetector(file))
    return parseDetectorInputs([{ detector: getObjectDetector(file!), params }], folder);

  const use = file === undefined ? detector : toRelativePath(file);
  if (!pattern) {
    if (modelledSystem !== undefined) {
      const written = { ...writtenParams, ...(scale !== undefined && { scale: String(scale) }) };
      return parseDetectorInputs([formatSpec(`${SYSTEM_MODEL_PREFIX}${modelledSystem}`, written)], folder);
    }
    const parsed = parseDetectorInputs([formatSpec(use, writtenParams)], folder);
    const [resolved] = (await resolveCandidates(parsed.uses, interval, folder)).candidates;
    if (isDeepStrictEqual(resolved?.params, params)) return parsed;
  }
  const schema = (await loadDetector(candidate)).params;
  const changed = Object.entries(params).filter(
    ([name, value]) => !isDeepStrictEqual(value, z.safeParse(schema.shape[name]!, undefined).data),
  );
  const written = toWrittenParams(toScenarioParamSyntax(schema, Object.fromEntries(changed)));
  return parseDetectorInputs([formatSpec(use, written)], folder);
}

function formatSpec(use: string, params: WrittenParams): string {
  const assignments = formatWrittenParams(params);
  return assignments.length === 0 ? use : `${use}:${assignments.join(',')}`;
}

function toRelativePath(file: string): string {
  const path = relative('.', file).replaceAll(sep, '/');
  return path.startsWith('../') ? file : `./${path}`;
}
