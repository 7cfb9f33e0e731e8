/**
 * Formats and compares the options of `tune --system`. An option is one set of values for a system's
 * settings.
 */

import { type ColumnDefinition, defineTextColumn, type RowHighlight } from '../../../../reports/model.ts';
import { formatList } from '../../../base/util/text.ts';
import { getDefaultSettingValues, type System } from '../../../catalogue/systems/model/define.ts';
import { formatSettingValue } from '../../../catalogue/systems/settings/value.ts';
import type {
  EvaluatedSystemConfiguration,
  SystemRecommendationResult,
} from '../../../judge/tuning/result.ts';

export function isCurrentOption({ changes }: Pick<EvaluatedSystemConfiguration, 'changes'>): boolean {
  return Object.keys(changes).length === 0;
}

/**
 * Returns how to highlight an option's table row: as the current settings, as the recommendation, or not at
 * all.
 */
export function getOptionRowHighlight(
  option: EvaluatedSystemConfiguration,
  { decision, changes }: SystemRecommendationResult,
): RowHighlight | undefined {
  if (isCurrentOption(option)) return 'current';
  return decision === 'change' && areChangesEqual(option.changes, changes) ? 'winner' : undefined;
}

export function areChangesEqual(
  changes: EvaluatedSystemConfiguration['changes'],
  other: EvaluatedSystemConfiguration['changes'] | undefined,
): boolean {
  return JSON.stringify(changes) === JSON.stringify(other);
}

/**
 * Builds a column for each setting that differs between the options. The first column labels the rows of the
 * current values and of the defaults.
 */
export function buildSettingColumns<T extends Pick<EvaluatedSystemConfiguration, 'values' | 'changes'>>(
  options: readonly T[],
  system: System,
): ColumnDefinition<T>[] {
  const defaults = getDefaultSettingValues(system);
  const varied = listVariedSettings(options);
  const names = varied.length > 0 ? varied : Object.keys(system.settings).slice(0, 1);
  const formatRoleSuffix = (option: T): string => {
    if (isCurrentOption(option)) return ' (current)';
    return names.every((name) => option.values[name] === defaults[name]) ? ' (default)' : '';
  };
  if (names.length === 0) return [defineTextColumn<T>('', () => 'current')];
  return names.map((name, i) =>
    defineTextColumn<T>(
      name,
      (option) =>
        `${formatSystemSettingValue(system, name, option.values[name]!)}${i === 0 ? formatRoleSuffix(option) : ''}`,
    ),
  );
}

/**
 * Formats a value as it is written in the settings file: `3s`, or `5000` if the setting is a number of
 * milliseconds.
 */
export function formatSystemSettingValue(system: System, name: string, value: number): string {
  return formatSettingValue(system.settings[name]!, value);
}

/** Formats changed settings: `3s` for a single change, or `ttl = 20 and retry_timeout = 3` for several. */
export function formatSettingChanges(
  changes: EvaluatedSystemConfiguration['changes'],
  system: System,
): string {
  const entries = Object.entries(changes);
  const isSingleChange = entries.length === 1;
  return formatList(
    entries.map(
      ([name, value]) =>
        `${isSingleChange ? '' : `${name} = `}${formatSystemSettingValue(system, name, value)}`,
    ),
  );
}

/** Returns the names of the settings that differ between the options. */
export function listVariedSettings(
  options: readonly Pick<EvaluatedSystemConfiguration, 'values' | 'changes'>[],
): string[] {
  return Object.keys(options[0]!.values).filter((name) => options.some(({ changes }) => name in changes));
}

/**
 * Labels a set of setting values with the value of the first varied setting, such as `3s`. If another set has
 * the same value, the label also has the values of the other varied settings.
 */
export function formatOptionLabel(
  option: EvaluatedSystemConfiguration,
  options: readonly EvaluatedSystemConfiguration[],
  system: System,
): string {
  const names = listVariedSettings(options);
  const main = names[0]!;
  const isUnique = options.filter(({ values }) => values[main] === option.values[main]).length === 1;
  const shown = (isUnique ? [main] : names).map((name) =>
    formatSystemSettingValue(system, name, option.values[name]!),
  );
  return shown.join(', ');
}
