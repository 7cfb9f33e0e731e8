/** When others have taken over after a crash, as all answers of `flatline tune` without recorded heartbeats say it. */
import type { Ms } from '../../harness/base/model.ts';
import { HOUR } from '../../harness/base/util/units.ts';
import type { System } from '../../harness/catalogue/systems/define.ts';
import type { OfferedValues } from '../../harness/judge/tuning/result.ts';
import { type ColumnOf, figures } from '../model.ts';

const UNITS = [
  [1, 'ms', 995],
  [1000, 's', 120_000],
  [60_000, 'minutes', 2 * HOUR],
  [HOUR, 'hours', Number.POSITIVE_INFINITY],
] as const;

/** No more digits than people need to decide. */
export function short(ms: Ms, round: (value: number) => number = Math.round): string {
  const [size, unit] = UNITS.find(([, , end]) => ms < end)!;
  const value = ms / size;
  const step = unit === 'ms' ? 10 : value < 10 ? 0.1 : 1;
  // 8 s can be 7.999999 s
  const slack = round === Math.floor ? 1e-6 : round === Math.ceil ? -1e-6 : 0;
  return `${Number((round(value / step + slack) * step).toFixed(1))} ${unit}`;
}

/** What follows a crash, as in "a replica takes over". */
export function nextOf({ crash }: System): string {
  return crash?.next ?? 'its peers detect the crash';
}

/** Without a model of what follows detection, the time ends there. */
function measureOf({ crash }: System): 'failover' | 'detection' {
  return crash?.takes ? 'failover' : 'detection';
}

function definitionOf(system: System): string {
  const { after = 'a crash', who = 'a node' } = system.crash ?? {};
  return `from ${after} of ${who} until ${nextOf(system)}`;
}

/** `failover takes about 17 s (worst case 24 s).` */
export function takeoverText({ takeover }: OfferedValues, system: System): string {
  const typical = short(takeover.typical);
  const longest = short(takeover.longest, Math.ceil);
  const time = typical === longest ? typical : `about ${typical} (worst case ${longest})`;
  return `${measureOf(system)} takes ${time}.`;
}

/** The same longest time as in the sentence. */
export function atTheLatest(system: System): ColumnOf<OfferedValues> {
  return figures(
    `worst-case ${measureOf(system)}`,
    ({ takeover: { longest } }) => short(longest, Math.ceil),
    `The longest time ${definitionOf(system)}.`,
  );
}

/** Explains the column of `atTheLatest` below a table. */
export function worstCaseNote(system: System): string {
  return `${measureOf(system)}: ${definitionOf(system)}`;
}
