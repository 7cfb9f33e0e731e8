/** Finds the latencies on a line of a status log, such as `in 12 ms` or `"rtt_ms": 12`. */

import { isTimestampCell, parseStatusWord } from '../cell-values.ts';
import { DURATION_UNIT, LEADING_MINUTES } from '../durations.ts';
import { isDurationText, type WrittenLatency } from '../latencies.ts';
import { isLatencyName, isOtherQuantityName } from '../names.ts';
import { flattenJson, type SplitStatusLine } from './fields.ts';

/** Matches a number with the word before it and the unit after it, if there are any. */
const QUANTITY = new RegExp(
  String.raw`(?:(?<![\w.-])(?<word>[a-z][\w-]{0,40})["']?(?<joint> ?[:=] ?["']?| |(?=<)))?(?<![\w./-]|\d:)(?<text><?${LEADING_MINUTES}\d+(?:[.,]\d+)*(?: ?(?<unit>${DURATION_UNIT}))?)(?![\w%/:-]|\.\d| ago\b)`,
  'giu',
);
/** Matches the end of a sentence about the future, such as `next check in`. */
const ANNOUNCEMENT = /\b(?:next|retry\w*|again|expir\w+)\b[^,;|]*$/i;

export function findStatusLatencies(text: string, { object, prose }: SplitStatusLine): WrittenLatency[] {
  if (!object) return findInText(text);
  const fields = findInJson(object);
  const own = fields.filter(({ name }) => Object.hasOwn(object, name));
  return [own, fields].find(({ length }) => length > 0) ?? findInText(prose);
}

function findInJson(object: object): WrittenLatency[] {
  return flattenJson(object).flatMap(([name, text]): WrittenLatency[] => {
    if (!/^[<~]?\d/.test(text) || isTimestampCell(text) || isOtherQuantityName(name)) return [];
    const key = name.split('.').at(-1)!;
    return isLatencyField(key) || isLatencyName(name) || isSubsecondDuration(text) ? [{ name, text }] : [];
  });
}

function findInText(line: string): WrittenLatency[] {
  const found = [...line.matchAll(QUANTITY)].flatMap(({ groups, index }): WrittenLatency[] => {
    const { word = '', joint = '', text = '', unit } = groups!;
    const isField = /[:=]/.test(joint);
    if (isTimestampCell(text) || ANNOUNCEMENT.test(line.slice(0, index + word.length))) return [];
    // In `ping 8` or `ping 200`, the number may be a count or a status.
    const isNamed = isLatencyField(word) && (isField || unit !== undefined || text.includes('.'));
    if (isNamed) return [{ name: word, text }];
    // Without a name, minutes and hours are an uptime, as in `up 5 min`.
    if (/\d ?(?:h|min|m\d)/i.test(text)) return [];
    if (unit === undefined && !/^\d+\.\d+$/.test(text)) return [];
    if (word === '' || word === 'in' || parseStatusWord(word) === 'up') return [{ name: '', text }];
    return isSubsecondDuration(text) && !isOtherQuantityName(word) ? [{ name: word, text }] : [];
  });
  // A bare decimal number is a latency only if the line has no better one.
  const labelled = found.filter(({ name, text }) => name !== '' || isDurationText(text));
  return labelled.length > 0 ? labelled : found;
}

/** `time` counts, because ping and many scripts call the round trip that. */
function isLatencyField(key: string): boolean {
  return /^(?:time|total)$/i.test(key) || isLatencyName(key);
}

/** Seconds also measure uptimes and ages, whereas a smaller unit is typical of a latency. */
function isSubsecondDuration(text: string): boolean {
  return isDurationText(text) && /[nmuµμ]s/i.test(text);
}
