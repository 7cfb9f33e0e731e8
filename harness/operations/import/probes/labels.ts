/**
 * Notices that one series has the probes of several links, whose heartbeats would hide each other's outages.
 * A *label* is a value on a probe's row that the format did not use, such as a region.
 */
import { sumBy } from '../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatTruncatedList } from '../../../base/util/text.ts';
import { classifyColumnName, findLinkRole, isMeasurementColumnName } from '../names.ts';
import { listSteps, lowerMedian } from './columns.ts';

/** A column with more values than this holds measurements or the ids of rows. */
const MAX_LABEL_VALUES = 10_000;
/** A step is on schedule if it is within this fraction of the usual one. A judgement call. */
const SCHEDULE_TOLERANCE = 0.25;
/** Groups are on schedule if more than this fraction of their steps are. A judgement call. */
const MIN_REGULAR_FRACTION = 0.7;

interface Label {
  readonly values: Set<string>;
  /** The times of the probes, by their series and by the value of the label. */
  readonly times: Map<object, Map<string, number[]>>;
}

export class LabelTracker {
  /** Tells the user how to say whether a label belongs to the link. */
  describeFix: (name: string) => string = () => 'keep only the lines of one link, for example with grep';
  /** Holds null for a name that cannot be a label. */
  readonly #byName = new Map<string, Label | null>();

  add(series: object, name: string, value: string, time: number): void {
    const label = this.#byName.getOrInsertComputed(name, createLabel);
    if (!label || value === '') return;
    if (label.values.add(value).size > MAX_LABEL_VALUES) this.#byName.set(name, null);
    const byValue = label.times.getOrInsertComputed(series, () => new Map());
    byValue.getOrInsertComputed(value, () => []).push(time);
  }

  /** Throws if the values of a label have probes at the same time, and each on a schedule of its own. */
  requireSeparateLinks(file: string): void {
    const names = [...this.#byName].flatMap(([name, label]) => {
      const splits = label?.times.values().some((byValue) => {
        if (byValue.size < 2) return false;
        const groups = Array.from(byValue.values(), (times) => Float64Array.from(times).sort());
        return areConcurrent(groups) && (findLinkRole(name) !== undefined || areRegular(groups));
      });
      return splits ? [name] : [];
    });
    if (names.length === 0) return;
    const list = formatTruncatedList(names.map((name) => `"${name}"`));
    throw new FlatlineError(
      'missing-value',
      `${list} may tell several links apart, which would hide each other's outages if they were merged`,
      { where: file, fix: this.describeFix(names[0]!) },
    );
  }
}

function createLabel(name: string): Label | null {
  const describesResult = isMeasurementColumnName(name) || classifyColumnName(name) !== undefined;
  return describesResult && !findLinkRole(name) ? null : { values: new Set(), times: new Map() };
}

/**
 * Returns whether groups of sorted times run side by side. They do not if they are parts of one schedule,
 * because their times are then never closer to each other than those within a group.
 */
export function areConcurrent(groups: readonly Float64Array[]): boolean {
  const step = lowerMedian(Float64Array.from(groups.flatMap((times) => [...listSteps(times)])));
  const merged = groups
    .flatMap((times, group) => Array.from(times, (time) => ({ time, group })))
    .sort((a, b) => a.time - b.time);
  const crowded = merged.filter(({ time, group }, i) => {
    const before = merged[i - 1];
    return before && before.group !== group && time - before.time < (1 - SCHEDULE_TOLERANCE) * step;
  });
  const largest = groups.reduce((most, { length }) => Math.max(most, length), 0);
  return crowded.length > Math.max(1, (merged.length - largest) / 4);
}

/** Returns whether most steps of the groups are on their schedule, unlike those of a value that varies by chance. */
function areRegular(groups: readonly Float64Array[]): boolean {
  const steps = groups.map(listSteps);
  const regular = sumBy(steps, (ofGroup) => {
    const usual = lowerMedian(ofGroup);
    // Subtract one: the median step always matches `usual`, even in a group without any schedule.
    return Math.max(
      0,
      ofGroup.filter((step) => Math.abs(step - usual) <= SCHEDULE_TOLERANCE * usual).length - 1,
    );
  });
  return (
    regular > sumBy(steps, ({ length }) => Math.max(0, length - 1)) * MIN_REGULAR_FRACTION && regular > 1
  );
}
