/** Reads the fields on a line of a status log: a JSON object, or pairs such as `status=200`. */
import { EMPTY_CELL_REGEX, isTimestampCell, parseCellNumber, parseStatusWord } from '../cell-values.ts';
import {
  classifyColumnName,
  isGenericColumnName,
  isPlainTimeName,
  isSequenceColumnName,
  normalizeColumnName,
} from '../names.ts';
import { addLossSign, isSuccessWord, type OutcomeSigns } from './signs.ts';

export type StatusField = readonly [key: string, value: string];

export interface SplitStatusLine {
  readonly kind: 'json' | 'pairs';
  readonly fields: readonly StatusField[];
  /** The text around the fields. With `pairs`, `FIELD_MARK` stands where each field was. */
  readonly prose: string;
  /** The object that the fields come from, with `json`. */
  readonly object?: object;
}

export const FIELD_MARK = '\u0000';
/** Matches `key=value` or `key: value`. */
const PAIR =
  /(?<![\w./?&@-])["']?([a-z][\w-]{0,40}(?: code)?)["']? ?[:=] ?(?!\/\/)(?:"([^"]*)"|'([^']*)'|([^\s,;|)\]}]+))/gi;
const EXIT_CODE_KEY = /exit|^rc$|return_code|errno/;

export function splitStatusFields(text: string): SplitStatusLine {
  const from = text.indexOf('{');
  const until = text.lastIndexOf('}') + 1;
  const object = from >= 0 ? parseJsonObject(text.slice(from, until)) : undefined;
  if (object)
    return {
      kind: 'json',
      object,
      fields: listJsonFields(object),
      prose: `${text.slice(0, from)} ${text.slice(until)}`,
    };
  const fields: StatusField[] = [];
  const takeField = (whole: string, key: string, ...values: string[]): string => {
    const value = values[0] ?? values[1] ?? values[2]!;
    // In `Status: not reachable` and `ERROR: no reply`, the value goes on after the first word.
    if (/^(?:not?|can|could)$/i.test(value) && /^[A-Z]/.test(key) && !whole.includes('=')) return whole;
    fields.push([key, value]);
    return FIELD_MARK;
  };
  const prose = text.replaceAll(FIELD_MARK, ' ').replaceAll(PAIR, takeField);
  return { kind: 'pairs', fields, prose };
}

function parseJsonObject(text: string): object | undefined {
  try {
    return JSON.parse(text) as object;
  } catch {
    return undefined;
  }
}

/** Lists the fields of an object. Those of nested objects count only if the top level has no status. */
function listJsonFields(object: object): StatusField[] {
  const own = listPlainFields(object);
  if (own.some(([key]) => isGenericColumnName(key))) return own;
  return [...own, ...Object.values(object).filter(isNested).flatMap(listPlainFields)];
}

/** Leaves out times and sequence numbers, whose digits would pass for status codes. */
function listPlainFields(object: object): StatusField[] {
  return Object.entries(object)
    .filter(([key, value]) => !isNested(value) && !isPlainTimeName(key) && !isSequenceColumnName(key))
    .map(([key, value]): StatusField => [key, String(value)])
    .filter(([key, value]) => isGenericColumnName(key) || !isTimestampCell(value));
}

/** The depth to which objects are searched, as in `{"ping": {"latency": 12}}`. */
const MAX_JSON_DEPTH = 3;

/** Lists the values of an object and of the objects in it, with names such as `ping.latency`. */
export function flattenJson(object: object, path = '', depth = MAX_JSON_DEPTH): StatusField[] {
  return Object.entries(object).flatMap(([key, value]): StatusField[] => {
    if (!isNested(value)) return [[path + key, String(value)]];
    return depth > 1 ? flattenJson(value, `${path}${key}.`, depth - 1) : [];
  });
}

/** Lists the fields that describe a line as a whole, unlike those that it has for each of several hosts. */
export function listLineFields(text: string, json: object | undefined): StatusField[] {
  if (json) return flattenJson(json).filter(([name]) => !/(?:^|\.)\d+(?:\.|$)/.test(name));
  const byName = Map.groupBy(splitStatusFields(text).fields, ([name]) => name);
  return [...byName.values()].flatMap((fields) => (fields.length === 1 ? fields : []));
}

export function isNested(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Adds the signs of a field such as `status=200`, and returns whether its name and value were understood. */
export function addFieldSigns([key, value]: StatusField, signs: OutcomeSigns): boolean {
  const kind = isSuccessWord(key) ? 'success' : isGenericColumnName(key) && classifyColumnName(key);
  const isExitCode = EXIT_CODE_KEY.test(normalizeColumnName(key));
  if (!kind && !isExitCode) return false;
  const word = parseStatusWord(value);
  const number = parseCellNumber(value);
  const isEmpty = EMPTY_CELL_REGEX.test(value);
  const isBoolean = /^\p{L}/u.test(value) && !Number.isNaN(number);
  if (isExitCode && !Number.isNaN(number)) signs.code.add(number === 0 ? 'up' : 'down');
  else if (kind === 'failure') {
    if (isEmpty || number === 0) signs.hint.add('answered');
    else if (isBoolean) signs.word.add('down');
    // A number is a count of failures so far, or the length of a timeout.
    else return !Number.isNaN(number);
  } else if (word) signs.word.add(word);
  else if (isBoolean || (kind === 'success' && (number === 0 || number === 1)))
    signs.word.add(number === 1 ? 'up' : 'down');
  else if (kind === 'loss' && !Number.isNaN(number)) addLossSign(number, signs);
  else if (kind === 'latency' && (isEmpty || !Number.isNaN(number)))
    signs.hint.add(number > 0 ? 'answered' : number === 0 ? 'unclear' : 'down');
  else if (kind === 'status' && number >= 100 && number < 600)
    signs.code.add(number >= 500 ? 'down' : number >= 200 && number < 400 ? 'up' : 'unclear');
  else if (kind === 'status' && value === '000') signs.code.add('down');
  else if (kind === 'status' && (number === 0 || number === 1)) signs.code.add(number === 1 ? 'one' : 'zero');
  else return false;
  return true;
}
