/** Formats observed time for use in messages. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SenderSample } from '../../../base/model/scenario-identity.ts';
import { chooseExposureUnit, RATE_UNITS, type RateScale } from '../../../base/util/rate.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatThreeDigits, MINUTE } from '../../../base/util/units.ts';

/** Formats an observed time that is summed over links, as in "2.24 link-hours" or "1 link-minute". */
export function formatLinkTime(observedTime: Ms, rateUnit: RateScale = 'hour'): string {
  const unit = observedTime < MINUTE ? 'second' : chooseExposureUnit(observedTime, rateUnit);
  const amount = formatThreeDigits(observedTime / RATE_UNITS[unit].ms);
  return pluralize(amount, `link-${unit}`);
}

export function formatSenderSample({ simulated, senders }: SenderSample): string {
  return `a sample of ${simulated.toLocaleString('en')} of ${senders.toLocaleString('en')} senders`;
}

export function formatLinkCount(links: number): string {
  return pluralize(links.toLocaleString('en'), 'link');
}
