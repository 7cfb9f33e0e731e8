/** Expands the short ways to write a detector's parameters: `phi:8`, and `timeout=3.5 interval`. */

import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { listDurationParams } from '../../base/util/params.ts';
import { parseDuration, roundToMicroseconds } from '../../base/util/units.ts';
import type { CandidateSpec } from './lineups.ts';

/** The main parameter is the one that sets the detector's margin, or else its first. */
function findMainParam({ family, params }: DetectorDefinition): string | undefined {
  const isOwn = (param: string): boolean => !detectorWrappers.some(({ name }) => name === param);
  return family?.param ?? Object.keys(params.shape).find(isOwn);
}

/** Returns the reason why the bare values of a spec cannot be assigned, if there is one. */
export function findBareValueProblem(
  spec: CandidateSpec,
  definition: DetectorDefinition,
): string | undefined {
  if (!spec.bareValues) return undefined;
  const param = findMainParam(definition);
  if (param === undefined)
    return `${definition.name} has no parameter for the value ${spec.bareValues.join('|')}`;
  return param in spec.with || param in spec.grid ? `"${param}" is set twice` : undefined;
}

/** Returns the spec as if the user had named the main parameter. */
export function assignBareValues(spec: CandidateSpec, definition: DetectorDefinition): CandidateSpec {
  const { bareValues, ...named } = spec;
  if (!bareValues) return spec;
  const param = findMainParam(definition)!;
  return bareValues.length > 1
    ? { ...named, grid: { [param]: bareValues, ...spec.grid } }
    : { ...named, with: { [param]: bareValues[0], ...spec.with } };
}

const INTERVAL_MULTIPLE = /^\s*(\d+(?:\.\d+)?) ?intervals?\s*(?:\+(.+))?$/;

/** Replaces durations such as `3.5 interval` or `3 interval + 200ms` with their lengths. */
export function inlineIntervalMultiples(
  params: Readonly<Record<string, unknown>>,
  definition: DetectorDefinition,
  interval: Ms,
): Record<string, unknown> {
  const inlined = { ...params };
  for (const [name, value] of Object.entries(params)) {
    const match = typeof value === 'string' && INTERVAL_MULTIPLE.exec(value);
    if (!match || !listDurationParams(definition.params).has(name)) continue;
    const added = parseDuration(match[2] ?? '0s');
    if (added !== undefined)
      inlined[name] = formatDurationExact(roundToMicroseconds(Number(match[1]) * interval + added));
  }
  return inlined;
}

export type OwnInterval =
  { readonly params: Record<string, unknown>; readonly interval?: Ms } | { readonly problem: string };

/**
 * Takes out `interval`, with which any detector brings its own heartbeats, as a model does. A detector that
 * declares a parameter of that name keeps it.
 */
export function splitOwnInterval(
  written: Record<string, unknown>,
  definition: DetectorDefinition,
  canChooseHeartbeats: boolean,
): OwnInterval {
  const { interval: text, ...params } = written;
  if (text === undefined || 'interval' in definition.params.shape) return { params: written };
  if (!canChooseHeartbeats) return { problem: 'this command has one interval for all detectors' };
  const interval = typeof text === 'string' ? parseDuration(text) : undefined;
  return interval !== undefined && interval >= 1
    ? { params, interval }
    : { problem: `expected a duration of at least 1ms, such as 15s, not "${String(text)}"` };
}
