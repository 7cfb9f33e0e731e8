import { expect, test } from 'vitest';
import { renderReportFiles } from '../harness/dev/testing/reports.ts';
import { listLinesBeyondTables } from '../harness/dev/testing/screen-lines.ts';
import {
  buildReportFileNames,
  createTextBlock,
  markAsDetails,
  type Report,
  type ReportBlock,
} from './model.ts';
import { renderPlainText } from './terminal.ts';

const TABLE: ReportBlock = {
  kind: 'table',
  columns: [{ head: 'configuration', words: true }, { head: 'mean' }],
  rows: [{ cells: [{ text: 'fixed', detail: '-d fixed:1s' }, { text: '1 s' }] }],
};

async function print(blocks: readonly ReportBlock[], verbose: boolean): Promise<string> {
  const report: Report = {
    title: 'PASS  1 check',
    facts: [],
    sections: [{ blocks }],
    files: buildReportFileNames('report'),
    result: undefined,
  };
  return (await renderReportFiles(report, ['terminal'], { verbose }))['stdout']!;
}

test('a detail of any kind and depth needs --verbose', async () => {
  const method = markAsDetails([createTextBlock('method')]);
  const blocks: ReportBlock[] = [
    ...markAsDetails<ReportBlock>([TABLE, { kind: 'code', lines: [{ text: 'hint' }] }]),
    { kind: 'list', items: [createTextBlock('warning'), ...method] },
    { kind: 'details', summary: 'failure', open: true, blocks: [createTextBlock('evidence'), ...method] },
  ];
  const words = /fixed |hint|warning|method|failure|evidence/g;
  expect((await print(blocks, false)).match(words)).toEqual(['warning', 'failure', 'evidence']);
  expect((await print(blocks, true)).match(words)).toHaveLength(7);
});

test('the count of lines leaves out only tables, and wraps at 100 columns', async () => {
  const command = 'x'.repeat(99);
  const output = await print([TABLE, { kind: 'code', lines: [{ text: command }] }], false);
  expect(listLinesBeyondTables(output)).toEqual(['PASS  1 check', '', '', `  ${command.slice(1)}`, 'x']);
});

test('the names of labelled values are escaped', () => {
  const text = renderPlainText({ kind: 'facts', facts: [['a\u001b[31m\nb', 'value']] });
  expect(text).not.toContain('\u001b');
  expect(text.split('\n')).toHaveLength(1);
});
