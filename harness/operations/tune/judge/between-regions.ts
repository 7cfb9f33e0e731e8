/**
 * Evaluates a system's settings for a cluster that spans regions. Some vendors require that a timeout is at
 * least a multiple of the round-trip time, and that rule is applied.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { RoundTripTimeoutRule, SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import type { SettingsAnalysisResult } from '../../../judge/tuning/result.ts';
import type { SelectedRegions } from '../../../trace/generate/regions/regions.ts';
import { evaluateSettingsWithoutTrace } from './answer.ts';

/**
 * Evaluates settings for a cluster that spans regions. Values that break the vendor's round-trip rule are
 * left out of the options, except for the current value.
 */
export function evaluateSettingsAcrossRegions(
  name: string,
  system: System,
  today: SettingValues,
  regions: SelectedRegions,
): SettingsAnalysisResult {
  const { roundTrip } = regions;
  const { roundTrips: rule } = system;
  if (!rule) return { ...evaluateSettingsWithoutTrace(name, system, today, roundTrip), network: regions };
  const minTimeout = Math.ceil(rule.atLeast * roundTrip - 1e-9);
  const isRuleMet = today[rule.timeout]! >= minTimeout;
  const answer = evaluateSettingsWithoutTrace(
    name,
    restrictToRule(system, rule, minTimeout, isRuleMet),
    today,
    roundTrip,
  );
  return {
    ...answer,
    network: { ...regions, rule: { setting: rule.timeout, least: minTimeout, kept: isRuleMet } },
  };
}

/**
 * Returns a copy of the system that only offers timeouts that satisfy the round-trip rule. If the current
 * value breaks the rule, the nearest round value that satisfies it is added.
 */
function restrictToRule(
  system: System,
  { timeout }: RoundTripTimeoutRule,
  minTimeout: Ms,
  isRuleMet: boolean,
): System {
  const setting = system.settings[timeout]!;
  const step = Math.max(setting.unit === 's' ? 1000 : 1, 10 ** (Math.floor(Math.log10(minTimeout)) - 1));
  const nearest = isRuleMet ? [] : [step * Math.ceil(minTimeout / step)];
  const values = [...new Set([...nearest, ...setting.values.filter((value) => value >= minTimeout)])];
  return {
    ...system,
    settings: { ...system.settings, [timeout]: { ...setting, values } },
    // Values with a warning are never recommended. This also excludes a timeout that becomes too short
    // because another setting changes.
    warning: (candidateValues) =>
      candidateValues[timeout]! < minTimeout ? `${timeout} is too short` : system.warning?.(candidateValues),
  };
}
