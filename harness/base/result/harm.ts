/** Ranks failures by their harm. */
import type { Defect } from './defects.ts';
import type { Failure, Symptom } from './failure.ts';

const SPLIT_BRAIN_DEFECTS: readonly Defect[] = ['several-leaders', 'shared-term', 'minority-election'];

/** Whether two nodes led or owned a lease at once, or an election allowed that. */
export function isSplitBrain({ symptom }: Pick<Failure, 'symptom'>): boolean {
  return symptom.kind === 'defect' && SPLIT_BRAIN_DEFECTS.includes(symptom.defect);
}

/** The symptoms and defects, the most harmful first. */
const SYMPTOMS_BY_HARM: readonly (Symptom['kind'] | Defect)[] = [
  'error',
  'missed-detection',
  'no-recovery',
  'no-leader',
  'forgotten-peer',
  'disputed-leader',
  'long-retry-delay',
  'unlimited-attempt',
  'stopped-heartbeats',
  'changed-calls',
  'duplicate-connection',
  'false-positive',
];

/**
 * Returns a lower rank for a more harmful failure. A connection that is dropped on a slow link ranks last,
 * because a protocol may prescribe that.
 */
export function rankHarm({ symptom, isOnSlowLink }: Pick<Failure, 'symptom' | 'isOnSlowLink'>): number {
  if (isSplitBrain({ symptom })) return -1;
  if (isOnSlowLink) return SYMPTOMS_BY_HARM.length + 1;
  const rank = SYMPTOMS_BY_HARM.indexOf(symptom.kind === 'defect' ? symptom.defect : symptom.kind);
  return rank < 0 ? SYMPTOMS_BY_HARM.length : rank;
}
