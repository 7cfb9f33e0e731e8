import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { renderMarkdownPage } from '../site/markdown.ts';

const read = (name: string): string => readFileSync(join(packageRoot(), 'docs', name), 'utf8');
const cellsOf = (line: string): string[] =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());
const rows = read('evidence.md')
  .split(/^## /m)
  .find((part) => part.startsWith('Comparison with the papers'))!
  .split('\n')
  .filter((line) => line.startsWith('| '))
  .slice(1)
  .map(cellsOf);

/** Returns the lines of a page below a heading, or all lines if no heading is given. */
function linesOf(page: string, anchor: string | undefined): string[] {
  const text = read(page);
  if (anchor === undefined) return text.split('\n');
  return text
    .split(/^(?=## )/m)
    .find((part) => renderMarkdownPage(`# Page\n\n${part}`, (link) => link).sections[0]?.id === anchor)!
    .split('\n');
}

test.each(rows)(
  '%s %s: %s and %s are in the same row of the page that has the details',
  (_, __, theirs, ours, link) => {
    const [, page, anchor] = /\]\(([^#)]+)(?:#([^)]+))?\)/.exec(link!)!;
    const has = (line: string, figure: string): boolean =>
      line.split(/[^\d.]+/).includes(/^[\d.]+/.exec(figure)![0]);
    const found = linesOf(page!, anchor).filter(
      (line) => line.startsWith('|') && has(line, theirs!) && has(line, ours!),
    );
    expect(found).not.toEqual([]);
  },
);
