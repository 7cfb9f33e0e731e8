/** Finds the result of each host on a line of text, such as `db1 UP 12 ms, db2 DOWN`. */

import { parseStatusWord } from '../cell-values.ts';
import { HOST_NAME_PATTERN } from '../names.ts';
import { removeCredentials } from '../sender-names.ts';
import {
  type HostResult,
  type HostsOnLine,
  looksLikeHost,
  mayNameHost,
  mayNameMeasuredHost,
} from './host-results.ts';
import { listAddresses, parseStatusReports } from './text.ts';

/** Matches a field such as `host=db1`. */
const HOST_FIELD = new RegExp(
  String.raw`(?<![\w.-])["']?(${HOST_NAME_PATTERN})["']? ?[:=] ?["']?([^\s"',;|]+)["']?`,
  'gi',
);
/** Matches a word, and looks ahead at the value that it may have, as in `db1: UP` or `db1 is down`. */
const NAME_AND_VALUE = new RegExp(
  [
    String.raw`(?<![^\s,;|])([^\s,;|=()[\]]{1,200}?)`,
    // The colon of a URL or a port belongs to the name.
    String.raw`(?: ?(?:=|:(?!//|\d+(?:[=/]|:? +(?:is|up|down|ok|fail\w*|\d+)\b(?!\.\d+\.)))) ?|:? +(?:is |- |-> )?)`,
    String.raw`(?=[[(]?((?:not |timed |no )?[^\s,;|:=()[\]]+(?: ms\b)?)(?![^\s,;|()[\]:]|:\S))`,
  ].join(''),
  'gi',
);
const LATENCY_VALUE = /^(?:<?\d+(?:\.\d+)? ?m?s|\d+\.\d+)$/i;
const CODE_VALUE = /^(?:000|[2-5]\d\d|true|false)$/i;
/** The result of a host in a list has at most this many words, as in `UP in 12 ms`. A judgement call. */
const MAX_RESULT_WORDS = 4;
const BRACKETED = /\([^()]*\)/g;
/** Matches the text between the addresses of an enumeration. */
const ENUMERATION_JOINT = /^(?:, ?|,? and | & )$/;

interface NamedValue {
  readonly name: string;
  readonly kind: 'verdict' | 'code' | 'latency' | 'unknown';
  readonly from: number;
  readonly valueFrom: number;
}

export class TextHostFinder {
  /** The names on most of the log's first lines, if these list several hosts each. Empty otherwise. */
  readonly #usualNames: ReadonlySet<string>;

  /** @param head The log's first lines, without their times. */
  constructor(head: readonly string[]) {
    const lines = head.filter((text) => parseStatusReports(text).length > 0);
    const lists = lines.map(listUsualNames).filter(({ length }) => length > 1);
    this.#usualNames = new Set(lists.length > lines.length / 2 ? lists.flat() : []);
  }

