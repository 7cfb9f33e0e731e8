/** The browser's own readings of the clock, which virtual time does not count as those of the page. */
import { performance } from 'node:perf_hooks';
import type { Ms } from '../../../../base/model.ts';

let isReading = false;

export function readBrowserClock(): Ms {
  isReading = true;
  try {
    return performance.now();
  } finally {
    isReading = false;
  }
}

export function isBrowserReadingClock(): boolean {
  return isReading;
}
