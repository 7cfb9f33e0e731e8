/** Observed time as messages write it in a sentence. */
import type { Ms } from '../../base/model.ts';
import { pluralize } from '../../base/util/text.ts';
import { HOUR, MINUTE, round } from '../../base/util/units.ts';

const LINK_UNITS = [
  [HOUR, 'hour'],
  [MINUTE, 'minute'],
  [1000, 'second'],
] as const;

/** Time observed, summed over links: `2.24 link-hours`, `1 link-minute`. */
export function showLinkTime(observedTime: Ms): string {
  const [size, unit] = LINK_UNITS.find(([least]) => observedTime >= least) ?? LINK_UNITS[2];
  const amount = round(observedTime / size);
  return pluralize(amount, `link-${unit}`);
}
