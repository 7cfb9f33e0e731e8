/** When others have taken over after a crash, as all answers of `flatline tune` without recorded heartbeats say it. */
import { formatDurationCoarse } from '../../harness/base/util/format-time.ts';
import type { System } from '../../harness/catalogue/systems/model/define.ts';
import type { OfferedValues } from '../../harness/judge/tuning/result.ts';
import { type ColumnOf, figures } from '../model.ts';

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
  const typical = formatDurationCoarse(takeover.typical);
  const longest = formatDurationCoarse(takeover.longest, Math.ceil);
  const time = typical === longest ? typical : `about ${typical} (worst case ${longest})`;
  return `${measureOf(system)} takes ${time}.`;
}

/** The same longest time as in the sentence. */
export function atTheLatest(system: System): ColumnOf<OfferedValues> {
  return figures(
    `worst-case ${measureOf(system)}`,
    ({ takeover: { longest } }) => formatDurationCoarse(longest, Math.ceil),
    `The longest time ${definitionOf(system)}.`,
  );
}

/** Explains the column of `atTheLatest` below a table. */
export function worstCaseNote(system: System): string {
  return `${measureOf(system)}: ${definitionOf(system)}`;
}
