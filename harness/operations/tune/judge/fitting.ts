/**
 * Derives extra values for a system's settings from a trace and the targets. Each value is just long enough
 * to tolerate one of the longest gaps, or just short enough for a limit on detection time. Without these
 * values, `tune` could only search a fixed list of common values, and could wrongly report that nothing meets
 * the targets.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import type {
  SettingValues,
  System,
  SystemSettingDefinition,
} from '../../../catalogue/systems/model/define.ts';
import {
  computeSteadyStateTimeout,
  hasValidModelParams,
} from '../../../catalogue/systems/model/modelled-detector.ts';
import {
  applySettingChange,
  areValuesRecommendable,
  listTunableSettings,
} from '../../../catalogue/systems/model/suggested-values.ts';
import type { TraceReplayMeasurements } from '../../../judge/scoring/totals/metric.ts';
import type { Recording } from '../../../judge/tuning/recording.ts';
import type { SystemRecommendationResult } from '../../../judge/tuning/result.ts';
import { getLeaseHolderModel } from '../../../judge/tuning/system-replay.ts';
import {
  getTargetMetricEstimate,
  isDetectionTimeTarget,
  type TuneTarget,
} from '../../../judge/tuning/targets.ts';
import { listSilencesLongestFirst } from './silences.ts';

/**
 * The ranks of the silences to fit values to, where 0 is the longest. Shorter silences are included because a
 * target may allow some false positives.
 */
const SILENCE_RANKS = [0, 1, 2, 4, 8, 16, 32, 64, 128, 256];

/**
 * Returns values that just tolerate each of several of the longest silences in the trace.
 * @param margin the factor by which each silence is stretched first
 */
export function fitValuesToLongestSilences(
  system: System,
  today: SettingValues,
  recording: Recording,
  margin: number,
): SettingValues[] {
  const silences = listSilencesLongestFirst(recording.input(getDecidingDetector(system, today, recording)));
  return SILENCE_RANKS.flatMap((rank): SettingValues[] => {
    const silence = silences[rank];
    const fitted = silence ? fitToSilence(system, today, recording, margin * silence.length) : [];
    return fitted.filter((values) => areValuesRecommendable(system, values)).slice(0, 1);
  });
}

/**
 * Returns the changes needed to tolerate the longest silence and why the system rejects them. Returns
 * undefined if the system accepts such values.
 */
export function explainRejectedLongTimeout(
  system: System,
  today: SettingValues,
  recording: Recording,
): SystemRecommendationResult['refused'] {
  const [longest] = listSilencesLongestFirst(recording.input(getDecidingDetector(system, today, recording)));
  const fitted = longest ? fitToSilence(system, today, recording, longest.length) : [];
  if (fitted.some((values) => areValuesRecommendable(system, values))) return undefined;
  const [first] = fitted;
  const why = first && (system.problem?.(first) ?? system.warning?.(first));
  if (why === undefined) return undefined;
  const changes = Object.entries(first!).filter(([name, value]) => value !== today[name]);
  return { changes: Object.fromEntries(changes), why };
}

/**
 * Returns the model of the detector whose suspicions count as false positives. In a system with a lease, that
 * is the lease holder's own detector, because the holder gives up first.
 */
function getDecidingDetector(system: System, values: SettingValues, recording: Recording) {
  const model = system.model(values);
  return getLeaseHolderModel(recording, model) ?? model;
}

const MIN_SCALE_FACTOR = 1 / 64;
const MAX_SCALE_FACTOR = 4096;
const BISECTION_STEPS = 20;

/**
 * Finds the smallest values of a system's settings that tolerate a gap of the given length. Each tunable
 * setting is scaled on its own, and then all are scaled together, so there can be several results.
 */
