/** Formats observed time for use in messages. */
import type { Ms } from '../../base/model/cluster.ts';
import { chooseExposureUnit, RATE_UNITS, type RateUnit } from '../../base/util/rate.ts';
import { pluralize } from '../../base/util/text.ts';
import { formatThreeDigits, MINUTE } from '../../base/util/units.ts';

/** Formats an observed time that is summed over links, as in "2.24 link-hours" or "1 link-minute". */
export function formatLinkTime(observedTime: Ms, rateUnit: RateUnit = 'hour'): string {
  const unit = observedTime < MINUTE ? 'second' : chooseExposureUnit(observedTime, rateUnit);
  const amount = formatThreeDigits(observedTime / RATE_UNITS[unit].ms);
  return pluralize(amount, `link-${unit}`);
}
