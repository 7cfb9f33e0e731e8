/** Tests the text forms of a timeline and of a source excerpt, and the bars of a diagram. */
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import type { SequenceTimeline, TimelineRow } from '../../../harness/base/result/failure.ts';
import { SAMPLE_FAILURE, SAMPLE_TIMELINE } from '../../../harness/dev/testing/failures.ts';
import type { CodeLine } from '../../model.ts';
import { drawExcerpt } from './excerpt.ts';
import { findEvidenceSpan, listConnectionSpans } from './spans.ts';
import { drawTextTimeline, isKeyRow } from './text-timeline.ts';

const toTexts = (lines: readonly CodeLine[]): string[] => lines.map(({ text }) => text);

function buildEvent(node: string, category: 'up' | 'down' | 'log', text: string = category): TimelineRow {
  return { kind: 'event', at: 0, emphasis: 'key', node, category, text };
}

test('draws the key rows, fills a gap of one row, and counts a longer gap', () => {
  expect(toTexts(drawTextTimeline(SAMPLE_TIMELINE, isKeyRow, 76))).toEqual([
    '  time, s  client                  server',
    '   -0.001  <---------------------- sends ping',
    '    0.000  receives ping',
    '           [link goes silent]',
    '>   1.000  sends close --x',
    '        ⋮  (2 rows skipped)',
    '    3.000  ~ no traffic for 7 s ~',
    '>  10.000  FAILS: is still up',
  ]);
});

test.each([76, 116])('three columns of long texts fit %i characters, and lose none', (width) => {
  const columns = ['client1', 'server', 'client2'];
  const text = `log: ${'界'.repeat(70)} ${'x'.repeat(150)} and the end`;
  const rows = columns.map((node) => ({
    ...buildEvent(node, 'log', text),
    arrow: { peer: node === 'server' ? 'client2' : 'server', arrival: 'lost' as const },
  }));
  const timeline: SequenceTimeline = { mode: 'live', columns, rows, notes: [] };
  const lines = toTexts(drawTextTimeline(timeline, isKeyRow, width));
  expect(lines.filter((line) => stringWidth(line) > width)).toEqual([]);
  expect(lines.join('').match(/界/g)).toHaveLength(3 * 70);
});

test('a line break in a row cannot start a line', () => {
  const timeline = { ...SAMPLE_TIMELINE, rows: [buildEvent('client', 'log', 'a\nb')] };
  expect(toTexts(drawTextTimeline(timeline, isKeyRow, 76))[1]).toBe('    0.000  a\\u000ab');
});

test('the caret stands under the column, also after a tab', () => {
  expect(toTexts(drawExcerpt(SAMPLE_FAILURE.location!, 76))).toEqual([
    '❯ src/client.js:10:5',
    '   9| expire() {',
    '  10|   ws.close();',
    '    |      ^',
  ]);
});

test('a minified line is cut around the caret', () => {
  const text = `${'a'.repeat(500)}close()${'b'.repeat(500)}`;
  const location = { file: 'x.js', line: 1, column: 501, library: 'ws', excerpt: [{ line: 1, text }] };
  expect(toTexts(drawExcerpt(location, 40))).toEqual([
    '❯ x.js:1:501 (in ws)',
    '  1| …aaaaaaaaaaclose()bbbbbbbbbbbbbbbb…',
    '   |            ^',
  ]);
});

test('a node is connected until its last connection ends, or until it crashes', () => {
  const fault = { kind: 'fault', at: 0, emphasis: 'key', nodes: ['server'], text: '' } as const;
  const [up, down] = [buildEvent('server', 'up'), buildEvent('server', 'down')];
  const rows = [
    up,
    up,
    down,
    down,
    up,
    { ...fault, effect: 'paused' },
    { ...fault, effect: 'down' },
    up,
  ] as const;
  expect(listConnectionSpans(rows, 'server')).toEqual([
    { from: 0, until: 3 },
    { from: 4, until: 6 },
    { from: 7, until: 'never' },
  ]);
  expect(listConnectionSpans(rows, 'client')).toEqual([]);
});

test('the bracket needs two rows of evidence', () => {
  expect(findEvidenceSpan(SAMPLE_TIMELINE.rows)).toEqual({ from: 4, until: 8 });
  expect(findEvidenceSpan(SAMPLE_TIMELINE.rows.slice(5))).toBeUndefined();
});
