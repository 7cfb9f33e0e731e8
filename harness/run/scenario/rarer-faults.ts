/**
 * Makes the recurring faults of a scenario ten times rarer, without changing their size. It reads only
 * schedules and effects, so it treats a user's fault like a built-in one. The first rule that applies to a
 * fault decides:
 *
 * 1. A fault with `every` waits ten times as long.
 * 2. A fault that comes and goes by itself keeps one in ten of its *episodes*: effects that overlap or
 * adjoin.
 * 3. An effect that hits each heartbeat by chance, such as a loss, gets a tenth of its probability.
 */
import { isDeepStrictEqual } from 'node:util';
import { getCrashedNode, targetsLinks } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { FaultEffect } from '../../base/model/fault.ts';
import type { TimedEffect } from '../../catalogue/faults/define.ts';
import { TIME_EPSILON_MS } from '../../trace/timeline.ts';
import type { ScheduledFault } from './fault-events.ts';
import type { ScheduleLevel } from './fault-times.ts';

const RARITY = 10;

export function makeFaultRarer(fault: ScheduledFault): ScheduledFault {
  const { around, definition } = fault;
  const repeated = around.find(isRepeated);
  if (repeated)
    return { ...fault, around: around.map((level) => (level === repeated ? lengthenPeriod(level) : level)) };
  if (isRepeated(fault)) return lengthenPeriod(fault);
  if (classifyRecurrence(fault) !== 'recurring') return fault;
  const effects: typeof definition.effects = (params, context) => {
    const all = definition.effects(params, context);
    if (!comesAndGoes(fault)) return all.map(lowerProbabilities);
    const { lasting, episodes } = splitIntoEpisodes(all, context.for);
    const kept = episodes.filter(() => context.random.float() < 1 / RARITY);
    return [...lasting.map(lowerProbabilities), ...kept.flat()];
  };
  return { ...fault, definition: { ...definition, effects } };
}

/**
 * A `continuous` fault varies at random without ever stopping, so that no part of it can be left out. Crashes
 * cause no false positives, and count as `none`.
 */
export function classifyRecurrence(fault: ScheduledFault): 'recurring' | 'continuous' | 'none' {
  const { around, sample, sampleLength, isSampleRandom } = fault;
  if (sample.some(({ effect }) => getCrashedNode(effect) !== undefined)) return 'none';
  if ([...around, fault].some(isRepeated)) return 'recurring';
  const [first = []] = splitIntoEpisodes(sample, sampleLength).episodes;
  const isUnbroken = first[0]?.from === 0 && first.some(({ until }) => until >= sampleLength);
  if (isSampleRandom && isUnbroken) return 'continuous';
  const hasProbabilities = !isDeepStrictEqual(sample.map(lowerProbabilities), sample);
  return comesAndGoes(fault) || hasProbabilities ? 'recurring' : 'none';
}

function isRepeated({ spec }: ScheduleLevel): boolean {
  return spec.every !== undefined;
}

function lengthenPeriod<Level extends ScheduleLevel>(level: Level): Level {
  const period = level.spec.every!;
  const every = typeof period === 'number' ? RARITY * period : { mean: RARITY * period.mean };
  return { ...level, spec: { ...level.spec, every } };
}

function comesAndGoes({ sample, sampleLength, isSampleRandom }: ScheduledFault): boolean {
  return isSampleRandom || splitIntoEpisodes(sample, sampleLength).episodes.length > 1;
}

/** Separates the effects that last as long as their fault, and groups the others into episodes. */
function splitIntoEpisodes(
  effects: readonly TimedEffect[],
  length: Ms,
): { readonly lasting: TimedEffect[]; readonly episodes: TimedEffect[][] } {
  const lasting: TimedEffect[] = [];
  const episodes: TimedEffect[][] = [];
  let end = -Infinity;
  for (const effect of effects.toSorted((a, b) => a.from - b.from)) {
    if (effect.from === 0 && effect.until >= length) {
      lasting.push(effect);
      continue;
    }
    if (effect.from > end + TIME_EPSILON_MS) episodes.push([]);
    episodes.at(-1)!.push(effect);
    end = Math.max(end, effect.until);
  }
  return { lasting, episodes };
}

/**
 * Makes random impairments rarer. A probability of 1 stays, because it stands for an outage or for a latency
 * distribution.
 */
function lowerProbabilities(timed: TimedEffect): TimedEffect {
  if (!targetsLinks(timed.effect)) return timed;
  const lower = (probability: number): number => (probability < 1 ? probability / RARITY : probability);
  const { loss, draws } = timed.effect.impairment;
  const impairment = {
    ...timed.effect.impairment,
    ...(loss !== undefined && { loss: lower(loss) }),
    ...(draws && { draws: draws.map((draw) => ({ ...draw, share: lower(draw.share) })) }),
  };
  const effect: FaultEffect = { ...timed.effect, impairment };
  return { ...timed, effect };
}
