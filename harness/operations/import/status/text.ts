/** Interprets what a script wrote after a check, such as `db1 is UP` or `{"ok": false}`. */
import { parseStatusWord } from '../cell-values.ts';
import { ENGLISH_WEEKDAY } from '../date-words.ts';
import type { WrittenLatency } from '../latencies.ts';
import { withoutDate } from '../line-time.ts';
import { isAddressName, isGenericColumnName, isHostName, normalizeColumnName } from '../names.ts';
import { removeCredentials, toSafeSenderName } from '../sender-names.ts';
import {
  addFieldSigns,
  FIELD_MARK,
  type SplitStatusLine,
  type StatusField,
  splitStatusFields,
} from './fields.ts';
import { findStatusLatencies } from './latency.ts';
import {
  addProseSigns,
  type CheckOutcome,
  createOutcomeSigns,
  decideOutcome,
  type OutcomeSigns,
  STATUS_MARK,
} from './signs.ts';

/** An address surely names a sender. Other words do so only if they take turns. */
export type CheckSubject = { readonly kind: 'address' | 'words'; readonly name: string };

export interface StatusReport {
  readonly outcome: CheckOutcome;
  readonly subject: CheckSubject | undefined;
  /** The words and bare zeros on the line that were not understood. */
  readonly wording: string;
  /** The line without its names and numbers, which is the same for checks that one script wrote. */
  readonly shape?: string;
  /** The values that look like a latency. */
  readonly latencies?: readonly WrittenLatency[];
  readonly isJson?: boolean;
}

