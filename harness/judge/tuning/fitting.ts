/**
 * Values of a real system that fit a recording and its targets, beside those that people usually choose: just patient enough for its longest
 * silences, or just fast enough for a limit on detection times. Without them, "no setting" would only mean that none was in a list.
 */
import type { Ms } from '../../base/model.ts';
import type { System, SystemSetting, Values } from '../../catalogue/systems/model/define.ts';
import { isPossible, toleratedBy } from '../../catalogue/systems/model/modelled-detector.ts';
import { isSensible, tunable, withValue } from '../../catalogue/systems/model/suggested-values.ts';
import type { ReplayedFigures } from '../scoring/metric.ts';
import type { AdviceResult } from './result.ts';
import { silencesIn } from './silences.ts';
import type { SystemRecording } from './system-replay.ts';
import { figureOf, isOnTime, type Target } from './targets.ts';

/** Which of the longest silences a value may have to outlast: a target can allow some false positives. */
const RANKS = [0, 1, 2, 4, 8, 16, 32, 64, 128, 256];

/** @param spare so many times as long a silence is tolerated too */
export function patientValues(
  system: System,
  today: Values,
  recording: SystemRecording,
  spare: number,
): Values[] {
  const silences = silencesIn(recording.input(deciderOf(system, today, recording).interval));
  return RANKS.flatMap((rank): Values[] => {
    const silence = silences[rank];
    const all = silence ? outlasting(system, today, recording, spare * silence.length) : [];
    return all.filter((values) => isSensible(system, values)).slice(0, 1);
  });
}

/** What it would take to outlast the longest silence, if the system refuses that. */
export function refusedPatience(
  system: System,
  today: Values,
  recording: SystemRecording,
): AdviceResult['refused'] {
  const [longest] = silencesIn(recording.input(deciderOf(system, today, recording).interval));
  const all = longest ? outlasting(system, today, recording, longest.length) : [];
  if (all.some((values) => isSensible(system, values))) return undefined;
  const [first] = all;
  const why = first && (system.problem?.(first) ?? system.warning?.(first));
  if (why === undefined) return undefined;
  const changes = Object.entries(first!).filter(([name, value]) => value !== today[name]);
  return { changes: Object.fromEntries(changes), why };
}

/** The detector whose suspicions are false positives. */
function deciderOf(system: System, values: Values, recording: SystemRecording) {
  const model = system.model(values);
  return recording.holderIn(model) ?? model;
}

const LEAST_FACTOR = 1 / 64;
const MOST_FACTOR = 4096;
const HALVINGS = 20;

/** The shortest values that tolerate a silence: with another main setting, with another second one, and with both. */
function outlasting(system: System, today: Values, recording: SystemRecording, silence: Ms): Values[] {
  const names = tunable(system);
  const ways = names.length > 1 ? [...names.map((name) => [name]), names] : [names];
  return ways.flatMap((changed): Values[] => {
    const scaled = (factor: number): Values =>
      changed.reduce(
        (values, name) =>
          withValue(
            system,
            values,
            name,
            rounded(system.settings[name]!, factor * usual(system, today, name), 'up'),
          ),
        today,
      );
    const deciderAt = (factor: number) => deciderOf(system, scaled(factor), recording);
    // a short lease can leave its holder less than no time
    const tolerates = (factor: number): boolean =>
      isPossible(deciderAt(factor)) && toleratedBy(deciderAt(factor)) > silence;
    let less = LEAST_FACTOR;
    let enough = MOST_FACTOR;
    // detectors have limits of their own
    while (enough > 1 && !isPossible(deciderAt(enough))) enough /= 2;
    // nor does each setting decide
    if (!tolerates(enough) || tolerates(less)) return [];
    for (let i = 0; i < HALVINGS; i++) {
      const middle = Math.sqrt(less * enough);
      if (tolerates(middle)) enough = middle;
      else less = middle;
    }
    return [scaled(enough)];
  });
}

/** A setting that is 0 today cannot grow by a factor. */
function usual({ settings }: System, today: Values, name: string): number {
  return today[name] || settings[name]!.default || settings[name]!.values.find((value) => value > 0) || 1;
}

/** Two digits are enough, in whole units of the settings file. */
function rounded({ unit, values, default: own }: SystemSetting, value: number, to: 'up' | 'down'): number {
  const isWhole = unit !== 'number' || [own, ...values].every(Number.isInteger);
  const step = 10 ** (Math.floor(Math.log10(value)) - 1);
  const least = unit === 's' ? 1000 : isWhole ? 1 : 0;
  const round = to === 'up' ? Math.ceil : Math.floor;
  const size = Math.max(step, least);
  return Number((round(value / size + (to === 'up' ? -1e-9 : 1e-9)) * size).toPrecision(12));
}

/** Detection times of a replay are known so precisely, and with longer silences they are a little longer. */
const CLOSE = [0.995, 0.95];

/**
 * The slowest values that still keep limits on detection times: those have the fewest false positives. Interpolated between values that were
 * replayed, for each value of the second setting.
 */
export function slowestInTime(
  system: System,
  targets: readonly Target[],
  tried: readonly { readonly values: Values; readonly figures: ReplayedFigures }[],
): Values[] {
  const limits = targets.filter(isOnTime);
  const [main, second] = tunable(system);
  if (limits.length === 0 || main === undefined) return [];
  const groups = Map.groupBy(tried, ({ values }) => (second === undefined ? 0 : values[second]!));
  return [...groups.values()].flatMap((group) => {
    const sorted = group.toSorted((a, b) => a.values[main]! - b.values[main]!);
    const slowest = Math.min(...limits.map((target) => valueAt(target, main, sorted)));
    if (!(slowest > 0) || !Number.isFinite(slowest)) return [];
    return CLOSE.map((share) =>
      withValue(system, sorted[0]!.values, main, rounded(system.settings[main]!, share * slowest, 'down')),
    );
  });
}

/** The main value at which a detection time reaches its limit; NaN if nothing tells. */
function valueAt(
  target: Target,
  main: string,
  sorted: readonly { readonly values: Values; readonly figures: ReplayedFigures }[],
): number {
  const points = sorted.flatMap(({ values, figures }) => {
    const time = figureOf(target, figures).value;
    return time === null ? [] : [{ value: values[main]!, time }];
  });
  const next = points.findIndex(({ time }) => time > target.value);
  const a = points[next - 1];
  const b = points[next];
  if (a && b) return a.value + ((b.value - a.value) * (target.value - a.time)) / (b.time - a.time);
  // beyond those that were tried, times grow with the value
  const nearest = next < 0 ? points.at(-1) : b;
  return nearest ? (nearest.value * target.value) / nearest.time : Number.NaN;
}
