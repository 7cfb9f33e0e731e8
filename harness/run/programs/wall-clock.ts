/** Replaces the wall clock of a process that runs the user's code, live or in virtual time. */
import type { Ms } from '../../base/model/cluster.ts';
import { createTemporalNowMethods } from '../../base/temporal-clock.ts';

/** The wall clock at the start of every simulation. It is fixed, so that results repeat. */
export const VIRTUAL_CLOCK_EPOCH: Ms = Date.UTC(2030, 0, 1);

/**
 * Call this before the user's code loads.
 * @param readWallClock receives the real `Date.now`, and returns the time that programs see
 */
export function replaceWallClock(readWallClock: (readRealClock: () => Ms) => Ms): void {
  const readRealClock = Date.now;
  const now = (): Ms => readWallClock(readRealClock);
  replaceDate(now);
  replaceTemporalClock(now);
  replaceFormatterClock(now);
}

function replaceDate(now: () => Ms): void {
  const RealDate = Date;
  RealDate.now = now;
  globalThis.Date = new Proxy(RealDate, {
    construct: (_, args, target) =>
      Reflect.construct(RealDate, args.length > 0 ? args : [now()], target === Date ? RealDate : target),
    apply: () => new RealDate(now()).toString(),
  });
  // Serializers often test `value.constructor === Date`.
  RealDate.prototype.constructor = Date;
}

/** `Temporal.Now` reads the clock without `Date`. */
function replaceTemporalClock(readWallClock: () => Ms): void {
  Object.assign(Temporal.Now, createTemporalNowMethods(readWallClock));
}

/** Without a date, `Intl.DateTimeFormat` reads the clock without `Date`. */
function replaceFormatterClock(readWallClock: () => Ms): void {
  const { prototype } = Intl.DateTimeFormat;
  const { formatToParts } = prototype;
  const bindFormat = Object.getOwnPropertyDescriptor(prototype, 'format')!.get!;
  prototype.formatToParts = function (date: Date | Ms = readWallClock()) {
    return formatToParts.call(this, date);
  };
  Object.defineProperty(prototype, 'format', {
    get() {
      const format: Intl.DateTimeFormat['format'] = bindFormat.call(this);
      return (date: Date | Ms = readWallClock()) => format(date);
    },
  });
}
