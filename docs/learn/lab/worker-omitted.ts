/**
 * An exercise is one detector in a simulation that the page has just run. So the build leaves out the scoring of real systems and patterns,
 * and the check that faults were delivered, which would make pages too heavy. These are the results that they give for such a trial.
 */
import type { RecordedTrial } from '../../../harness/trace/trace.ts';

export const watchedSpans = (): undefined => undefined;
export const watchingPairs = (): undefined => undefined;
export const watchingQuietPairs = ({ quietPairs = 0 }: RecordedTrial): number => quietPairs;
export const unscoredCrashes = (): object => ({ handovers: [], unwatched: [] });
export const failoversIn = (): never[] => [];
export const outageTimes = (): never[] => [];
export const deliveriesIn = (): never[] => [];
export const falseAlarmsPerTest = (): number => 0;
