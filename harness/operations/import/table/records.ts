/** Splits a CSV file into records. */
import { pipeline } from 'node:stream/promises';
import { parse } from 'csv-parse';

const MAX_RECORD_SIZE = 65_536;
/** A line of this many characters is within `MAX_RECORD_SIZE`, however many bytes they take. */
const MAX_PLAIN_LINE_CHARS = MAX_RECORD_SIZE / 4;

type RecordHandler = (record: string[], line: number) => void;

/** Passes each record to `onRecord`, with the number of its last line. Throws a `CsvError` for bad syntax. */
export async function forEachCsvRecord(
  chunks: AsyncIterable<string>,
  separator: string,
  onRecord: RecordHandler,
): Promise<void> {
  const parser = parse({
    delimiter: separator,
    record_delimiter: '\n',
    relax_column_count: true,
    // A title above the table can contain quotes anywhere.
    relax_quotes: true,
    skip_empty_lines: true,
    max_record_size: MAX_RECORD_SIZE,
    on_record: (record: string[], { lines }) => {
      onRecord(record, lines);
      return undefined;
    },
  });
  await pipeline(consumePlainLines(chunks, separator, onRecord), parser, drain);
}

/**
 * Splits the leading lines that have no quotes, which is several times faster than the parser. Yields the rest
 * of the file, after an empty line for each of them, so that the parser counts the same lines.
 */
async function* consumePlainLines(
  chunks: AsyncIterable<string>,
  separator: string,
  onRecord: RecordHandler,
): AsyncIterable<string> {
  let lineCount = 0;
  let rest = '';
  let isPlain = true;
  for await (const chunk of chunks) {
    const text = rest + chunk;
    let from = 0;
    while (isPlain) {
      const end = text.indexOf('\n', from);
      const line = text.slice(from, end < 0 ? undefined : end);
      isPlain = line.length <= MAX_PLAIN_LINE_CHARS && (end < 0 || !line.includes('"'));
      if (!isPlain || end < 0) break;
      lineCount++;
      if (line !== '') onRecord(splitLine(line, separator), lineCount);
      from = end + 1;
    }
    rest = text.slice(from);
    if (isPlain) continue;
    yield '\n'.repeat(lineCount) + rest;
    lineCount = 0;
    rest = '';
  }
  if (rest !== '') yield '\n'.repeat(lineCount) + rest;
}

/** Equals `line.split(separator)`, which takes twice as long for a short line. */
function splitLine(line: string, separator: string): string[] {
  const cells: string[] = [];
  let from = 0;
  for (let end = line.indexOf(separator); end >= 0; end = line.indexOf(separator, from)) {
    cells.push(line.slice(from, end));
    from = end + separator.length;
  }
  cells.push(line.slice(from));
  return cells;
}

async function drain(records: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of records);
}
