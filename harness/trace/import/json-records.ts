/** Exports of log stores can be a single JSON value with all records, in any order. Makes a line of each, the oldest first. */
import type { Ms } from '../../base/model.ts';
import type { Log } from './lines.ts';
import { LogClock } from './log-clock.ts';

/** So many characters are sorted. Stores export fewer at once. */
const MOST_SORTED = 2 ** 25;
/** No record is that long: a block has 64 kB. */
const MOST_BLOCKS = 256;
/** A time of day, a number with the name of a time, or how Loki writes it. */
const TIME = /\d:\d\d:\d\d|"(?:@?timestamp|_?time|ts|__REALTIME_TIMESTAMP)"\s*:\s*"?1\d{9}|^\s*"1\d{18}"/i;

/** The same log, unless it is such an export. */
export async function withRecords(log: Log): Promise<Log> {
  const depth = depthOfRecords(log.head.join('\n'));
  if (depth === undefined) return log;
  const blocks = recordsAt(depth, log.bytes);
  let first: string[] = [];
  let next = await blocks.next();
  for (let size = 0; !next.done && size < MOST_SORTED; next = await blocks.next()) {
    for (const record of next.value) size += first.push(record) && record.length;
  }
  if (next.done) first = oldestFirst(first);
  return {
    file: log.file,
    head: first.slice(0, 200),
    bytes: (async function* () {
      if (first.length > 0) yield Buffer.from(`${first.join('\n')}\n`);
      for (; !next.done; next = await blocks.next())
        if (next.value.length > 0) yield Buffer.from(`${next.value.join('\n')}\n`);
    })(),
  };
}

/** Calls `each` for every bracket that is not part of a string. */
class Brackets {
  #inString = false;
  #isEscaped = false;

  read(text: string, each: (bracket: string, at: number) => void): void {
    for (let i = 0; i < text.length; i++) {
      const char = text[i]!;
      if (this.#isEscaped) this.#isEscaped = false;
      else if (char === '\\') this.#isEscaped = this.#inString;
      else if (char === '"') this.#inString = !this.#inString;
      else if (!this.#inString && (char === '{' || char === '}' || char === '[' || char === ']'))
        each(char, i);
    }
  }
}

/**
 * Records are the outermost objects and lists in a list that have a time.
 * @param head the start of a log; undefined if the time belongs to the whole value, as in logs with an object on each line
 */
function depthOfRecords(head: string): number | undefined {
  // below a comment, or the start of a code block
  if (!/^(?:[^[{\n]*\n)?\s*(?:\{\s*"|\[\s*(?:\{\s*"|\[\s*["{]))/.test(head)) return undefined;
  /** Those around the current place, with their text, but without lists in it. */
  const open: { readonly isList: boolean; own: string }[] = [];
  let from = 0;
  let found = Number.POSITIVE_INFINITY;
  let hasEnded = false;
  const take = (bracket: string, at: number): void => {
    if (hasEnded) return;
    const last = open.at(-1);
    if (last) last.own += head.slice(from, at);
    from = at + 1;
    if (bracket === '{' || bracket === '[') {
      open.push({ isList: bracket === '[', own: '' });
      return;
    }
    const depth = open.length;
    const closed = open.pop();
    const parent = open.at(-1);
    hasEnded = !closed || !parent;
    if (closed && !parent && TIME.test(closed.own)) found = Number.POSITIVE_INFINITY;
    if (!closed || !parent) return;
    if (parent.isList && TIME.test(closed.own)) found = Math.min(found, depth);
    else if (!parent.isList && !closed.isList) parent.own += closed.own;
  };
  new Brackets().read(head, take);
  const hasOwnTime = open[0] !== undefined && TIME.test(open[0].own);
  return Number.isFinite(found) && !hasOwnTime ? found : undefined;
}

/** Those that end in each block of text. */
async function* recordsAt(depth: number, bytes: Log['bytes']): AsyncGenerator<string[]> {
  const decoder = new TextDecoder();
  const brackets = new Brackets();
  const around: string[] = [];
  let parts: string[] = [];
  let isOpen = false;
  for await (const chunk of bytes) {
    const text = decoder.decode(chunk, { stream: true });
    const records: string[] = [];
    let from = 0;
    brackets.read(text, (bracket, at) => {
      if (bracket === '{' || bracket === '[') {
        around.push(bracket);
        if (around.length !== depth || around.at(-2) !== '[') return;
        isOpen = true;
        from = at;
        return;
      }
      if (isOpen && around.length === depth) {
        parts.push(text.slice(from, at + 1));
        records.push(parts.join('').replaceAll(/\s*\n\s*/g, ' '));
        isOpen = false;
        parts = [];
      }
      around.pop();
    });
    if (isOpen) parts.push(text.slice(from));
    // the end of a record that was cut off
    if (parts.length > MOST_BLOCKS) {
      isOpen = false;
      parts = [];
    }
    yield records;
  }
}

function oldestFirst(records: readonly string[]): string[] {
  const clock = new LogClock();
  clock.recognize(records.slice(0, 200));
  const timed: { readonly at: Ms; text: string }[] = [];
  for (const record of records) {
    const at = clock.read(record);
    const last = timed.at(-1);
    // some stores write the time and the message as two objects
    if (at === undefined && last) last.text += `\n${record}`;
    else timed.push({ at: at ?? Number.NEGATIVE_INFINITY, text: record });
  }
  // records of the same moment are in the order of all others
  if (timed.length > 0 && timed[0]!.at > timed.at(-1)!.at) timed.reverse();
  return timed.sort((a, b) => a.at - b.at).map(({ text }) => text);
}
