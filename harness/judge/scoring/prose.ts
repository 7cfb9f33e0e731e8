/** Formats observed time for use in messages. */
import type { Ms } from '../../base/model.ts';
import { pluralize } from '../../base/util/text.ts';
import { formatThreeDigits, HOUR, MINUTE } from '../../base/util/units.ts';

const LINK_UNITS = [
  [HOUR, 'hour'],
  [MINUTE, 'minute'],
  [1000, 'second'],
] as const;

/** Formats an observed time that is summed over links, as in "2.24 link-hours" or "1 link-minute". */
export function formatLinkTime(observedTime: Ms): string {
  const [size, unit] = LINK_UNITS.find(([unitMs]) => observedTime >= unitMs) ?? LINK_UNITS[2];
  const amount = formatThreeDigits(observedTime / size);
  return pluralize(amount, `link-${unit}`);
}
