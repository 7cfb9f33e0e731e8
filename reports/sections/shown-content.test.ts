import { expect, test } from 'vitest';
import { buildTable, createTextBlock, defineTextColumn, type ReportBlock } from '../model.ts';
import { omitShownContent } from './shown-content.ts';

function tableOf(rows: string[], heads: string[], notes: string[] = []): ReportBlock {
  const columns = heads.map((head) => defineTextColumn<string>(head, (row) => `${row} ${head}`));
  return buildTable(rows, columns, { notes });
}

test('a table keeps the columns that are new, with the names of its rows', () => {
  const shown = [tableOf(['a', 'b'], ['name', 'time'])];
  const [rest] = omitShownContent([tableOf(['a', 'b'], ['name', 'time', 'memory'])], shown);
  expect(rest.rows[1].cells).toEqual([{ text: 'b name' }, { text: 'b memory' }]);
  expect(omitShownContent([tableOf(['a', 'b'], ['name', 'time'], ['a note'])], shown)).toEqual([
    createTextBlock('a note'),
  ]);
});

test('a table of other rows stays whole', () => {
  const longer = [tableOf(['a', 'b', 'c'], ['name', 'time'])];
  expect(omitShownContent(longer, [tableOf(['a', 'b'], ['name', 'time'])])).toEqual(longer);
});

test('a fold keeps what is new, and goes if nothing is', () => {
  const fold = (...texts: string[]): ReportBlock => ({
    kind: 'details',
    summary: 'a failure',
    blocks: texts.map((text) => createTextBlock(text)),
  });
  expect(omitShownContent([fold('cause', 'timeline'), fold('cause')], [fold('cause')])).toEqual([
    fold('timeline'),
  ]);
});

test('a command is the same under any label, but another value is not', () => {
  const factsOf = (name: string): ReportBlock => ({
    kind: 'facts',
    facts: [
      [name, { text: 'flatline run', code: true }],
      [name, 'simulated'],
    ],
  });
  expect(omitShownContent([factsOf('reproduce')], [factsOf('command')])).toEqual([
    { kind: 'facts', facts: [['reproduce', 'simulated']] },
  ]);
});
