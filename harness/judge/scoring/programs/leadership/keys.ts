/** Separates the leases or roles of a cluster that has several. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { Symptom } from '../../../../base/result/failure.ts';
import type { LeadershipEvent, LeadershipLog } from '../../../../trace/trace.ts';

export interface KeyLog extends LeadershipLog {
  readonly key: string | undefined;
  /** From when the key needs an owner. Any key but the first may not exist until it is announced. */
  readonly existsFrom: Ms;
}

/** Returns one log for each key that was announced, and at least one. */
export function splitByKey(log: LeadershipLog): KeyLog[] {
  const keys = log.events.filter(({ kind }) => kind === 'announced').map(({ key }) => key);
  if (keys.length === 0) return [{ ...log, key: undefined, existsFrom: 0 }];
  const byKey = new Map<string | undefined, LeadershipEvent[]>(keys.map((key) => [key, []]));
  for (const event of log.events) {
    const givesUpAll = event.kind === 'stepped-down' && event.key === undefined;
    for (const key of givesUpAll ? byKey.keys() : [event.key]) byKey.get(key)?.push(event);
  }
  return [...byKey].map(([key, events], i) => {
    const existsFrom = i === 0 ? 0 : events.find(({ kind }) => kind === 'announced')!.at;
    return { ...log, key, events, existsFrom };
  });
}

export function appendKey(text: string, key: string | undefined): string {
  return key === undefined ? text : `${text} (key ${key})`;
}

export function addKeyToSymptom(symptom: Symptom, key: string | undefined): Symptom {
  if (key === undefined || symptom.kind !== 'defect') return symptom;
  return { ...symptom, key, description: appendKey(symptom.description, key) };
}
