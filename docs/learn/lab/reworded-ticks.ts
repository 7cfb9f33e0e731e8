/** A tick is stored as its sentence, so ticks from earlier versions of the chapters need their current wording. */

const REWORDED: readonly (readonly [before: string, after: string])[] = [
  ['keeps its timetable', 'stays on schedule'],
  ['troubles', 'faults'],
  ['recording', 'trace'],
  ['My pattern', 'My protocol'],
  ['notice', 'detect'],
];

export function currentWording(tick: string): string {
  return REWORDED.reduce((sentence, [before, after]) => sentence.replace(before, after), tick);
}
