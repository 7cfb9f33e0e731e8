/** Finds the result of each host in the JSON on a line: in arrays, in objects keyed by host, at any depth. */

import { isTimestampCell, parseStatusWord } from '../cell-values.ts';
import {
  classifyColumnName,
  findHostInName,
  findTimeRoleInName,
  isGenericColumnName,
  isHostListName,
  isHostName,
  isLatencyName,
  isPartialLatencyName,
  isPlainTimeName,
  normalizeColumnName,
} from '../names.ts';
import { isNested } from './fields.ts';
import {
  type HostResult,
  type HostsOnLine,
  looksLikeHost,
  mayNameHost,
  mayNameMeasuredHost,
} from './host-results.ts';
import { isSuccessWord } from './signs.ts';
import { isAddress } from './text.ts';

type JsonEntry = readonly [key: string, value: unknown];

/** Matches the keys that name a host or anything else, such as a part of a health check. */
const NAME_KEY = /^(?:name|id|label)$/;
/** Matches the bare values that are a status rather than a latency, including the common HTTP codes. */
const STATUS_VALUE = /^(?:true|false|[01]|000|200|40[0134]|50[0234])$/;
/** Deeper values are not searched, so that no line takes long to interpret. */
const MAX_DEPTH = 8;
/** Brackets before the JSON, as around a time or a log level, are skipped up to this number. */
const MAX_LEADING_BRACKETS = 6;

