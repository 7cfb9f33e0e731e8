/** Finds an event in a recording, and what would have prevented it. */

export type { Explanation, NamedEvent, TracePart } from './explain.ts';
export { isOnClock } from './instant.ts';
export { explainPeriods } from './recording.ts';
export type { SettingOutcome } from './remedies.ts';
export { explainRun } from './run.ts';
export { type ExplainedSetting, explainedCandidate, explainedSystem } from './settings.ts';
