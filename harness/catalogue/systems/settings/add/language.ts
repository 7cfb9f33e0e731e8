/** Whether a file is one of the system's own. Others look similar: Dockerfiles, units, environment files, programs, Terraform. */
import { basename } from 'node:path';
import type { FormatName, SettingsFile } from '../../model/define.ts';
import { kindOf } from '../syntax/index.ts';

const KEY = String.raw`(?:[\w.$/-]|"[^"\n]*")+`;

/** What every line that is not indented has, where a line can be added. */
const LINES: Readonly<Partial<Record<FormatName, RegExp>>> = {
  properties: new RegExp(String.raw`^${KEY}(?:\[[^\]\n]*\])?\s*[=:]`),
  words: /^[a-z][\w.-]*[ \t]+[^\s=:]/,
  hocon: new RegExp(String.raw`^(?:include\s|[}\])]|${KEY}\s*(?:\{|\+?=|:))`),
  hcl: new RegExp(String.raw`^(?:[}\])]|${KEY}(?:\s+"[^"\n]*")?\s*(?:\{|=))`),
};

export function isOwnFile({ name, own }: SettingsFile, path: string, text: string): boolean {
  const isEmpty = /^(?:\s*(?:#.*)?\n)*\s*(?:#.*)?$/.test(text);
  return isEmpty || (own ? own.test(text) : basename(path) === name);
}

/** @param section where the setting belongs, in a file that has sections */
export function isWrittenIn(format: FormatName, text: string, section: string): boolean {
  const kind = kindOf(text);
  if (kind === 'yaml') return format === 'yaml';
  if (kind === 'flow') return format === 'yaml' || format === 'hocon' || format === 'hcl';
  const line = LINES[format];
  if (!line || kind === 'xml' || kind === 'erlang') return false;
  const lines = text
    .replaceAll(/\\\r?\n[^\n]*/g, '')
    .split(/\r?\n/)
    .filter((one) => !/^(?:\s|$|#|\/\/|;|!)/.test(one));
  const headings = lines.filter((one) => one.startsWith('['));
  return (
    (headings.length === 0 || headings.some((one) => one.startsWith(`[${section}]`))) &&
    lines.every((one) => headings.includes(one) || line.test(one))
  );
}
