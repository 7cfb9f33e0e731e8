/**
 * Converts a JSON export from a log store, such as Loki, into one record per line, oldest first. The export
 * can be a single JSON value with its records in any order.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { TextLogSource } from '../import/lines.ts';
import { LogTimestampParser } from '../import/log-clock.ts';

/** The largest export, in characters, that is sorted by time. Log stores export less than this at once. */
const MAX_SORTED_CHARACTERS = 2 ** 25;
/**
 * A record that spans more than this many 64 kB chunks is taken to be truncated, because no real record is
 * that long.
 */
const MAX_RECORD_CHUNKS = 256;
/** Matches a time of day, a Unix timestamp under a key such as `ts`, or Loki's nanosecond string. */
const TIME = /\d:\d\d:\d\d|"(?:@?timestamp|_?time|ts|__REALTIME_TIMESTAMP)"\s*:\s*"?1\d{9}|^\s*"1\d{18}"/i;

/**
 * Returns a log with one JSON record per line if the input is a JSON export. Any other log is returned
 * unchanged.
 */
export async function flattenJsonLogExport(log: TextLogSource): Promise<TextLogSource> {
  const depth = findRecordDepth(log.head.join('\n'));
  if (depth === undefined) return log;
  const blocks = extractRecords(depth, log.read('lenient'));
  let buffered: string[] = [];
  let next = await blocks.next();
  for (let size = 0; !next.done && size < MAX_SORTED_CHARACTERS; next = await blocks.next()) {
    for (const record of next.value) {
      buffered.push(record);
      size += record.length;
    }
  }
  if (next.done) buffered = sortOldestFirst(buffered);
  return {
    file: log.file,
    head: buffered.slice(0, 200),
    async *read() {
      if (buffered.length > 0) yield `${buffered.join('\n')}\n`;
      for (; !next.done; next = await blocks.next())
        if (next.value.length > 0) yield `${next.value.join('\n')}\n`;
    },
  };
}

/** Scans JSON text in chunks, and calls `each` for every bracket outside a string. */
class BracketScanner {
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
 * Returns the nesting depth of the records, which are the outermost array elements that contain a time.
 * Returns undefined if there are none, or if the top-level value has its own time, as in a log with one
 * object per line.
 * @param head The start of the log.
 */
function findRecordDepth(head: string): number | undefined {
  // The JSON may follow one line of other text, such as a comment or the start of a code block.
  if (!/^(?:[^[{\n]*\n)?\s*(?:\{\s*"|\[\s*(?:\{\s*"|\[\s*["{]))/.test(head)) return undefined;
  /**
   * The objects and arrays that are open at the current position, each with its text apart from nested
   * arrays.
   */
  const open: { readonly isList: boolean; own: string }[] = [];
  let from = 0;
  let recordDepth = Number.POSITIVE_INFINITY;
  let hasEnded = false;
  const onBracket = (bracket: string, at: number): void => {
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
    if (closed && !parent && TIME.test(closed.own)) recordDepth = Number.POSITIVE_INFINITY;
    if (!closed || !parent) return;
    if (parent.isList && TIME.test(closed.own)) recordDepth = Math.min(recordDepth, depth);
    else if (!parent.isList && !closed.isList) parent.own += closed.own;
  };
  new BracketScanner().read(head, onBracket);
  const hasOwnTime = open[0] !== undefined && TIME.test(open[0].own);
  return Number.isFinite(recordDepth) && !hasOwnTime ? recordDepth : undefined;
}

/** Yields, for each chunk of input, the records at `depth` that end in that chunk. */
async function* extractRecords(depth: number, chunks: AsyncIterable<string>): AsyncGenerator<string[]> {
  const brackets = new BracketScanner();
  const openBrackets: string[] = [];
  let parts: string[] = [];
  let isOpen = false;
  for await (const text of chunks) {
    const records: string[] = [];
    let from = 0;
    brackets.read(text, (bracket, at) => {
      if (bracket === '{' || bracket === '[') {
        openBrackets.push(bracket);
        if (openBrackets.length !== depth || openBrackets.at(-2) !== '[') return;
        isOpen = true;
        from = at;
        return;
      }
      if (isOpen && openBrackets.length === depth) {
        parts.push(text.slice(from, at + 1));
        records.push(parts.join('').replaceAll(/\s*\n\s*/g, ' '));
        isOpen = false;
        parts = [];
      }
      openBrackets.pop();
    });
    if (isOpen) parts.push(text.slice(from));
    // Give up on a record that never ends, because it was truncated.
    if (parts.length > MAX_RECORD_CHUNKS) {
      isOpen = false;
      parts = [];
    }
    yield records;
  }
}

function sortOldestFirst(records: readonly string[]): string[] {
  const clock = new LogTimestampParser();
  clock.recognize(records.slice(0, 200));
  const timed: { readonly at: Ms; text: string }[] = [];
  for (const record of records) {
    const at = clock.read(record);
    const last = timed.at(-1);
    // Some log stores write the time and the message as two separate objects.
    if (at === undefined && last) last.text += `\n${record}`;
    else timed.push({ at: at ?? Number.NEGATIVE_INFINITY, text: record });
  }
  // Reverse a newest-first export before the stable sort, so that records with equal times also end up oldest
  // first.
  if (timed.length > 0 && timed[0]!.at > timed.at(-1)!.at) timed.reverse();
  return timed.sort((a, b) => a.at - b.at).map(({ text }) => text);
}