/** Returns the array or object on a line, also if Python printed it. Several objects become an array. */
export function parseJsonOnLine(line: string): object | undefined {
  const starts = [...line.matchAll(/\{\s*["']|\[\s*[[{"']/g)].slice(0, MAX_LEADING_BRACKETS);
  for (const { index } of starts) {
    const text = line.slice(index, line.lastIndexOf(line[index] === '{' ? '}' : ']') + 1);
    const value =
      tryParse(text) ??
      tryParse(convertPythonLiteral(text)) ??
      tryParse(`[${text.replaceAll(/\}\s*\{/g, '},{')}]`);
    if (value && text !== '') return value;
    // The brackets after an object that does not parse are inside it.
    if (text.includes('{') || line[index] === '{') return undefined;
  }
  return undefined;
}

function tryParse(text: string): object | undefined {
  try {
    return JSON.parse(text) as object;
  } catch {
    return undefined;
  }
}

function convertPythonLiteral(text: string): string {
  return text.replaceAll(
    /"[^"]*"|'([^']*)'|\b(True|False|None)\b/g,
    (whole, quoted?: string, word?: string) => {
      if (quoted !== undefined) return JSON.stringify(quoted);
      if (word === undefined) return whole;
      return word === 'None' ? 'null' : word.toLowerCase();
    },
  );
}

/** Returns undefined if the JSON describes a single check. */
export function findJsonHosts(json: object): HostsOnLine | undefined {
  const finder = new JsonHostFinder();
  finder.visit(json, '', 0);
  return finder.finish();
}

class JsonHostFinder {
  /** The hosts that are elements of an array. One host may occur several times. */
  readonly #listed: HostResult[] = [];
  /** The fields of the hosts that are keys. They may be spread over several objects, such as `up` and `rtt`. */
  readonly #keyed = new Map<string, JsonEntry[]>();
  readonly #skipped: string[] = [];
  #isUnclear = false;

  visit(value: object, key: string, depth: number): void {
    if (depth > MAX_DEPTH) return;
    if (Array.isArray(value)) this.#visitArray(value, key, depth);
    else this.#visitObject(Object.entries(value), key, depth);
  }

  finish(): HostsOnLine | undefined {
    if (this.#isUnclear) return { kind: 'unclear' };
    const results = [...this.#listed, ...[...this.#keyed].map(([name, fields]) => toResult(name, fields))];
    if (results.length > 0) return { kind: 'results', results };
    return this.#skipped.length > 1 ? { kind: 'summary', skipped: this.#skipped } : undefined;
  }

  #visitArray(elements: readonly unknown[], key: string, depth: number): void {
    if (!elements.some(isNested)) {
      this.#visitPlainArray(elements, key, depth);
      return;
    }
    let unnamed = 0;
    for (const element of elements.filter(isNested)) {
      const found = this.#count;
      const entries = Array.isArray(element) ? [] : Object.entries(element);
      const name = findName(entries);
      const isGroup = !hasResult(entries) && entries.some(([, value]) => isNested(value));
      if (name === undefined || isGroup) this.visit(element, '', depth + 1);
      if (this.#count > found) continue;
      if (name === undefined) unnamed += Number(hasResult(entries));
      else
        this.#listed.push(
          toResult(
            name.value,
            entries.filter(([field]) => field !== name.key),
          ),
        );
    }
    this.#isUnclear ||= unnamed > 1 || (unnamed > 0 && this.#listed.length > 0);
  }

  /** Reads `"down": ["db1", "db2"]` and `["db1", true]`. */
  #visitPlainArray(elements: readonly unknown[], key: string, depth: number): void {
    const [first, ...rest] = elements;
    if (parseStatusWord(key) && elements.every((name) => typeof name === 'string' && mayNameHost(name))) {
      for (const name of elements) this.#addFields(String(name), [['status', key]]);
    } else if (key === '' && depth > 0 && typeof first === 'string' && mayNameHost(first)) {
      this.#listed.push({ name: first, text: rest.map((value) => String(value ?? 'failed')).join(' ') });
    } else if (elements.length > 1) {
      this.#isUnclear ||= key === '' || looksLikeHost(key) || isHostListName(key);
    }
  }

  #visitObject(entries: readonly JsonEntry[], parentKey: string, depth: number): void {
    const isSingleCheck = depth === 0 && (hasResult(entries) || findName(entries) !== undefined);
    const isHostList = isHostListName(parentKey);
    const rest = depth === 0 && !isSingleCheck ? this.#takePrefixedFields(entries) : entries;
    const candidates = findKeyedResults(rest, parentKey, depth);
    const hosts = candidates.filter(
      ([key]) =>
        isHostList || isAddress(key) || (!isSingleCheck && (candidates.length > 1 || looksLikeHost(key))),
    );
    for (const [key, value] of hosts) this.#addFields(key, toFields(value, parentKey));
    const others = rest.filter((entry) => !hosts.includes(entry));
    if (isSingleCheck) {
      // A named check may list addresses, such as those that its host resolved to.
      const isNamed = findName(entries) !== undefined;
      const parts = others.filter(([, value]) => !(isNamed && Array.isArray(value) && !value.some(isNested)));
      this.#visitPartsOfCheck(parts, candidates, hasResult(entries));
      return;
    }
    for (const [key, value] of others)
      if (depth === 0 && typeof value === 'number' && mayNameMeasuredHost(key)) this.#skipped.push(key);
    for (const [key, value] of others) if (isNested(value)) this.visit(value, key, depth + 1);
  }

  /**
   * Searches an object that has a result or a name of its own. Its parts, such as the `db` and `disk` of a
   * health check, are hosts only if their keys or names say so.
   */
  #visitPartsOfCheck(
    entries: readonly JsonEntry[],
    candidates: readonly JsonEntry[],
    hasOwnResult: boolean,
  ): void {
    for (const entry of entries) {
      const [key, value] = entry;
      if (candidates.includes(entry) && (isNested(value) || typeof value === 'string'))
        this.#skipped.push(key);
      if (!isNested(value) || candidates.includes(entry)) continue;
      const parts = new JsonHostFinder();
      parts.visit(value, key, 1);
      const names = [...parts.#listed.map(({ name }) => name), ...parts.#keyed.keys()];
      const areHosts =
        isHostListName(key) ||
        names.some(looksLikeHost) ||
        Object.values(value).some((part) => isNested(part) && Object.keys(part).some(isHostName)) ||
        (!hasOwnResult && Array.isArray(value));
      if (areHosts) this.visit(value, key, 1);
      else this.#skipped.push(...names);
    }
  }

  /** Reads keys such as `db1_up` and `db1_ms`, if they name several hosts. Returns the other entries. */
  #takePrefixedFields(entries: readonly JsonEntry[]): readonly JsonEntry[] {
    const fields = entries.flatMap(([key, value]) => {
      const host = findHostInName(key);
      const field = normalizeColumnName(key).replace(host, '');
      const isResult = isGenericColumnName(field) && !(isLatencyName(key) && isPartialLatencyName(key));
      return !isNested(value) && isResult && mayNameHost(host)
        ? [{ key, host, entry: [field.replace(/^_|_$/, ''), value] as const }]
        : [];
    });
    if (new Set(fields.map(({ host }) => host)).size < 2) return entries;
    for (const { host, entry } of fields) this.#addFields(host, [entry]);
    return entries.filter(([key]) => !fields.some((field) => field.key === key));
  }

  #addFields(name: string, fields: readonly JsonEntry[]): void {
    this.#keyed.set(name, [...(this.#keyed.get(name) ?? []), ...fields]);
  }

  get #count(): number {
    return this.#listed.length + this.#keyed.size;
  }
}

