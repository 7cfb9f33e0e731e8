/**
 * The wrappers, innermost first. Each adds a parameter that every detector accepts. To add a wrapper, import
 * it and list it here.
 */
import type { DetectorWrapper } from '../../harness/base/detector.ts';
import answerTimeout from './answer-timeout.ts';
import check from './check-interval.ts';
import cutoff from './cutoff.ts';
import health from './health.ts';
import pauseGuard from './pause-guard.ts';
import randomDelay from './random-delay.ts';
import samples from './samples.ts';
import { maxTimeoutWrapper, minTimeoutWrapper } from './timeout-bounds.ts';

export const detectorWrappers: readonly DetectorWrapper[] = [
  samples,
  health,
  minTimeoutWrapper,
  maxTimeoutWrapper,
  pauseGuard,
  check,
  randomDelay,
  cutoff,
  answerTimeout,
];
