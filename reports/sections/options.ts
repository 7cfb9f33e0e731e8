/** How the values of a system's settings are written and told apart. */

import { formatList } from '../../harness/base/util/text.ts';
import { defaultsOf, type System } from '../../harness/catalogue/systems/model/define.ts';
import { writeValue } from '../../harness/catalogue/systems/settings/value.ts';
import type { AdviceResult, SystemOption } from '../../harness/judge/tuning/result.ts';
import { type ColumnOf, type RowMark, words } from '../model.ts';

export function isToday({ changes }: Pick<SystemOption, 'changes'>): boolean {
  return Object.keys(changes).length === 0;
}

export function markOf(option: SystemOption, { decision, changes }: AdviceResult): RowMark | undefined {
  if (isToday(option)) return 'current';
  return decision === 'change' && isSame(option.changes, changes) ? 'winner' : undefined;
}

export function isSame(one: SystemOption['changes'], other: SystemOption['changes'] | undefined): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** A column for each setting in which these values differ. The row of today says so, and that of the defaults. */
export function settingColumns<T extends Pick<SystemOption, 'values' | 'changes'>>(
  options: readonly T[],
  system: System,
): ColumnOf<T>[] {
  const usual = defaultsOf(system);
  const varied = variedIn(options);
  const names = varied.length > 0 ? varied : Object.keys(system.settings).slice(0, 1);
  const roleOf = (option: T): string => {
    if (isToday(option)) return ' (current)';
    return names.every((name) => option.values[name] === usual[name]) ? ' (default)' : '';
  };
  if (names.length === 0) return [words<T>('', () => 'current')];
  return names.map((name, i) =>
    words<T>(
      name,
      (option) => `${valueText(system, name, option.values[name]!)}${i === 0 ? roleOf(option) : ''}`,
    ),
  );
}

/** As in the settings file: `3s`, or `5000` for a number of milliseconds. */
export function valueText(system: System, name: string, value: number): string {
  return writeValue(system.settings[name]!, value);
}

/** `3s`, or `ttl = 20 and retry_timeout = 3`. */
export function changesText(changes: SystemOption['changes'], system: System): string {
  const all = Object.entries(changes);
  const isOnly = all.length === 1;
  return formatList(
    all.map(([name, value]) => `${isOnly ? '' : `${name} = `}${valueText(system, name, value)}`),
  );
}

/** The names of settings that differ between options. */
export function variedIn(options: readonly Pick<SystemOption, 'values' | 'changes'>[]): string[] {
  return Object.keys(options[0]!.values).filter((name) => options.some(({ changes }) => name in changes));
}

/** The value of the main setting, and the others if only they tell options apart. */
export function nameOf(option: SystemOption, options: readonly SystemOption[], system: System): string {
  const names = variedIn(options);
  const main = names[0]!;
  const isUnique = options.filter(({ values }) => values[main] === option.values[main]).length === 1;
  const shown = (isUnique ? [main] : names).map((name) => valueText(system, name, option.values[name]!));
  return `${shown.join(', ')}${isToday(option) ? ' (current)' : ''}`;
}
