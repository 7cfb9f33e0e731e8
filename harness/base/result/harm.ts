/** Tells the failures that endanger a cluster's data from those that only cost availability. */
import type { Defect } from './defects.ts';
import type { Failure } from './failure.ts';

const SPLIT_BRAIN_DEFECTS: readonly Defect[] = ['several-leaders', 'shared-term', 'minority-election'];

/** Whether two nodes led or owned a lease at once, or an election allowed that. */
export function isSplitBrain({ symptom }: Pick<Failure, 'symptom'>): boolean {
  return symptom.kind === 'defect' && SPLIT_BRAIN_DEFECTS.includes(symptom.defect);
}
