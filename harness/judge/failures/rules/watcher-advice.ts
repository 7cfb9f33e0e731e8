/** Adds to a diagnosis that an end without a timeout may be meant to have none. */

import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import type { ConnectionEndName } from '../../../base/model/connection.ts';
import type { Diagnosis } from '../../../base/result/failure.ts';

const RULES_WITHOUT_TIMEOUT: readonly Diagnosis['rule'][] = ['no-timer', 'unanswered-heartbeats'];

/** Settings that the file states, or that were measured, show that a timeout is intended. */
export function offerWatchers(
  diagnosis: Diagnosis,
  pattern: PatternConfiguration | undefined,
  end: ConnectionEndName,
): Diagnosis {
  if (pattern?.kind !== 'connection' || !RULES_WITHOUT_TIMEOUT.includes(diagnosis.rule)) return diagnosis;
  const measured = pattern.setup?.measured;
  const others = pattern.watchers.filter((watcher) => watcher !== end).map((watcher) => `'${watcher}'`);
  const hasTimeout = !measured || measured.kind === 'gives-up' || measured.kind === 'ambiguous';
  // With two watchers, the timeout may be that of the other.
  if (hasTimeout && others.length === 0) return diagnosis;
  const offer = `If the ${end} need not detect a dead peer, write: export const watchers = [${others.join(', ')}];`;
  return { ...diagnosis, fix: `${diagnosis.fix} ${offer}` };
}
