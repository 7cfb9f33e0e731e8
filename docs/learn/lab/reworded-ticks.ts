/**
 * Migrates saved checklist progress. A ticked checkbox is stored as its sentence, so sentences from earlier
 * versions of the chapters must be mapped to their current wording.
 */

const REWORDED: readonly (readonly [before: string, after: string])[] = [
  ['keeps its timetable', 'stays on schedule'],
  ['troubles', 'faults'],
  ['recording', 'trace'],
  ['My pattern', 'My protocol'],
  ['notice', 'detect'],
];

export function migrateChecklistSentence(tick: string): string {
  return REWORDED.reduce((sentence, [before, after]) => sentence.replace(before, after), tick);
}
