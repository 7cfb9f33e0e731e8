import { Readable } from 'node:stream';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { fc } from '../../../dev/testing/scenarios.ts';
import { forEachCsvRecord } from './records.ts';

const OPTIONS = {
  record_delimiter: '\n',
  relax_column_count: true,
  relax_quotes: true,
  skip_empty_lines: true,
  info: true,
};
const piece = fc.constantFrom(
  '1',
  'ä€',
  ' ',
  ',',
  ',',
  '\n',
  '\n',
  'a,b\n',
  '"',
  '"x,\ny"',
  ';',
  '\t',
  '#',
  '\uFEFF',
);

async function readInChunks(text, size, separator) {
  const chunks = Array.from({ length: Math.ceil(text.length / size) }, (_, i) =>
    text.slice(i * size, (i + 1) * size),
  );
  const records = [];
  await forEachCsvRecord(Readable.from(chunks), separator, (record, line) => records.push([record, line]));
  return records;
}

test('gives the records, lines and errors of the parser alone, however the file is cut into chunks', async () => {
  const readWhole = async (text, delimiter) =>
    parse(text, { ...OPTIONS, delimiter }).map(({ record, info }) => [record, info.lines]);
  const property = fc.asyncProperty(
    fc.array(piece, { maxLength: 14 }),
    fc.integer({ min: 1, max: 9 }),
    fc.constantFrom(',', ';', '\t', ' '),
    async (pieces, size, separator) => {
      const text = pieces.join('');
      expect(await readInChunks(text, size, separator).catch(String)).toEqual(
        await readWhole(text, separator).catch(String),
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
