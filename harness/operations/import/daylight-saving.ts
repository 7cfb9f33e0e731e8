/**
 * Detects and corrects daylight saving changes in local timestamps, which skip an hour in spring and repeat
 * an hour in autumn.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { DAY, HOUR, MINUTE } from '../../base/util/units.ts';

type Change = 'forward' | 'back';

/**
 * The Sundays on which Europe, North America, Australia and New Zealand change their clocks, by month and
 * earliest possible day.
 */
const CLOCK_CHANGE_SUNDAYS: readonly (readonly [month: number, firstDay: number, change: Change])[] = [
  [3, 8, 'forward'],
  [3, 25, 'forward'],
  [4, 1, 'back'],
  [9, 24, 'forward'],
  [10, 1, 'forward'],
  [10, 25, 'back'],
  [11, 1, 'back'],
];
/**
 * A missing hour counts as a daylight saving change only if the gap is at most this much longer than an hour.
 * A judgement call: a longer gap could just as well be an outage.
 */
const MAX_GAP_AROUND_CHANGE_MS: Ms = 15 * MINUTE;
/**
 * An hour may have been repeated by a clock change if its rows are over this many times as frequent as in a
 * neighbouring hour. The value is halfway between a normal and a doubled rate.
 */
const MIN_DOUBLED_RATE_RATIO = 1.5;
const ZONED = /\d ?(?:Z|UTC|GMT)\b|:\d\d(?:[.,]\d+)? ?[+-]\d\d|^\W*1\d{9}/i;

export const USE_UTC_HINT = 'export the times in UTC, or with their offset';

export function isTimeWithoutZone(text: string): boolean {
  return !ZONED.test(text);
}

/**
 * Returns the daylight saving change that could occur in the hour of this local time, if any. Only the hours
 * that start at 1, 2 or 3 o'clock qualify.
 */
export function findPossibleDstChange(local: Ms): Change | undefined {
  const hour = Math.floor((local % DAY) / HOUR);
  if (!(hour >= 1 && hour <= 3)) return undefined;
  const date = new Date(local);
  if (date.getUTCDay() !== 0) return undefined;
  const day = date.getUTCDate();
  return CLOCK_CHANGE_SUNDAYS.find(
    ([month, first]) => month === date.getUTCMonth() + 1 && day >= first && day < first + 7,
  )?.[2];
}

/**
 * Returns a warning if a silence covers an hour that daylight saving time skips, and undefined if it does
 * not.
 */
export function formatSkippedDstHourWarning(from: Ms, length: Ms): string | undefined {
  const firstHour = Math.ceil(from / HOUR) * HOUR;
  for (let hour = firstHour; hour + HOUR <= from + length && hour < firstHour + DAY; hour += HOUR) {
    if (findPossibleDstChange(hour) === 'forward')
      return `one hour of the gap at ${formatHour(hour)} is likely caused by daylight saving time; ${USE_UTC_HINT}`;
  }
  return undefined;
}

function formatHour(local: Ms): string {
  return new Date(local).toISOString().slice(0, 16).replace('T', ' ');
}

interface HourOfRows {
  count: number;
  first: Ms;
  last: Ms;
  /** The senders whose timestamps pass through this hour a second time. */
  readonly repeatedBy: Set<string>;
}

interface SenderOrder {
  last: Ms;
  /** The sort order of the sender's rows: 1 for oldest first, -1 for newest first, and 0 while unknown. */
  direction: number;
}

/**
 * Removes daylight saving changes from local times in two passes. Pass every time to `observe`, call
 * `resolve`, and then pass the same times to `correct` in the same order.
 */
export class DaylightSavingCorrector {
  readonly #hours = new Map<Ms, HourOfRows>();
  readonly #senders = new Map<string, SenderOrder>();
  readonly #changes: { readonly hour: Ms; readonly change: Change }[] = [];
  readonly #lastCorrected = new Map<string, Ms>();
  readonly #hasJumped = new Set<string>();
  #isOrdered = true;

