/** Draws settings that a model was not written for. */
import type { Rng } from '../../base/stats/random.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
  type SystemSettingDefinition,
} from '../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../catalogue/systems/model/figures.ts';
import { findModelProblem } from '../../catalogue/systems/model/load.ts';
import {
  applySettingChange,
  areValuesRecommendable,
} from '../../catalogue/systems/model/suggested-values.ts';

export const DIRECTIONS = ['up', 'down'] as const;
type Direction = (typeof DIRECTIONS)[number];

const MIN_FACTOR = 1.5;
const MAX_FACTOR = 4;
const DRAWS_PER_SETTING = 8;

/**
 * Returns the changes of single settings, in random order. Each is 1.5 to 4 times above or below its default,
 * changes the model, and leaves a system that works without faults.
 */
export function drawChangedValues(system: System, direction: Direction, rng: Rng): SettingValues[] {
  const defaults = getDefaultSettingValues(system);
  const defaultModel = JSON.stringify(system.model(defaults));
  const isUsable = (values: SettingValues): boolean =>
    areValuesRecommendable(system, values) &&
    findModelProblem(system.model(values)) === undefined &&
    JSON.stringify(system.model(values)) !== defaultModel &&
    predictFigures(system, values).toleratedRoundTrip !== 0;
  return rng.shuffled(Object.entries(system.settings)).flatMap(([name, setting]): SettingValues[] => {
    const draws = Array.from({ length: DRAWS_PER_SETTING }, () => drawValue(setting, direction, rng));
    return draws
      .map((value) => applySettingChange(system, defaults, name, value))
      .filter(isUsable)
      .slice(0, 1);
  });
}

function drawValue(setting: SystemSettingDefinition, direction: Direction, rng: Rng): number {
  if (setting.boolean) return Number(direction === 'up');
  const factor = MIN_FACTOR * (MAX_FACTOR / MIN_FACTOR) ** rng.float();
  const value = direction === 'up' ? setting.default * factor : setting.default / factor;
  if (!Number.isInteger(setting.default) || setting.default === 0) return value;
  const step = setting.unit === 's' && setting.default % 1000 === 0 ? 1000 : 1;
  return step * Math.max(1, Math.round(value / step));
}
