/** Makes `Date` and `Intl` follow the variable `TZ` of the current process. */
import { addContextSwitch } from './current.ts';

// Programs see a replacement of `process.env`, and Node.js reacts only to changes of the real one.
const realEnvironment = process.env;
const harnessZone = realEnvironment['TZ'];
let appliedZone = harnessZone;

/** @param zone undefined for that of the machine */
export function applyTimeZone(zone: string | undefined): void {
  if (zone === appliedZone) return;
  appliedZone = zone;
  if (zone === undefined) delete realEnvironment['TZ'];
  else realEnvironment['TZ'] = zone;
}

export function installTimeZones(): void {
  addContextSwitch({
    enter: ({ env }) => applyTimeZone(env['TZ']),
    leave: () => applyTimeZone(harnessZone),
  });
}
