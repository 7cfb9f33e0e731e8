/** Parses detector specifications such as `phi:threshold=8`. */

import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { parseAssignments } from '../../base/util/assignments.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { type CandidateSpec, DETECTOR_PRESET_NAMES, SYSTEM_MODEL_PREFIX } from './lineups.ts';

/** How error messages refer to the `--detector` flag. */
export const DETECTOR_FLAG_ERROR_LOCATION = 'flag --detector';

/** Parses one value of the `--detector` flag. */
export function parseDetectorFlag(text: string): CandidateSpec {
  return parseCandidateSpec(text, DETECTOR_FLAG_ERROR_LOCATION);
}

// These patterns split `name:param=value` into the name and the parameters. The name can itself contain a
// colon, as in `C:\mine.ts` or `system:akka:cross-dc`.
const DETECTOR_SPEC_PATTERN = /^((?:[A-Za-z]:[\\/])?[^:]*)(?::(.*))?$/;
const SYSTEM_SPEC_PATTERN = /^(system:(?:[A-Za-z]:[\\/])?[^:]*(?::[^:=]+(?=:|$))?(?::\d+-nodes)?)(?::(.*))?$/;

export function splitSpec(text: string): { readonly use: string; readonly params: string | undefined } {
  const pattern = text.startsWith(SYSTEM_MODEL_PREFIX) ? SYSTEM_SPEC_PATTERN : DETECTOR_SPEC_PATTERN;
  const [, use = '', params] = pattern.exec(text) ?? [];
  return { use, params };
}

/** Returns the name under which a detector is registered: `timeout` is another name for `fixed`. */
export function resolveDetectorAlias(name: string): string {
  return name === 'timeout' ? 'fixed' : name;
}

/**
 * Parses `phi`, `phi:8`, `phi:threshold=8,window=100`, `./mine.ts:alpha=2` or `system:akka:cross-dc`.
 * Several values form a grid: `fixed:timeout=1s|2s`.
 */
export function parseCandidateSpec(text: string, where: string): CandidateSpec {
  const { use, params } = splitSpec(text);
  const assignments = parseAssignments(params ?? []);
  const [first] = assignments;
  const hasMainParam =
    !use.startsWith(SYSTEM_MODEL_PREFIX) && !DETECTOR_PRESET_NAMES.some((name) => name === use);
  // A bare word, as in `fixed:timeout`, is a parameter that lacks its value.
  const bare = hasMainParam && first && /^[-.\d][^=]*$/.test(first.text) ? first.text : undefined;
  const fixed: Record<string, unknown> = {};
  const grid: Record<string, unknown[]> = {};
  let last = bare ?? '';
  for (const { name, value, text: assignment, isRepeated } of assignments.slice(bare ? 1 : 0)) {
    if (!name || value === undefined || value === '') {
      throw new FlatlineError('invalid-value', `expected param=value, not "${assignment}"`, {
        where,
        // Users often write `k=3,6` for several values, so the fix suggests `k=3|6`.
        fix:
          last !== '' && assignment !== '' && !assignment.includes('=')
            ? `to try several values, write ${quoteShellArgument(text.replaceAll(/,(?=[^=,]+(?:,|$))/g, '|'))}`
            : 'write name:param=value,param=value, as in phi:threshold=8, or one value, as in "fixed:3.5 interval"',
      });
    }
    last = name;
    if (isRepeated) {
      throw new FlatlineError('conflicting-options', `"${name}" is set twice in ${text}`, {
        where,
        fix: `set it once; to try several values, write ${name}=1|2`,
      });
    }
    const values = value.split('|').map(parseParamValue);
    if (values.length > 1) grid[name] = values;
    else fixed[name] = values[0];
  }
  const spec = { use: resolveDetectorAlias(use), with: fixed, grid };
  return bare ? { ...spec, bareValues: bare.split('|').map(parseParamValue) } : spec;
}

/**
 * Converts numbers and booleans. Other text, such as a duration, is left for the parameter's schema to parse.
 */
export function parseParamValue(text: string): unknown {
  if (text === 'true' || text === 'false') return text === 'true';
  return /^-?\d+(\.\d+)?(e-?\d+)?$/i.test(text) ? Number(text) : text;
}
