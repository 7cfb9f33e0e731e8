import { percent, positiveDuration } from '../../base/util/unit-schemas.ts';
import { defineFault, type TimedEffect } from './define.ts';

/**
 * Implements the Gilbert–Elliott loss model in continuous time. A link alternates between good and bad
 * periods of exponentially distributed length, and each kind of period has its own loss rate.
 */
export default defineFault({
  name: 'burst-loss',
  description:
    'drops heartbeats in bursts (Gilbert–Elliott model), as with radio fading, a congested queue or a rebooting switch',
  target: 'link',
  params: {
    good: positiveDuration.describe('Mean length of a good period.'),
    bad: positiveDuration.describe('Mean length of a bad period (a burst of loss).'),
    lossGood: percent.prefault('0%').describe('Probability of losing a heartbeat in a good period.'),
    lossBad: percent
      .prefault('100%')
      .describe('Probability of losing a heartbeat in a bad period. Must be at least `lossGood`.'),
  },
  problem: ({ lossGood, lossBad }) =>
    lossBad < lossGood ? { param: 'lossBad', message: 'must be at least lossGood' } : undefined,
  effects({ good, bad, lossGood, lossBad }, { links, for: length, random }) {
    const impairment = (loss: number) => ({ kind: 'impairment' as const, links, impairment: { loss } });
    const effects: TimedEffect[] = [];
    if (lossGood > 0) effects.push({ from: 0, until: length, effect: impairment(lossGood) });
    // `lossGood` also applies during bad periods, so add only the loss that brings the total to `lossBad`.
    const extraLoss = lossGood < 1 ? (lossBad - lossGood) / (1 - lossGood) : 0;
    let at = random.float() < bad / (good + bad) ? 0 : random.exponential(good);
    while (at < length) {
      const until = at + random.exponential(bad);
      effects.push({ from: at, until, effect: impairment(extraLoss) });
      at = until + random.exponential(good);
    }
    return effects;
  },
});
