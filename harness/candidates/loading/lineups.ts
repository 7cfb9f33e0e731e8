/** Detector presets: names such as `standard` that expand to several detectors. */

import { listings } from '../../../detectors/index.ts';
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { formatThreeDigits, HOUR, MINUTE } from '../../base/util/units.ts';
import { systems } from '../../catalogue/systems/index.ts';

/**
 * A detector as written in a scenario. It yields one candidate for each combination of the values in `grid`.
 */
export interface CandidateSpec {
  readonly use: string;
  readonly with: Readonly<Record<string, unknown>>;
  readonly grid: Readonly<Record<string, readonly unknown[]>>;
  /** Values without a name, as in `phi:8|12`. They go to the main parameter once the detector is loaded. */
  readonly bareValues?: readonly unknown[];
  /**
   * The names of the parameters whose values come from a preset, such as `standard`, and not from the user.
   * Absent if the detector is not part of a preset.
   */
  readonly implied?: readonly string[];
  /** Set if a preset only names its detectors, because their values will be fitted. */
  readonly omitsPresetValues?: true;
  /** The detector's definition, if it was passed to the API as an object. */
  readonly definition?: DetectorDefinition;
}

/** The detectors to run if a scenario lists none. */
export const DEFAULT_DETECTORS: readonly CandidateSpec[] = [{ use: 'standard', with: {}, grid: {} }];

/**
 * The timeouts of the `fixed` detector in the `standard` preset, in heartbeat intervals. The values are a
 * judgement call. They range from fast, where one lost heartbeat causes a false positive, to accurate.
 */
const STANDARD_TIMEOUTS_IN_INTERVALS = [1.5, 2, 3, 5, 10];

/** Writes a duration as a parameter of a preset. Stored baselines match by this text, so it must not change. */
export function toPresetParam(ms: Ms): string {
  return ms >= MINUTE && ms < HOUR ? `${formatThreeDigits(ms / MINUTE)}m` : formatDuration(ms);
}

/**
 * Returns the `standard` preset: common detectors, each in a few configurations from fast to accurate, scaled
 * to the heartbeat interval.
 * @param swept All heartbeat intervals, if the run compares several. A process pause lasts equally long at
 * any interval, so short intervals also get the timeouts of the longer intervals.
 */
export function buildStandardDetectorPreset(interval: Ms, swept: readonly Ms[] = []): CandidateSpec[] {
  const beats = (...counts: number[]): string[] => counts.map((count) => toPresetParam(count * interval));
  const [minStd, maxInterval] = beats(0.1, 2);
  const timeouts = [interval, ...swept.filter((other) => other > interval)]
    .flatMap((sweptInterval) => STANDARD_TIMEOUTS_IN_INTERVALS.map((count) => count * sweptInterval))
    .sort((a, b) => a - b)
    .map(toPresetParam);
  return [
    { use: 'fixed', with: {}, grid: { timeout: [...new Set(timeouts)] } },
    { use: 'chen', with: {}, grid: { alpha: beats(0.25, 0.5, 1, 2, 4) } },
    { use: 'phi', with: { minStd }, grid: { threshold: [1, 3, 8, 16] } },
    {
      use: 'akka',
      with: { minStd, firstEstimate: toPresetParam(interval) },
      grid: { pause: beats(0, 1, 3) },
    },
    { use: 'cassandra', with: { maxInterval }, grid: { threshold: [1, 2, 5, 8] } },
  ];
}

/**
 * Returns the `all` preset: each built-in detector once, with a timeout of two to four heartbeat intervals.
 */
function buildAllDetectorsPreset(interval: Ms): CandidateSpec[] {
  const beats = (count: number): string => toPresetParam(count * interval);
  return Object.entries(listings).map(([use, { typicalParams }]) => ({
    use,
    with: typicalParams(beats),
    grid: {},
  }));
}

/** The prefix that selects a system's model as a detector, as in `system:akka`. */
export const SYSTEM_MODEL_PREFIX = 'system:';

