/** Parses the output of `kubectl describe` for pods and pod templates. */
import { type SettingOwner, type SettingsEntry, shiftRange } from '../entry.ts';
import { parseLineBasedSettings } from './lines.ts';

/**
 * Matches the output of `DescribeProbe` in kubectl's pkg/describe/describe.go. These values may be on a later
 * line than the probe's heading, because an `exec` command can span several lines.
 */
const PROBE_VALUES = /\bdelay=\d+s timeout=\d+s period=\d+s #success=\d+ #failure=\d+/;
const PROBE = /^\s*(Liveness|Readiness|Startup):\s/;
const FIELDS: Readonly<Record<string, string>> = {
  delay: 'initialDelaySeconds',
  timeout: 'timeoutSeconds',
  period: 'periodSeconds',
  success: 'successThreshold',
  failure: 'failureThreshold',
};

const CONTAINERS = /^\s*(?:Init |Ephemeral )?Containers:\s*$/;
/**
 * Matches the headings of the Annotations and Events sections, which are skipped because they can quote
 * outdated values.
 */
const HISTORY = /^\s*(?:Annotations|Events):/;

export function isKubectlDescribe(text: string): boolean {
  const hasContainers = /^ *Containers:[ \t]*\r?\n/m.test(text) && /^ +Image: /m.test(text);
  return (
    hasContainers || (/^[ \t]*(?:Liveness|Readiness|Startup):[ \t]/m.test(text) && PROBE_VALUES.test(text))
  );
}

interface Line {
  readonly text: string;
  readonly from: number;
  readonly indent: number;
}

export function parseKubectlDescribe(text: string): SettingsEntry[] {
  const entries: SettingsEntry[] = [];
  // The stack of lines that the current line is indented under.
  const parents: Line[] = [];
  let object: SettingOwner[] = [];
  let probe: { readonly name: string; readonly owner: readonly SettingOwner[] } | undefined;
  for (const { 0: written, index } of text.matchAll(/[^\r\n]+/g)) {
    const line = { text: written, from: index, indent: written.search(/\S/) };
    if (line.indent < 0) continue;
    if (!probe) {
      while (parents.length > 0 && parents.at(-1)!.indent >= line.indent) parents.pop();
      parents.push(line);
    }
    if (parents.some((parent) => HISTORY.test(parent.text))) continue;
    const [, name] = /^Name:\s+(\S+)/.exec(written) ?? [];
    if (name !== undefined) object = [{ kind: 'object', name }];
    const owner = [...object, ...findEnclosingContainer(parents)];
    const [, kind] = PROBE.exec(written) ?? [];
    if (kind !== undefined) probe = { name: `${kind.toLowerCase()}Probe`, owner };
    if (!probe) entries.push(...parseOtherValues(line, owner));
    else if (PROBE_VALUES.test(written)) {
      entries.push(...parseProbeValues(line, probe.name, probe.owner));
      probe = undefined;
    }
  }
  return entries;
}

function findEnclosingContainer(parents: readonly Line[]): SettingOwner[] {
  const heading = parents.findIndex(({ text }) => CONTAINERS.test(text));
  // An excerpt of the output may start below the "Containers:" heading.
  const line = heading < 0 ? parents.at(-2) : parents[heading + 1];
  const [, name] = /^\s*([a-z\d][a-z\d-]*):\s*$/.exec(line?.text ?? '') ?? [];
  return name === undefined ? [] : [{ kind: 'container', name }];
}

function parseProbeValues(
  { text, from: lineStart }: Line,
  probe: string,
  owner: readonly SettingOwner[],
): SettingsEntry[] {
  const values = PROBE_VALUES.exec(text)!;
  return Array.from(values[0].matchAll(/([a-z]+)=(\d+)/g), ({ 1: name, 2: value, index }): SettingsEntry => {
    const start = lineStart + values.index + index;
    const key = { from: start, to: start + name!.length };
    const from = key.to + 1;
    const to = from + value!.length;
    const whole = { from: start, to };
    return { path: [probe, FIELDS[name!]!], value: value!, from, to, key, whole, owner, syntax: 'words' };
  });
}

/** Parses a line that is not part of a probe, such as an argument or an environment variable. */
function parseOtherValues({ text, from }: Line, owner: readonly SettingOwner[]): SettingsEntry[] {
  return parseLineBasedSettings(text).map((entry) => ({
    ...entry,
    ...shiftRange(entry, from),
    key: shiftRange(entry.key, from),
    whole: shiftRange(entry.whole, from),
    owner,
  }));
}
