/** Describes which values were read from a system's settings file, and which are defaults. */

import { createTextBlock, type ReportBlock } from '../../../../reports/model.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { nounForCount, pluralize } from '../../../base/util/text.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { describeAssumptions, type FiguresFormatter } from '../../../catalogue/systems/model/assumptions.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../../catalogue/systems/model/define.ts';
import { describeModelVersion } from '../../../catalogue/systems/model/scope.ts';
import { formatSettingValue } from '../../../catalogue/systems/settings/value.ts';
import type { SettingsAnalysisResult } from '../../../judge/tuning/result.ts';

/**
 * Describes the values read from a settings file, as in "From application.conf: threshold 8 (line 2).
 * Defaults for 5 other settings." Returns an empty string if the file sets none.
 */
export function describeSettingsFromFile(
  { path, choice, lines = {}, given = [] }: NonNullable<SettingsAnalysisResult['settingsFile']>,
  today: SettingValues,
  system: System,
): string {
  const { settings } = system;
  const read = Object.entries(lines).map(([name, lineNumbers]) => {
    const where =
      lineNumbers.length > 0
        ? `${nounForCount(lineNumbers.length, 'line')} ${lineNumbers.join(', ')}`
        : 'included';
    return `${name} ${formatSettingValue(settings[name]!, today[name]!)} (${where})`;
  });
  if (read.length === 0) return '';
  const defaultCount = Object.keys(settings).length - read.length - given.length;
  const overrides = given.map((name) => `${name} ${formatSettingValue(settings[name]!, today[name]!)}`);
  const chosen = choice === undefined || /^\d+$/.test(choice) ? '' : `, ${choice}`;
  return [
    `From ${path}${chosen}: ${read.join(', ')}.`,
    ...(overrides.length > 0 ? [`From --system: ${overrides.join(', ')}.`] : []),
    ...(defaultCount > 0 ? [`Defaults for ${pluralize(defaultCount, 'other setting')}.`] : []),
    ...describeOutdatedDefaults(system, today),
  ].join(' ');
}

/**
 * Points out values that equal the default of an earlier version. Users often keep the file that an old
 * version generated, and may mistake its values for the current defaults.
 */
function describeOutdatedDefaults({ earlier = '', settings }: System, today: SettingValues): string[] {
  const earlierSystem = systems[earlier];
  return Object.entries(settings).flatMap(([name, setting]) => {
    const value = today[name]!;
    if (value === setting.default || value !== earlierSystem?.settings[name]?.default) return [];
    const oldDefault = formatSettingValue(setting, value);
    const newDefault = formatSettingValue(setting, setting.default);
    return [
      `${name} ${oldDefault} is the default for ${earlierSystem.title}. Later versions default to ${newDefault}.`,
    ];
  });
}

/** Describes where the current values come from: the settings file, the command line or the defaults. */
export function describeSettingsSource(
  { settingsFile, today }: Pick<SettingsAnalysisResult, 'settingsFile' | 'today'>,
  system: System,
): string {
  if (settingsFile?.set.length) return describeSettingsFromFile(settingsFile, today, system);
  const defaults = getDefaultSettingValues(system);
  // With a settings file, a value can differ from the system's default without coming from the command line.
  // A file that omits a setting can imply another default than having no file.
  const given = settingsFile
    ? (settingsFile.given ?? [])
    : Object.keys(today).filter((name) => today[name] !== defaults[name]);
  const formatSettings = (names: readonly string[]): string =>
    names.map((name) => `${name} ${formatSettingValue(system.settings[name]!, today[name]!)}`).join(', ');
  if (given.length > 0) {
    // Say "none was read" instead of "none is set": the file may contain the settings that --system
    // overrides.
    const none = settingsFile ? ` (none was read from ${settingsFile.path})` : '';
    return [
      `Using ${formatSettings(given)}, and defaults for all other settings${none}.`,
      ...describeOutdatedDefaults(system, today),
    ].join(' ');
  }
  const names =
    system.redelivery === undefined
      ? Object.keys(today).filter((name) => affectsDetection(system, today, name))
      : [system.redelivery];
  const where = settingsFile ? `No value was read from ${settingsFile.path}, so this` : 'This';
  return names.length === 0
    ? 'These times are not configurable.'
    : `${where} assumes the defaults: ${formatSettings(names)}.${settingsFile ? OTHER_DEFAULTS_NOTE : ''}`;
}

/**
 * A caveat for settings files. For example, a Helm values file that omits a setting gets the chart's default,
 * which may differ from the system's.
 */
const OTHER_DEFAULTS_NOTE = ' A Helm chart, operator or image may have different defaults.';

/**
 * Returns true if changing the setting changes the system's model. Both a larger and a smaller value are
 * tried, because a model may use only the shorter of two settings.
 */
function affectsDetection(system: System, today: SettingValues, name: string): boolean {
  const value = today[name]!;
  return [2 * value + 1, value / 3].some(
    (other) =>
      JSON.stringify(system.model({ ...today, [name]: other })) !== JSON.stringify(system.model(today)),
  );
}

/** Returns what else affects detection, apart from the evaluated settings. */
export function describeOtherFactors(
  { system: name, today }: Pick<SettingsAnalysisResult, 'system' | 'today'>,
  system: System,
  formatFigures: FiguresFormatter,
): string[] {
  return [...describeAssumptions(name, system, today, formatFigures), ...describeOtherSetting(system, today)];
}

/** Returns the system's note on another setting. If that is a duration, its current value is inserted. */
function describeOtherSetting(system: System, today: SettingValues): string[] {
  const { settings } = system;
  const besides = typeof system.besides === 'function' ? system.besides(today) : system.besides;
  if (besides === undefined) return [];
  const names = Object.keys(settings).filter((name) => settings[name]!.unit !== 'number');
  const named = names.find((name) => besides.split(/[\s,]+/).includes(name));
  return [
    named === undefined
      ? besides
      : besides.replace(named, `${named} (${formatDurationCoarse(today[named]!)})`),
  ];
}

export function buildModelVersionNote({ version }: System): ReportBlock[] {
  const text = describeModelVersion(version);
  return text === undefined ? [] : [createTextBlock(text, 'aside')];
}