/** Returns the field that names the host of an object, as in `"host": "db1"` or `"target": {"ip": …}`. */
function findName(entries: readonly JsonEntry[]): { key: string; value: string } | undefined {
  const texts = entries.flatMap(([key, value]) => {
    const text = isNested(value)
      ? isHostName(key) && findName(Object.entries(value))?.value
      : String(value ?? '');
    return text && !parseStatusWord(text) ? [{ key, value: text }] : [];
  });
  return (
    texts.find(({ key }) => isHostName(key)) ??
    texts.find(({ key }) => NAME_KEY.test(normalizeColumnName(key))) ??
    texts.find(({ value }) => isAddress(value))
  );
}

/** Returns whether an object has a field such as `status`, `connected` or `rtt`. */
function hasResult(entries: readonly JsonEntry[]): boolean {
  return entries.some(([key, value]) => !isNested(value) && (isGenericColumnName(key) || isSuccessWord(key)));
}

/** Returns the entries that could be hosts. Beside a host with an object, `null` or another object is one too. */
function findKeyedResults(entries: readonly JsonEntry[], parentKey: string, depth: number): JsonEntry[] {
  const results = entries.filter((entry) => mayBeKeyedResult(entry, parentKey));
  if (!results.some(([, value]) => isNested(value))) return results;
  return entries.filter((entry) => {
    const [key, value] = entry;
    // At the top level, an object without a result is more likely metadata.
    const isSibling = value === null || (depth > 0 && isNested(value) && !Array.isArray(value));
    return results.includes(entry) || (isSibling && mayNameHost(key));
  });
}

/** Returns whether an entry could be a host with its result, as in `"db1": "up"` or `"db1": {"ok": true}`. */
function mayBeKeyedResult([key, value]: JsonEntry, parentKey: string): boolean {
  if (isHostListName(parentKey) && !isNested(value)) return !isGenericColumnName(key);
  if (!mayNameHost(key) || isHostName(key) || isSuccessWord(key) || Array.isArray(value)) return false;
  if (isNested(value)) return hasResult(Object.entries(value));
  if (typeof value === 'boolean' || (typeof value === 'string' && parseStatusWord(value))) return true;
  if (typeof value === 'string' && isTimestampCell(value)) return false;
  return looksLikeHost(key) || (isResultKey(parentKey) && mayNameMeasuredHost(key));
}

/** Returns whether a key such as `up` or `rtt_ms` says what the values below it mean. */
function isResultKey(key: string): boolean {
  return classifyColumnName(key) !== undefined || (key !== '' && isSuccessWord(key));
}

function toFields(value: unknown, parentKey: string): JsonEntry[] {
  if (isNested(value)) return Object.entries(value);
  if (isResultKey(parentKey)) return [[parentKey, value]];
  const text = String(value);
  const isStatus = STATUS_VALUE.test(text) || parseStatusWord(text) !== undefined;
  return [[isStatus ? 'status' : 'latency', value]];
}

function toResult(name: string, fields: readonly JsonEntry[]): HostResult {
  const time = fields.find(
    ([key, value]) =>
      isTimestampCell(String(value)) &&
      !/last/i.test(key) &&
      (isPlainTimeName(key) || findTimeRoleInName(key) !== undefined),
  );
  const timeField = time && `"${time[0]}":${JSON.stringify(time[1])}`;
  return { name, text: JSON.stringify(Object.fromEntries(fields)), timeField };
}
