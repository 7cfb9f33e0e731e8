/** Names the failures from which the detection times of a group of scenarios come. */

import { isConnectionSweep } from '../../harness/base/result/subject.ts';
import { isTimedByPartitions } from '../../harness/judge/scoring/totals/partition-detection.ts';
import type { ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';

export interface FailureNoun {
  readonly one: string;
  readonly many: string;
}

export const CRASH_NOUN: FailureNoun = { one: 'crash', many: 'crashes' };
const PARTITION_NOUN: FailureNoun = { one: 'partition', many: 'partitions' };
const SILENT_FAILURE_NOUN: FailureNoun = { one: 'silent failure', many: 'silent failures' };

export function nameTimedFailure(group: Pick<ScenarioGroup, 'scenarios'>): FailureNoun {
  if (isTimedByPartitions(group)) return PARTITION_NOUN;
  return isConnectionSweep(group) ? SILENT_FAILURE_NOUN : CRASH_NOUN;
}

/** Formats a count, as in `1,251 crashes`. */
export function formatFailureCount(count: number, { one, many }: FailureNoun): string {
  return `${count.toLocaleString('en')} ${count === 1 ? one : many}`;
}
