/** Finds the setting that determines a system's detection time. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import {
  maxOverRandomTiming,
  medianOverRandomTiming,
  minOverRandomTiming,
} from '../../../catalogue/systems/model/random-timing.ts';
import {
  applySettingChange,
  areValuesRecommendable,
  listTunableSettings,
} from '../../../catalogue/systems/model/suggested-values.ts';
import { createFaultTolerancePredictor } from '../../../catalogue/systems/model/tolerance.ts';

/** The setting that determines a system's detection time, with its current value. */
export interface DetectionTimeSetting {
  readonly name: string;
  readonly value: number;
  /**
   * Whether the value is the system's default, which flatline assumes because the user gave none. Absent if
   * a measurement does not record it, like `isUnitless` and `range`.
   */
  readonly isAssumed?: boolean;
  /** Whether the value is a count or a threshold, and not a duration. */
  readonly isUnitless?: boolean;
  /** The shortest and the longest detection time with the current values, according to the system's model. */
  readonly range?: { readonly min: Ms; readonly max: Ms };
  /** The typical detection time with the current values, according to the system's model. */
  readonly noticed: Ms;
  /** The next shorter value that the system accepts, and the detection time that it saves. */
  readonly shorter?: { readonly value: number; readonly saves: Ms };
}

/**
 * Returns the first tunable setting that can shorten detection time, or else the main setting. Returns
 * undefined if the system has no tunable setting.
 * @param given The names of the settings whose values the user gave (default: all).
 */
export function findDetectionTimeSetting(
  system: System,
  today: SettingValues,
  given: readonly string[] = Object.keys(today),
): DetectionTimeSetting | undefined {
  const { crash: _, ...withoutCrashRule } = system;
  const typicalDetectionTime = (values: SettingValues): Ms => {
    const outlook = createFaultTolerancePredictor(withoutCrashRule, values);
    return medianOverRandomTiming((luck) => outlook.takeover(luck));
  };
  const noticed = typicalDetectionTime(today);
  const { takeover } = createFaultTolerancePredictor(withoutCrashRule, today);
  const range = { min: minOverRandomTiming(takeover), max: maxOverRandomTiming(takeover) };
  const settings = listTunableSettings(system).map((name) => {
    const options = system.settings[name]!.values.map((value) => ({
      value,
      values: applySettingChange(system, today, name, value),
    }))
      .filter(({ values }) => areValuesRecommendable(system, values))
      .map(({ value, values }) => ({ value, saves: noticed - typicalDetectionTime(values) }))
      .filter(({ saves }) => saves > 0)
      .sort((a, b) => a.saves - b.saves);
    return {
      name,
      value: today[name]!,
      isAssumed: !given.includes(name),
      isUnitless: system.settings[name]!.unit === 'number',
      range,
      noticed,
      ...(options[0] && { shorter: options[0] }),
    };
  });
  return settings.find(({ shorter }) => shorter) ?? settings[0];
}