/** Whether a spec stands for the models of systems. */
export function namesModels({ use, definition }: CandidateSpec): boolean {
  return !definition && (use === 'systems' || use.startsWith(SYSTEM_MODEL_PREFIX));
}

/** Whether a spec may need other heartbeats than those of its scenario. */
export function bringsOwnHeartbeats(spec: CandidateSpec): boolean {
  return namesModels(spec) || 'interval' in spec.with || 'interval' in spec.grid;
}

/** Parsing needs only the names. The presets themselves would bring every system into the site's scripts. */
export const DETECTOR_PRESET_NAMES = ['standard', 'all', 'systems'] as const;

/** The detector presets by name. A preset can be used wherever a detector can. */
export const detectorPresets: Readonly<
  Record<string, (interval: Ms, swept?: readonly Ms[]) => CandidateSpec[]>
> = {
  standard: buildStandardDetectorPreset,
  all: buildAllDetectorsPreset,
  systems: () =>
    Object.keys(systems).map((name) => ({ use: `${SYSTEM_MODEL_PREFIX}${name}`, with: {}, grid: {} })),
} satisfies Record<(typeof DETECTOR_PRESET_NAMES)[number], unknown>;

/**
 * Expands a preset into its detectors, and applies the spec's parameters to each. Any other spec is returned
 * unchanged.
 */
export function expandDetectorPreset(
  spec: CandidateSpec,
  interval: Ms,
  swept?: readonly Ms[],
): CandidateSpec[] {
  if (spec.definition || !Object.hasOwn(detectorPresets, spec.use)) return [spec];
  const members = detectorPresets[spec.use]!(interval, swept);
  if (spec.omitsPresetValues) return members.map(({ use }) => ({ ...spec, use, implied: [] }));
  return members.map((member) => ({
    ...member,
    with: { ...member.with, ...spec.with },
    grid: { ...member.grid, ...spec.grid },
    implied: Object.keys(member.with).filter((param) => !(param in spec.with) && !(param in spec.grid)),
  }));
}

/** Whether a spec is a preset whose values `run --fit` replaces. The models of systems are never fitted. */
export function isFittablePreset({ use, definition }: CandidateSpec): boolean {
  return !definition && use !== 'systems' && Object.hasOwn(detectorPresets, use);
}

/**
 * The largest number of configurations in one scenario. A judgement call: more would slow down the observers
 * and distort live runs.
 */
export const MAX_CANDIDATES = 200;

/** Counts the combinations of the specs' values without listing them. A preset counts as one detector. */
export function countConfigurations(specs: readonly Pick<CandidateSpec, 'grid' | 'bareValues'>[]): number {
  return sumBy(specs, ({ grid, bareValues }) =>
    Object.values(grid).reduce((product, values) => product * values.length, bareValues?.length ?? 1),
  );
}

export const EXCESS_CONFIGURATIONS_FIX = 'list fewer values, because every combination is a configuration';

/** Returns an error message if a scenario cannot have this many configurations. */
export function describeExcessConfigurations(count: number): string | undefined {
  return count > MAX_CANDIDATES
    ? `too many configurations: ${count} (maximum: ${MAX_CANDIDATES})`
    : undefined;
}

/**
 * Returns the parameters for every combination of the grid's values, in the order in which they are written.
 * Throws if there are too many.
 */
export function expandParameterGrid({
  with: fixed,
  grid,
}: Pick<CandidateSpec, 'with' | 'grid'>): Record<string, unknown>[] {
  const excess = describeExcessConfigurations(countConfigurations([{ grid }]));
  if (excess) throw new FlatlineError('too-large', excess, { fix: EXCESS_CONFIGURATIONS_FIX });
  let list: Record<string, unknown>[] = [{ ...fixed }];
  for (const [param, values] of Object.entries(grid)) {
    list = list.flatMap((params) => values.map((value) => ({ ...params, [param]: value })));
  }
  return list;
}
