/** Narrows the delays of a link around their median. An adaptive timeout shrinks with them. */

import { targetsLinks } from '../../base/effects.ts';
import type { FaultEffect, RandomImpairment } from '../../base/model/fault.ts';
import { median } from '../../base/stats/arrays.ts';
import { formatEmpiricalDistribution, parseDistribution } from '../../base/stats/distributions.ts';
import { Rng } from '../../base/stats/random.ts';

/** The share of its jitter that a link keeps. A judgement call. */
const JITTER_FRACTION = 0.2;
const SAMPLED_DELAYS = 10_000;

export function hasJitter(effect: FaultEffect): boolean {
  if (!targetsLinks(effect)) return false;
  const { jitter = 0, draws = [] } = effect.impairment;
  return jitter > 0 || draws.some(delaysEveryHeartbeat);
}

function delaysEveryHeartbeat({ adds, share }: RandomImpairment): boolean {
  return adds === 'delay' && share === 1;
}

export function reduceJitter(effect: FaultEffect): FaultEffect {
  if (!targetsLinks(effect) || !hasJitter(effect)) return effect;
  const { jitter, draws } = effect.impairment;
  const narrowed = draws?.map((draw) =>
    delaysEveryHeartbeat(draw) ? { ...draw, law: narrowLaw(draw.law) } : draw,
  );
  const impairment = {
    ...effect.impairment,
    ...(jitter !== undefined && { jitter: JITTER_FRACTION * jitter }),
    ...(narrowed && { draws: narrowed }),
  };
  return { ...effect, impairment };
}

const narrowedLaws = new Map<string, string>();

function narrowLaw(law: string): string {
  if (!narrowedLaws.has(law)) {
    const distribution = parseDistribution(law);
    const random = new Rng(0, 'less jitter');
    const delays = Array.from({ length: SAMPLED_DELAYS }, () => distribution.sample(random));
    const middle = median(delays)!;
    const narrowed = Float64Array.from(delays, (delay) => middle + JITTER_FRACTION * (delay - middle));
    narrowedLaws.set(law, formatEmpiricalDistribution(narrowed));
  }
  return narrowedLaws.get(law)!;
}
