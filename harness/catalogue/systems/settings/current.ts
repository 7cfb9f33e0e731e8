/** A system as people write it, with the settings file that they have. */
import type { Reading } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { defaultsOf, type System, type Values } from '../model/define.ts';
import { systemAsWritten } from '../model/parse-spec.ts';
import { checkTogether } from './check.ts';
import { besideOf, fileAsWritten, readSettingsFile } from './file.ts';
import { asImplementedIn } from './libraries.ts';
import { readSettings } from './read.ts';
import { rejectOtherSystem } from './recognize.ts';
import { systemsIn } from './systems-in.ts';

export interface SystemInUse {
  /** As for `--system`. */
  readonly name: string;
  readonly system: System;
  readonly today: Values;
}

/** Each has the name of one system, or of several if only people can tell which one is meant. */
export function systemsInFile(settings: string): string[][] {
  const { path } = fileAsWritten(settings);
  const found = systemsIn(readSettingsFile(path).text, path);
  if (found.length > 0) return found;
  throw new FlatlineError('missing-value', 'found no settings of a supported system in this file', {
    where: path,
    fix: 'name the system, such as --system akka (see: flatline list systems)',
  });
}

function initialNote({ file }: System, text: string): string[] {
  const { initial } = file ?? {};
  return initial?.found.test(text)
    ? [`${initial.why}. To see the effective values, run: ${initial.inForce}`]
    : [];
}

interface TodayOptions {
  /** Files of systems are relative to it. */
  readonly folder?: string;
  /** For errors. */
  readonly where?: string;
  readonly reading?: Reading | undefined;
}

/** A system with the values that it has today. */
export async function systemToday(
  written: string,
  settings: string | undefined,
  { folder = process.cwd(), where = 'flag --system', reading }: TodayOptions = {},
) {
  const { name, system: usual, values } = await systemAsWritten(written, folder, where);
  const { ignoreUnread, useDefaults } = reading ?? {};
  const source = settings === undefined ? undefined : fileAsWritten(settings);
  const file = source && {
    ...source,
    beside: besideOf(source.path),
    ...readSettingsFile(source.path),
  };
  const found = file && readSettings(usual, file.text, { ...file, given: values, ignoreUnread, useDefaults });
  if (file && found) rejectOtherSystem(name, usual, { ...file, hasSettings: found.set.length > 0 });
  const system = file ? asImplementedIn(usual, file.text, values) : usual;
  const today: Values = found?.values ?? { ...defaultsOf(system), ...values };
  checkTogether(system, today, { code: 'invalid-value', where });
  const settingsFile = file &&
    found && {
      path: file.path,
      ...(file.choice !== undefined && { choice: file.choice }),
      set: found.set,
      lines: found.lines,
      notes: [...initialNote(system, file.text), ...found.notes],
      ...(Object.keys(values).length > 0 && { given: Object.keys(values) }),
    };
  return { name, system, values, today, file, settingsFile };
}
