/** What was read from the settings file of a system. */

import { formatDurationInWords } from '../../harness/base/util/format-time.ts';
import { nounForCount, pluralize } from '../../harness/base/util/text.ts';
import { systems } from '../../harness/catalogue/systems/index.ts';
import { defaultsOf, type System, type Values } from '../../harness/catalogue/systems/model/define.ts';
import { writeValue } from '../../harness/catalogue/systems/settings/value.ts';
import type { AnswerResult } from '../../harness/judge/tuning/result.ts';

/** `From application.conf: threshold 8 (line 2). Defaults for 5 other settings.` Empty if it sets none. */
export function settingsRead(
  { path, choice, lines = {}, given = [] }: NonNullable<AnswerResult['settingsFile']>,
  today: Values,
  system: System,
): string {
  const { settings } = system;
  const read = Object.entries(lines).map(([name, own]) => {
    const where = own.length > 0 ? `${nounForCount(own.length, 'line')} ${own.join(', ')}` : 'included';
    return `${name} ${writeValue(settings[name]!, today[name]!)} (${where})`;
  });
  if (read.length === 0) return '';
  const others = Object.keys(settings).length - read.length - given.length;
  const instead = given.map((name) => `${name} ${writeValue(settings[name]!, today[name]!)}`);
  const chosen = choice === undefined || /^\d+$/.test(choice) ? '' : `, ${choice}`;
  return [
    `From ${path}${chosen}: ${read.join(', ')}.`,
    ...(instead.length > 0 ? [`From --system: ${instead.join(', ')}.`] : []),
    ...(others > 0 ? [`Defaults for ${pluralize(others, 'other setting')}.`] : []),
    ...keptDefaults(system, today),
  ].join(' ');
}

/** People keep what an earlier version wrote into their file, and may take it for the default of today. */
function keptDefaults({ earlier = '', settings }: System, today: Values): string[] {
  const before = systems[earlier];
  return Object.entries(settings).flatMap(([name, setting]) => {
    const own = today[name]!;
    if (own === setting.default || own !== before?.settings[name]?.default) return [];
    const [then, now] = [own, setting.default].map((value) => writeValue(setting, value));
    return [`${name} ${then} is the default for ${before.title}. Later versions default to ${now}.`];
  });
}

/** Where the values of today come from, in a sentence. */
export function settingsBasis(
  { settingsFile, today }: Pick<AnswerResult, 'settingsFile' | 'today'>,
  system: System,
): string {
  if (settingsFile?.set.length) return settingsRead(settingsFile, today, system);
  const usual = defaultsOf(system);
  // a file without a setting can mean another default than no file
  const given = settingsFile
    ? (settingsFile.given ?? [])
    : Object.keys(today).filter((name) => today[name] !== usual[name]);
  const shown = (names: readonly string[]): string =>
    names.map((name) => `${name} ${writeValue(system.settings[name]!, today[name]!)}`).join(', ');
  if (given.length > 0) {
    // the file can have those that --system replaces
    const none = settingsFile ? ` (none was read from ${settingsFile.path})` : '';
    return [
      `Using ${shown(given)}, and defaults for all other settings${none}.`,
      ...keptDefaults(system, today),
    ].join(' ');
  }
  const names =
    system.redelivery === undefined
      ? Object.keys(today).filter((name) => decides(system, today, name))
      : [system.redelivery];
  const where = settingsFile ? `No value was read from ${settingsFile.path}, so this` : 'This';
  return names.length === 0
    ? 'These times are not configurable.'
    : `${where} assumes the defaults: ${shown(names)}.${settingsFile ? OTHER_DEFAULTS : ''}`;
}

/** A values file that sets nothing leaves the value to its chart, whose default need not be the system's. */
const OTHER_DEFAULTS = ' A Helm chart, operator or image may have different defaults.';

/** Whether a setting changes when the system suspects anybody. Of two, the shorter one may count. */
function decides(system: System, today: Values, name: string): boolean {
  const value = today[name]!;
  return [2 * value + 1, value / 3].some(
    (other) =>
      JSON.stringify(system.model({ ...today, [name]: other })) !== JSON.stringify(system.model(today)),
  );
}

/** What matters besides the settings that are judged, with the values of today. */
export function besidesText({ besides, settings }: System, today: Values): string[] {
  if (besides === undefined) return [];
  const names = Object.keys(settings).filter((name) => settings[name]!.unit !== 'number');
  const named = names.find((name) => besides.split(/[\s,]+/).includes(name));
  return [
    named === undefined
      ? besides
      : besides.replace(named, `${named} (${formatDurationInWords(today[named]!)})`),
  ];
}
