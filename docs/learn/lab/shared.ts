/** What all pages share. It is one script, so a reader loads it once. */
export { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
export * from '../../../harness/run/lab.ts';
export * from './detectors.ts';
export * from './draw.ts';
export * from './playground.ts';
export * from './ui.ts';