  /** Returns undefined for a line about a single host. */
  find(line: string): HostsOnLine | undefined {
    const text = removeCredentials(line);
    const results = splitAtHostFields(text) ?? this.#splitAtNames(text) ?? splitAtSeparators(text);
    if (results && (this.#usualNames.size > 0 || isSurelyList(results))) return { kind: 'results', results };
    return findUnreadHosts(text);
  }

  #splitAtNames(text: string): HostResult[] | undefined {
    const isList = this.#usualNames.size > 0;
    const values = findNamedValues(text, this.#usualNames).filter(
      ({ name, kind }) => looksLikeHost(name) || this.#usualNames.has(name) || (isList && kind === 'verdict'),
    );
    if (!startsList(text, values)) return undefined;
    return values.map(({ name, valueFrom }, i) => ({
      name,
      text: text.slice(valueFrom, values[i + 1]?.from),
    }));
  }
}

/**
 * Lists the words that could be hosts and have a result. Text in parentheses describes the result before it.
 * @param knownHosts The names that count even if their result is an unknown word.
 */
function findNamedValues(text: string, knownHosts?: ReadonlySet<string>): NamedValue[] {
  const masked = text.replaceAll(BRACKETED, (part) => `(${part.slice(1, -1).replaceAll(/[\s,;|]/g, ']')})`);
  return [...masked.matchAll(NAME_AND_VALUE)].flatMap(({ 0: whole, 1: name = '', 2: value = '', index }) => {
    const kind = classifyValue(value);
    const mayBeHost =
      kind === 'verdict' ? mayNameHost(name) : kind !== 'unknown' && mayNameMeasuredHost(name);
    if (!mayBeHost && !knownHosts?.has(name)) return [];
    return [{ name, kind, from: index, valueFrom: index + whole.length }];
  });
}

function classifyValue(value: string): NamedValue['kind'] {
  if (parseStatusWord(value)) return 'verdict';
  if (CODE_VALUE.test(value)) return 'code';
  return LATENCY_VALUE.test(value) ? 'latency' : 'unknown';
}

/** Returns whether there are several names, and no overall result or `host=` before them. */
function startsList(text: string, values: readonly NamedValue[]): boolean {
  if (values.length < 2) return false;
  const before = text.slice(0, values[0]!.from);
  // A log level such as ERROR at the start of a line is no result.
  const words = before.replace(/^\W*(?:error|err)\b/i, '');
  return parseStatusReports(words).length === 0 && before.search(HOST_FIELD) < 0;
}

/** Returns the names of a line that lists hosts. In `db1 UP wait=3ms`, the results differ in kind, so it lists none. */
function listUsualNames(text: string): string[] {
  const all = findNamedValues(text);
  const values = all.filter(({ name, kind }) => looksLikeHost(name) || kind === all[0]!.kind);
  // After the latency of an address, `dns` is the time of its lookup.
  const isMeasuredHost = values.length > 0 && looksLikeHost(values[0]!.name) && values[0]!.kind === 'latency';
  const hosts = isMeasuredHost ? values.filter(({ name }) => name.toLowerCase() !== 'dns') : values;
  if (startsList(text, hosts) && !isSentence(text, hosts)) return hosts.map(({ name }) => name);
  return (splitAtHostFields(text) ?? splitAtSeparators(text) ?? []).map(({ name }) => name);
}

/** Returns whether words such as `cause failure` are part of a sentence, which has many words between them. */
function isSentence(text: string, values: readonly NamedValue[]): boolean {
  return values.some(({ name, valueFrom }, i) => {
    const result = text.slice(valueFrom, values[i + 1]?.from).replaceAll(BRACKETED, '');
    return !looksLikeHost(name) && (result.match(/\p{L}+/gu) ?? []).length > MAX_RESULT_WORDS;
  });
}

/** Splits `host=a status=up host=b status=down`. */
function splitAtHostFields(text: string): HostResult[] | undefined {
  const all = [...text.matchAll(HOST_FIELD)];
  const fields = all.filter(([, key]) => key === all[0]![1]);
  if (new Set(fields.map(([, , name]) => name)).size < 2) return undefined;
  // If a result comes first, it is unclear whether each result stands before or after its host.
  if (parseStatusReports(text.slice(0, fields[0]!.index)).length > 0) return undefined;
  return fields.map(({ 0: whole, 2: name = '', index }, i) => ({
    name,
    text: text.slice(index + whole.length, fields[i + 1]?.index),
  }));
}

/** Splits `Ping to 10.0.0.1 succeeded; no reply from 10.0.0.2`. */
function splitAtSeparators(text: string): HostResult[] | undefined {
  const separator = ['|', ';', '\t', ', '].find((mark) => text.includes(mark));
  if (separator === undefined) return undefined;
  const results = text.split(separator).flatMap((part) => {
    const name = parseStatusReports(part)[0]?.subject?.name;
    return name !== undefined && looksLikeHost(name) ? [{ name, text: part.replace(name, '') }] : [];
  });
  return new Set(results.map(({ name }) => name)).size > 1 ? results : undefined;
}

/** After a failure, another address is usually part of the reason, as in `db1 DOWN: 10.0.0.1 unreachable`. */
function isSurelyList(results: readonly HostResult[]): boolean {
  const outcomes = results.map(({ text }) => parseStatusReports(text)[0]?.outcome);
  return (
    new Set(results.map(({ name }) => name)).size > 1 &&
    outcomes.some((outcome) => outcome === 'up' || outcome === 'answered')
  );
}

/** Reports the hosts of a line that could not be split. */
function findUnreadHosts(text: string): HostsOnLine | undefined {
  const addresses = listAddresses(text);
  const named = findNamedValues(text).filter(({ name, kind }) => kind === 'verdict' || looksLikeHost(name));
  const hostFields = Map.groupBy(text.matchAll(HOST_FIELD), ([, key]) => key);
  if (addresses.length < 2 && named.length < 2 && hostFields.size === 0) return undefined;
  const reports = parseStatusReports(text);
  if (reports.length !== 1 || reports[0]!.outcome === 'down') return undefined;
  const repeatsField = [...hostFields.values()].some(
    (fields) => new Set(fields.map(([, , name]) => name)).size > 1,
  );
  if (repeatsField || hasEnumeration(text, addresses)) return { kind: 'unclear' };
  // An address in parentheses is another name of the host before it.
  const names = new Set([...listAddresses(text.replaceAll(BRACKETED, '')), ...named.map(({ name }) => name)]);
  return names.size > 1 ? { kind: 'summary', skipped: [...names] } : undefined;
}

/** Returns whether a line has addresses of one kind in a row, as in `10.0.0.1, 10.0.0.2 are up`. */
function hasEnumeration(text: string, addresses: readonly string[]): boolean {
  return addresses.slice(1).some((address, i) => {
    const previous = addresses[i]!;
    const joint = text.slice(text.indexOf(previous) + previous.length, text.lastIndexOf(address));
    const isSameKind = /[a-z]/i.test(previous) === /[a-z]/i.test(address);
    // Two addresses with only a space or a comma between them may be a source and a destination.
    const isListed =
      addresses.length > 2 ? /^,? ?$/.test(joint) : joint !== ',' && ENUMERATION_JOINT.test(joint);
    return isSameKind && isListed;
  });
}
