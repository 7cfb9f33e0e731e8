/** Which values flatline offers to operators. */
import type { Ms } from '../../../base/model.ts';
import type { System, Values } from './define.ts';

/** Whether the system starts with these values, and does what they say. */
export function isSensible(system: System, values: Values): boolean {
  return system.problem?.(values) === undefined && system.warning?.(values) === undefined;
}

/** Sets one value, and what has to change with it. */
export function withValue(system: System, values: Values, name: string, value: number): Values {
  const changed = { ...values, [name]: value };
  return value === values[name] ? values : { ...changed, ...system.together?.(changed, name) };
}

/** Changes of more values would be hard to explain. */
const MOST_CHANGES = 2;

/** The settings that operators change, the usual one first. */
export function tunable({ settings }: System): string[] {
  return Object.keys(settings)
    .filter((name) => settings[name]!.values.length > 0)
    .slice(0, MOST_CHANGES);
}

/** Other values of these settings, in all combinations that make sense. */
export function otherValues(system: System, today: Values): Values[] {
  let all: Values[] = [today];
  for (const name of tunable(system)) {
    const others = system.settings[name]!.values.filter((value) => value !== today[name]);
    all = all.flatMap((one) => [one, ...others.map((value) => withValue(system, one, name, value))]);
  }
  return all.slice(1).filter((values) => isSensible(system, values));
}

/** Hardly any more work for senders, and enough for all slower systems. */
const USUAL_RECORDING: Ms = 1000;

/** The heartbeat interval of a recording that can show these values and all others that are offered. */
export function recordingInterval(system: System, today: Values): Ms {
  const intervals = [today, ...otherValues(system, today)].flatMap((values) => {
    const { interval, holder } = system.model(values);
    return [interval, holder?.interval ?? interval];
  });
  return Math.min(USUAL_RECORDING, Math.floor(Math.min(...intervals)));
}

/** Values that are not offered, not even with another change, by the reason. */
export function leftOut(system: System, today: Values): ReadonlyMap<string, readonly [string, number][]> {
  const offered = otherValues(system, today);
  const all = tunable(system).flatMap((name) =>
    system.settings[name]!.values.flatMap((value): { why: string; what: [string, number] }[] => {
      const values = withValue(system, today, name, value);
      const isOffered = value === today[name] || offered.some((one) => one[name] === value);
      const why = isOffered ? undefined : (system.problem?.(values) ?? system.warning?.(values));
      return why === undefined ? [] : [{ why, what: [name, value] }];
    }),
  );
  const reasons = Map.groupBy(all, ({ why }) => why);
  return new Map([...reasons].map(([why, same]) => [why, same.map(({ what }) => what)]));
}