function fitToSilence(
  system: System,
  today: SettingValues,
  recording: Recording,
  silence: Ms,
): SettingValues[] {
  const names = listTunableSettings(system);
  const settingGroups = names.length > 1 ? [...names.map((name) => [name]), names] : [names];
  return settingGroups.flatMap((changed): SettingValues[] => {
    const scaled = (factor: number): SettingValues =>
      changed.reduce(
        (values, name) =>
          applySettingChange(
            system,
            values,
            name,
            roundSettingValue(system.settings[name]!, factor * getBaseValue(system, today, name), 'up'),
          ),
        today,
      );
    const deciderAt = (factor: number) => getDecidingDetector(system, scaled(factor), recording);
    // With a short lease, the holder's timeout can become negative, which is not a valid detector.
    const tolerates = (factor: number): boolean =>
      hasValidModelParams(deciderAt(factor)) && computeSteadyStateTimeout(deciderAt(factor)) > silence;
    let tooSmall = MIN_SCALE_FACTOR;
    let enough = MAX_SCALE_FACTOR;
    // Stay within the range of parameters that the detector accepts.
    while (enough > 1 && !hasValidModelParams(deciderAt(enough))) enough /= 2;
    // Give up if scaling these settings does not decide whether the silence is tolerated.
    if (!tolerates(enough) || tolerates(tooSmall)) return [];
    for (let i = 0; i < BISECTION_STEPS; i++) {
      const middle = Math.sqrt(tooSmall * enough);
      if (tolerates(middle)) enough = middle;
      else tooSmall = middle;
    }
    return [scaled(enough)];
  });
}

/** Returns the value to scale: the current value, or a positive fallback because 0 cannot be scaled. */
function getBaseValue({ settings }: System, today: SettingValues, name: string): number {
  return today[name] || settings[name]!.default || settings[name]!.values.find((value) => value > 0) || 1;
}

/** Rounds a value to two significant digits, and to whole units of the settings file. */
function roundSettingValue(
  { unit, values, default: defaultValue }: SystemSettingDefinition,
  value: number,
  to: 'up' | 'down',
): number {
  const isWhole = unit !== 'number' || [defaultValue, ...values].every(Number.isInteger);
  const step = 10 ** (Math.floor(Math.log10(value)) - 1);
  const minStep = unit === 's' ? 1000 : isWhole ? 1 : 0;
  const round = to === 'up' ? Math.ceil : Math.floor;
  const size = Math.max(step, minStep);
  return Number((round(value / size + (to === 'up' ? -1e-9 : 1e-9)) * size).toPrecision(12));
}

/**
 * The fractions of the estimated slowest acceptable value that are tried. They leave room for the limited
 * precision of replayed detection times, and for the slightly slower detection when gaps are stretched by the
 * safety margin.
 */
const LIMIT_FRACTIONS = [0.995, 0.95];

/**
 * Returns the slowest values of a system's settings that still meet the limits on detection time, because
 * those values have the fewest false positives. The first tunable setting is interpolated between the
 * replayed values, separately for each value of the second.
 */
export function fitValuesToDetectionLimit(
  system: System,
  targets: readonly TuneTarget[],
  tried: readonly { readonly values: SettingValues; readonly figures: TraceReplayMeasurements }[],
): SettingValues[] {
  const limits = targets.filter(isDetectionTimeTarget);
  const [main, second] = listTunableSettings(system);
  if (limits.length === 0 || main === undefined) return [];
  const groups = Map.groupBy(tried, ({ values }) => (second === undefined ? 0 : values[second]!));
  return [...groups.values()].flatMap((group) => {
    const sorted = group.toSorted((a, b) => a.values[main]! - b.values[main]!);
    const slowest = Math.min(...limits.map((target) => interpolateValueAtLimit(target, main, sorted)));
    if (!(slowest > 0) || !Number.isFinite(slowest)) return [];
    return LIMIT_FRACTIONS.map((fraction) =>
      applySettingChange(
        system,
        sorted[0]!.values,
        main,
        roundSettingValue(system.settings[main]!, fraction * slowest, 'down'),
      ),
    );
  });
}

/**
 * Estimates the value of the main setting at which detection time reaches the target's limit. Returns NaN if
 * no replay has a detection time.
 */
function interpolateValueAtLimit(
  target: TuneTarget,
  main: string,
  sorted: readonly { readonly values: SettingValues; readonly figures: TraceReplayMeasurements }[],
): number {
  const points = sorted.flatMap(({ values, figures }) => {
    const time = getTargetMetricEstimate(target, figures).value;
    return time === null ? [] : [{ value: values[main]!, time }];
  });
  const next = points.findIndex(({ time }) => time > target.value);
  const a = points[next - 1];
  const b = points[next];
  if (a && b) return a.value + ((b.value - a.value) * (target.value - a.time)) / (b.time - a.time);
  // Outside the replayed range, assume that detection time is proportional to the value.
  const nearest = next < 0 ? points.at(-1) : b;
  return nearest ? (nearest.value * target.value) / nearest.time : Number.NaN;
}
