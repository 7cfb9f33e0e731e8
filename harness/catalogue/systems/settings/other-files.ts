/**
 * Recognizes files that are unrelated to a system, so that a user who passes the wrong file gets an error
 * instead of a result for the defaults.
 */
import { basename } from 'node:path';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import type { System } from '../model/define.ts';
import type { LocatedEntry } from './entries.ts';
import { formatSystemArgument, splitKeyIntoWords } from './match.ts';

interface SettingsText {
  readonly path: string;
  readonly text: string;
  readonly entries: readonly LocatedEntry[];
}

/**
 * Returns why the file cannot be a settings file of the system. Returns undefined if it could be one that
 * leaves every setting at its default.
 */
export function explainUnrelatedFile(
  system: System,
  { path, text, entries }: SettingsText,
): { why: string; fix?: string } | undefined {
  const name = formatSystemArgument(system);
  if (isLog(text))
    return {
      why: 'this is a log, not a settings file',
      ...(system.log && {
        fix: `pass it without --settings: flatline tune ${quoteShellArgument(path)} --system ${name}`,
      }),
    };
  const why = `this file has no settings for ${system.title}`;
  const isManifest = /^apiVersion:/m.test(text) && /^kind:/m.test(text);
  if (isManifest && system.file?.format === 'flags')
    return /^kind:\s*\w+Configuration\b/m.test(text) || hasContainers(entries) ? undefined : { why };
  // The file is searched only for the last word of the system's name, such as "sentinel" for
  // `redis-sentinel`.
  const word = splitKeyIntoWords(name.split(':')[0]!).at(-1)!;
  const isNamed = `${basename(path)}\n${text}`.toLowerCase().includes(word);
  const isProgram = /^(?:import\s+[\w{*]|from\s+[\w.]+\s+import\s)/m.test(text);
  return (isManifest || isProgram) && !isNamed ? { why } : undefined;
}

function hasContainers(entries: readonly LocatedEntry[]): boolean {
  return entries.some(({ owner }) => owner.some(({ kind }) => kind === 'container'));
}

function isLog(text: string): boolean {
  const lines = text.split('\n', 40).filter((line) => line.trim() !== '');
  const dated = lines.filter((line) => /^.{0,40}\d\d:\d\d:\d\d/.test(line));
  return lines.length > 1 && dated.length > lines.length / 2;
}