  observe(sender: string, at: Ms): void {
    const start = Math.floor(at / HOUR) * HOUR;
    const hour = this.#hours.get(start) ?? { count: 0, first: at, last: at, repeatedBy: new Set() };
    this.#hours.set(start, hour);
    hour.count++;
    hour.first = Math.min(hour.first, at);
    hour.last = Math.max(hour.last, at);
    const order = this.#senders.get(sender) ?? { last: at, direction: 0 };
    this.#senders.set(sender, order);
    order.direction ||= Math.sign(at - order.last);
    if (isJump(order.last, at, order.direction) && !hour.repeatedBy.has(sender)) hour.repeatedBy.add(sender);
    else if ((at - order.last) * order.direction < -MINUTE) this.#isOrdered = false;
    order.last = at;
  }

  /**
   * Decides which clock changes the observed times contain.
   * @param epoch The local time that a time of 0 stands for.
   * @returns A warning for each change.
   */
  resolve(epoch: Ms): string[] {
    const warnings: string[] = [];
    for (const [start, hour] of this.#hours) {
      const next = start + HOUR;
      const after = this.#hours.get(next + HOUR);
      const isSkipped =
        !this.#hours.has(next) && after && after.first - hour.last <= HOUR + MAX_GAP_AROUND_CHANGE_MS;
      if (isSkipped && findPossibleDstChange(next + epoch) === 'forward') {
        this.#changes.push({ hour: next, change: 'forward' });
        warnings.push(
          `treated the missing hour from ${formatHour(next + epoch)} as the start of daylight saving time; if it was a real outage, ${USE_UTC_HINT}`,
        );
      }
      if (findPossibleDstChange(start + epoch) !== 'back') continue;
      if (this.#isOrdered && hour.repeatedBy.size > 0) {
        this.#changes.push({ hour: start, change: 'back' });
        warnings.push(
          `treated the repeated hour from ${formatHour(start + epoch)} as the end of daylight saving time, and shifted later times by one hour`,
        );
      } else if (this.#isDoubled(start, hour)) {
        warnings.push(
          `the extra rows in the hour from ${formatHour(start + epoch)} are likely caused by the end of daylight saving time, and can hide a gap; ${USE_UTC_HINT}`,
        );
      }
    }
    return warnings;
  }

  /** Returns the time as it would read if the clock had not changed since the oldest row. */
  correct(sender: string, at: Ms): Ms {
    let corrected = at;
    for (const { hour, change } of this.#changes) {
      if (at >= hour + HOUR) corrected += change === 'back' ? HOUR : -HOUR;
      else if (at >= hour && change === 'back' && this.#isSecondPass(sender, at, hour)) corrected += HOUR;
    }
    if (this.#changes.length > 0) this.#lastCorrected.set(sender, at);
    return corrected;
  }

  #isSecondPass(sender: string, at: Ms, hour: Ms): boolean {
    const { direction } = this.#senders.get(sender)!;
    const key = `${hour} ${sender}`;
    if (isJump(this.#lastCorrected.get(sender) ?? at, at, direction)) this.#hasJumped.add(key);
    return this.#hasJumped.has(key) !== direction < 0;
  }

  #isDoubled(start: Ms, hour: HourOfRows): boolean {
    const computeRate = ({ count, first, last }: HourOfRows): number => (count - 1) / (last - first);
    const neighbours = [start - HOUR, start + HOUR].flatMap((other) => this.#hours.get(other) ?? []);
    if (neighbours.length === 0) return hour.repeatedBy.size > 0;
    return neighbours.some((other) => computeRate(hour) > MIN_DOUBLED_RATE_RATIO * computeRate(other));
  }
}

/**
 * Returns whether the time jumps against the file's sort order by over a minute, while staying in the same
 * clock hour.
 */
function isJump(last: Ms, at: Ms, direction: number): boolean {
  return Math.floor(last / HOUR) === Math.floor(at / HOUR) && (at - last) * direction < -MINUTE;
}
