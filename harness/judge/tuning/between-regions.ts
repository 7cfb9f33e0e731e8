/** What the settings of a system mean between regions, and whether they keep the rule of its makers for long round trips. */
import type { Ms } from '../../base/model.ts';
import type { RoundTripRule, System, Values } from '../../catalogue/systems/model/define.ts';
import type { Regions } from '../../trace/generate/regions/regions.ts';
import { answerFor } from './answer.ts';
import type { AnswerResult } from './result.ts';

/** Of the values that break the rule, only that of today is among the options. */
export function answerBetween(name: string, system: System, today: Values, regions: Regions): AnswerResult {
  const { roundTrip } = regions;
  const { roundTrips: rule } = system;
  if (!rule) return { ...answerFor(name, system, today, roundTrip), network: regions };
  const least = Math.ceil(rule.atLeast * roundTrip - 1e-9);
  const kept = today[rule.timeout]! >= least;
  const answer = answerFor(name, offering(system, rule, least, kept), today, roundTrip);
  return { ...answer, network: { ...regions, rule: { setting: rule.timeout, least, kept } } };
}

/** The same system, with only such values to compare as keep the rule. Whoever breaks it also gets the nearest one that does. */
function offering(system: System, { timeout }: RoundTripRule, least: Ms, kept: boolean): System {
  const setting = system.settings[timeout]!;
  const step = Math.max(setting.unit === 's' ? 1000 : 1, 10 ** (Math.floor(Math.log10(least)) - 1));
  const nearest = kept ? [] : [step * Math.ceil(least / step)];
  const values = [...new Set([...nearest, ...setting.values.filter((value) => value >= least)])];
  return {
    ...system,
    settings: { ...system.settings, [timeout]: { ...setting, values } },
    // also where it changes with another setting
    warning: (all) => (all[timeout]! < least ? `${timeout} is too short` : system.warning?.(all)),
  };
}
