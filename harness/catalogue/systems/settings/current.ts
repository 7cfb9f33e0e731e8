/** Resolves `--system` and `--settings` to a system and the values that it currently runs with. */
import type { UnreadInputOptions } from '../../../base/unread.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { getDefaultSettingValues, type SettingValues, type System } from '../model/define.ts';
import { parseSystemSpec } from '../model/parse-spec.ts';
import { assertValidCombination } from './check.ts';
import { createIncludeReader, parseSettingsArgument, readSettingsFile } from './file.ts';
import { applyLibraryDefaults } from './libraries.ts';
import { readSystemSettings } from './read.ts';
import { rejectFileOfOtherSystem } from './recognize.ts';
import { detectSystemsInText } from './systems-in.ts';

/** A system and the values that the user currently runs it with. */
export interface SystemWithCurrentValues {
  /** The system's name, as passed to `--system`. */
  readonly name: string;
  readonly system: System;
  readonly today: SettingValues;
}

/**
 * Detects the systems that a settings file configures, and throws if there is none. Each inner array has one
 * system name, or several if the file is ambiguous.
 */
export function detectSystemsInFile(settings: string): string[][] {
  const { path } = parseSettingsArgument(settings);
  const detected = detectSystemsInText(readSettingsFile(path), path);
  if (detected.length > 0) return detected;
  throw new FlatlineError('missing-value', 'found no settings of a supported system in this file', {
    where: path,
    fix: 'name the system, such as --system akka (see: flatline list systems)',
  });
}

function buildInitialValuesNote({ file }: System, text: string): string[] {
  const { initial } = file ?? {};
  return initial?.found.test(text)
    ? [`${initial.why}. To see the effective values, run: ${initial.inForce}`]
    : [];
}

interface CurrentSettingsOptions {
  /** The directory against which paths to custom system files are resolved. */
  readonly folder?: string;
  /** Where the system was named, for error messages. */
  readonly where?: string;
  readonly reading?: UnreadInputOptions | undefined;
}

/**
 * Loads a system and its effective values. Values in `--system` override the settings file, which overrides
 * the defaults.
 */
export async function loadSystemWithCurrentValues(
  written: string,
  settings: string | undefined,
  { folder = process.cwd(), where = 'flag --system', reading }: CurrentSettingsOptions = {},
) {
  const { name, system: baseSystem, values, strings } = await parseSystemSpec(written, folder, where);
  const { ignoreUnread, useDefaults } = reading ?? {};
  const source = settings === undefined ? undefined : parseSettingsArgument(settings);
  const file = source && {
    ...source,
    beside: createIncludeReader(source.path),
    text: readSettingsFile(source.path),
  };
  const fileSettings =
    file && readSystemSettings(baseSystem, file.text, { ...file, given: values, ignoreUnread, useDefaults });
  if (file && fileSettings)
    rejectFileOfOtherSystem(name, baseSystem, { ...file, hasSettings: fileSettings.set.length > 0 });
  const system = file ? applyLibraryDefaults(baseSystem, file.text, values) : baseSystem;
  const today: SettingValues = fileSettings?.values ?? { ...getDefaultSettingValues(system), ...values };
  assertValidCombination(system, today, { code: 'invalid-value', where });
  const settingsFile = file &&
    fileSettings && {
      path: file.path,
      ...(file.choice !== undefined && { choice: file.choice }),
      set: fileSettings.set,
      lines: fileSettings.lines,
      notes: [...buildInitialValuesNote(system, file.text), ...fileSettings.notes],
      ...(Object.keys(values).length > 0 && { given: Object.keys(values) }),
    };
  return { name, system, values, strings, today, file, settingsFile };
}
