/** Combines the impairments that apply to one link at the same time. */

import type { Ms } from '../../base/model/cluster.ts';
import type { LinkImpairment, RandomImpairment } from '../../base/model/fault.ts';

/** All impairments of a link at one moment. */
export interface CombinedImpairment extends LinkImpairment {
  /** Set if several jitters apply. Each is drawn independently, and `jitter` is their sum. */
  readonly jitters?: readonly Ms[];
}

/**
 * Delays and jitters add up, losses are independent, and the lowest bandwidth applies. `refuse` overrides the
 * other kinds of partition. A `drop` during a `hold` becomes a loss of 100%, so that both apply.
 */
export function combineImpairments(impairments: Iterable<LinkImpairment>): CombinedImpairment {
  let delay = 0;
  let jitter = 0;
  let deliveryProbability = 1;
  let rate = Number.POSITIVE_INFINITY;
  let reset = false;
  const jitters: Ms[] = [];
  const cuts = new Set<LinkImpairment['cut']>();
  const draws: RandomImpairment[] = [];
  for (const impairment of impairments) {
    const {
      delay: addedDelay = 0,
      jitter: addedJitter = 0,
      loss = 0,
      cut: cutKind,
      rate: rateLimit = rate,
      reset: shouldReset = false,
      draws: addedDraws = [],
      // These two are applied elsewhere.
      middlebox: _middlebox,
      whileUp: _whileUp,
      ...unhandled
    } = impairment;
    // A field that is added to `LinkImpairment` but not handled here fails to compile.
    unhandled satisfies Record<string, never>;
    delay += addedDelay;
    jitter += addedJitter;
    if (addedJitter > 0) jitters.push(addedJitter);
    deliveryProbability *= 1 - loss;
    rate = Math.min(rate, rateLimit);
    reset ||= shouldReset;
    cuts.add(cutKind);
    draws.push(...addedDraws);
  }
  const cut = (['refuse', 'hold', 'drop'] as const).find((kind) => cuts.has(kind));
  return {
    delay,
    jitter,
    loss: cut === 'hold' && cuts.has('drop') ? 1 : 1 - deliveryProbability,
    ...(jitters.length > 1 && { jitters }),
    ...(cut && { cut }),
    ...(Number.isFinite(rate) && { rate }),
    ...(reset && { reset }),
    ...(draws.length > 0 && { draws }),
  };
}

/** Returns the jitters that apply, each of which needs a random number of its own. */
export function listJitters({ jitter = 0, jitters }: CombinedImpairment): readonly Ms[] {
  return jitters ?? (jitter > 0 ? [jitter] : []);
}

/** Whether a link silently loses everything, by a `drop` or by a loss of 100%. */
export function dropsEverything({ cut, loss }: LinkImpairment): boolean {
  return cut === 'drop' || (loss === 1 && cut !== 'refuse');
}

/**
 * Returns what the SYN and the SYN-ACK of a new connection meet, or undefined if they meet the same as any packet.
 * `whileUp` spares them, because a client that sends HTTP requests opens connections while it is up.
 */
export function combineForHandshakes(
  impairments: ReadonlySet<LinkImpairment>,
): CombinedImpairment | undefined {
  const applying = [...impairments].filter(({ whileUp }) => !whileUp);
  return applying.length < impairments.size ? combineImpairments(applying) : undefined;
}

export function withoutBandwidthLimit({ rate: _rate, ...others }: CombinedImpairment): CombinedImpairment {
  return others;
}

export function withoutPartialLoss(impairment: CombinedImpairment): CombinedImpairment {
  return { ...impairment, loss: impairment.loss === 1 ? 1 : 0 };
}