const ADDRESS =
  /(?<![\w.-])(?:[a-z][a-z\d+]{1,10}:\/\/[^\s"',;|<>)\]]+|(?:\d{1,3}(?:\.\d{1,3}){3}|(?:[a-z\d][a-z\d-]{0,62}\.){1,8}[a-z]{2,24}|localhost)(?::\d+)?(?![\w-]))/gi;
const IPV6_ADDRESS = /^(?=.*::|(?:[^:]+:){7})[\da-f:]{2,39}$/i;
const WORD = /\p{L}[\p{L}\d_-]*/gu;
const ADDRESS_MARK = '\u0002';
/** Matches the word between an address and its port, as in `10.0.0.1 port 80`. */
const SEPARATE_PORT = /(?<=\.\w+) port (?=\d)/gi;
/** Matches the words that name no sender: log levels, and the words of an ordinary sentence about a check. */
const FILLER =
  /^(?:info|debug|notice|warn(?:ing)?|critical|alert|the|a|an|is|was|are|to|for|of|on|at|in|with|from|and|still|now|again|back|seems|has|been|ping(?:ed|ing)?|check(?:ed)?|health|healthcheck|heartbeat|test|probe|request|response|reply|result|reason|message|status|state|code|http|https|time|took|latency|ms|host|server|service|site|website|connection|connectivity|internet|network|true|false|yes|no)$/i;
/** Matches a name with a separate number, as in `server 2`. */
const NUMBERED_NAME = /\b((?:server|node|host|service|site|device)(?= \d\d?\b)|port) (\d{1,5})\b(?![.:]\d)/gi;

/** Returns the result of each check on a line, which is none for a line without any sign of an outcome. */
export function parseStatusReports(text: string): StatusReport[] {
  const line = splitStatusFields(removeCredentials(text));
  const named = line.fields.flatMap(toNamedResult);
  const isSummarized = line.fields.some(([key, value]) => isGenericColumnName(key) && parseStatusWord(value));
  if (named.length > 1 && !isSummarized) return named;
  const signs = createOutcomeSigns();
  const description = describeLine(line, signs);
  const outcome = decideOutcome(signs);
  const shape =
    line.kind === 'json' ? line.fields.map(([key]) => key).join() : toShape(text, description.wording);
  return outcome ? [{ outcome, shape, ...description, ...describeLatencies(text, line) }] : [];
}

function toShape(text: string, wording: string): string {
  const names = wording.split(' ');
  const words = withoutDate(text).replaceAll(ADDRESS, '').match(WORD) ?? [];
  return words.map((word) => (names.includes(word) || ENGLISH_WEEKDAY.test(word) ? '_' : word)).join(' ');
}

/** Returns the report of a line that has no sign of an outcome. */
export function parseUnclearReport(text: string): StatusReport {
  const line = splitStatusFields(removeCredentials(text));
  return {
    outcome: 'unclear',
    ...describeLine(line, createOutcomeSigns()),
    ...describeLatencies(text, line),
  };
}

function describeLatencies(text: string, line: SplitStatusLine): Pick<StatusReport, 'latencies' | 'isJson'> {
  const latencies = findStatusLatencies(text, line);
  return latencies.length === 0 ? {} : { latencies, isJson: line.kind === 'json' };
}

/** Adds the signs of a line, and returns what else it says. */
function describeLine(line: SplitStatusLine, signs: OutcomeSigns): Omit<StatusReport, 'outcome'> {
  const sentence = withoutDate(readFields(line, signs)).replaceAll(SEPARATE_PORT, ':');
  const addresses = sentence.match(ADDRESS) ?? [];
  // The address after "from" may be that of a router, which reports that the host is unreachable.
  const isRouted = /\bfrom \S+.*unreachable/i.test(sentence);
  const rest = addProseSigns(
    sentence.replaceAll(ADDRESS, ADDRESS_MARK).replaceAll(NUMBERED_NAME, '$1-$2'),
    signs,
  );
  const parts = rest.split(STATUS_MARK);
  const words = parts.map(listMeaningfulWords);
  const leading = addresses.slice(0, parts[0]!.split(ADDRESS_MARK).length - 1);
  const address = isRouted ? undefined : findAddress(line, leading, addresses);
  const name = words[0]!.length > 0 ? words[0]!.join(' ') : words.flat()[0];
  const hasZero = /(?<![\w.])0(?![\w.])/.test(rest);
  const wording = [...words.flat(), ...(hasZero ? ['0'] : [])].join(' ');
  if (address !== undefined) return { subject: { kind: 'address', name: toAddressName(address) }, wording };
  return { subject: name === undefined ? undefined : { kind: 'words', name }, wording };
}

function listMeaningfulWords(text: string): string[] {
  const words = (text.match(WORD) ?? []).filter((word) => !FILLER.test(word));
  // A weekday beside a name would make another sender of it each day.
  return words.length > 1 ? words.filter((word) => !ENGLISH_WEEKDAY.test(word)) : words;
}

/** Adds the signs of the fields, and returns the line's text with the fields that were not understood. */
function readFields({ kind, fields, prose }: SplitStatusLine, signs: OutcomeSigns): string {
  const texts = fields.map((field) =>
    isSubjectField(field) || addFieldSigns(field, signs) ? STATUS_MARK : field.join(': '),
  );
  if (kind === 'pairs') return prose.replaceAll(FIELD_MARK, () => texts.shift()!);
  // A message beside a status field describes the result, and may well mention an error that did not occur.
  return signs.word.size > 0 ? prose : [prose, ...texts].join(' ');
}

function isSubjectField([key, value]: StatusField): boolean {
  return (
    ((isHostName(key) && !isAddressName(key)) || normalizeColumnName(key) === 'name') &&
    !parseStatusWord(value)
  );
}

/** Reads a pair such as `db1: UP` or `10.0.0.2=down`. */
function toNamedResult([name, value]: StatusField): StatusReport[] {
  const outcome = parseStatusWord(value);
  if (!outcome || FILLER.test(name) || isGenericColumnName(name) || parseStatusWord(name)) return [];
  return [{ outcome, subject: { kind: 'address', name }, wording: '' }];
}

/**
 * Returns the address that was checked. One before the result, or a URL, counts for more than a `host=` in an
 * error message. Of several, the first may be that of the machine that wrote the log.
 */
function findAddress(
  { kind, fields }: SplitStatusLine,
  leading: readonly string[],
  all: readonly string[],
): string | undefined {
  const isNamed = (address: string): boolean => /[a-z]/i.test(address);
  const keyed = fields.find(isSubjectField)?.[1] || undefined;
  const written = kind === 'pairs' ? (leading.findLast(isNamed) ?? leading.at(-1)) : undefined;
  const url = kind === 'pairs' ? all.find((address) => address.includes('://')) : undefined;
  return written ?? url ?? keyed ?? all.find(isNamed) ?? all[0];
}

export function listAddresses(text: string): string[] {
  return text.match(ADDRESS) ?? [];
}

/** Returns whether a name is a URL, an IP address or a domain name. */
export function isAddress(name: string): boolean {
  return listAddresses(name)[0] === name || IPV6_ADDRESS.test(name);
}

export function isFillerWord(word: string): boolean {
  return FILLER.test(word);
}

/** The query of a URL may hold a key, or a number that differs in every check. */
export function toAddressName(address: string): string {
  return toSafeSenderName(address.replace(/[?#].*|[.:]+$/, ''));
}
