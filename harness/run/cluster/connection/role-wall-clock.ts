/** Replaces `Date` in the process of a role, so that the harness can step it. */
import type { Ms } from '../../../base/model.ts';

/** Call this before the user's code loads. Returns a function that steps the wall clock. */
export function installSteppableDate(): (by: Ms) => void {
  const readRealTime = Date.now;
  let offset: Ms = 0;
  const readSteppedTime = (): Ms => readRealTime() + Math.round(offset);
  Date.now = readSteppedTime;
  globalThis.Date = new Proxy(Date, {
    construct: (target, values, newTarget) =>
      Reflect.construct(target, values.length > 0 ? values : [readSteppedTime()], newTarget) as Date,
  });
  return (by) => {
    offset += by;
  };
}
