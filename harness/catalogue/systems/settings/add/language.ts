/**
 * Checks that a file really is in a system's native format before a line is added. Dockerfiles, systemd
 * units, environment files, source code and Terraform can look similar.
 */
import { basename } from 'node:path';
import type { SettingsFileDescription, SettingsFormatName } from '../../model/define.ts';
import { detectSyntax } from '../syntax/index.ts';

const KEY = String.raw`(?:[\w.$/-]|"[^"\n]*")+`;

/**
 * For each file format, the pattern that every unindented line must match. Only then is it safe to add a line
 * in that format.
 */
const LINE_PATTERNS: Readonly<Partial<Record<SettingsFormatName, RegExp>>> = {
  properties: new RegExp(String.raw`^${KEY}(?:\[[^\]\n]*\])?\s*[=:]`),
  words: /^[a-z][\w.-]*[ \t]+[^\s=:]/,
  hocon: new RegExp(String.raw`^(?:include\s|[}\])]|${KEY}\s*(?:\{|\+?=|:))`),
  hcl: new RegExp(String.raw`^(?:[}\])]|${KEY}(?:\s+"[^"\n]*")?\s*(?:\{|=))`),
};

/** Returns whether the file is empty or is recognized as the system's native settings file. */
export function isNativeSettingsFile(
  { name, own }: SettingsFileDescription,
  path: string,
  text: string,
): boolean {
  const isEmpty = /^(?:\s*(?:#.*)?\n)*\s*(?:#.*)?$/.test(text);
  return isEmpty || (own ? own.test(text) : basename(path) === name);
}

/**
 * Returns whether the text is written in the given format.
 * @param section The section that the setting belongs in. A file with sections must have this section.
 */
export function isWrittenInFormat(format: SettingsFormatName, text: string, section: string): boolean {
  const kind = detectSyntax(text);
  if (kind === 'yaml') return format === 'yaml';
  if (kind === 'flow') return format === 'yaml' || format === 'hocon' || format === 'hcl';
  const line = LINE_PATTERNS[format];
  if (!line || kind === 'xml' || kind === 'erlang') return false;
  const lines = text
    .replaceAll(/\\\r?\n[^\n]*/g, '')
    .split(/\r?\n/)
    .filter((textLine) => !/^(?:\s|$|#|\/\/|;|!)/.test(textLine));
  const headings = lines.filter((textLine) => textLine.startsWith('['));
  return (
    (headings.length === 0 || headings.some((heading) => heading.startsWith(`[${section}]`))) &&
    lines.every((textLine) => headings.includes(textLine) || line.test(textLine))
  );
}
