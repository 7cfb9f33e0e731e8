import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { detectors } from '../../detectors/index.ts';
import { packageRoot } from '../../harness/base/util/host.ts';
import { renderBibtex } from './references.ts';

const published = Object.values(detectors).filter(({ cite }) => /\b(19|20)\d\d\b/.test(cite));

test.each(published.map(({ name }) => name))('the paper of %s can be cited', (name) => {
  expect(renderBibtex('1.2.3', [name]).match(/^@/gm)!.length).toBeGreaterThan(1);
});

test('has an entry for flatline and for each paper once, in the letters of LaTeX', () => {
  const text = renderBibtex('1.2.3', ['chen', 'nfd-s', 'phi', 'my-detector']);
  expect([...text.matchAll(/^@(\w+)\{(\w+),$/gm)].map(([, kind, key]) => [kind, key])).toEqual([
    ['misc', 'flatline'],
    ['article', 'chen2002'],
    ['inproceedings', 'hayashibara2004phi'],
  ]);
  expect(text).toContain('version 1.2.3');
  expect(text).toContain('title = {{The $\\varphi$ Accrual Failure Detector}}');
  expect(text).toContain('volume = {51},\n  number = {5},');
});

test('CITATION.cff and LICENSE say the same of flatline', () => {
  const text = renderBibtex('1.2.3', []);
  const [, author] = /author = \{\{(.*)\}\}/.exec(text)!;
  const [, title] = /title = \{\{(.*)\}\}/.exec(text)!;
  const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');
  expect(read('CITATION.cff')).toContain(`title: "${title}"`);
  expect(read('CITATION.cff')).toContain(`name: ${author}`);
  expect(read('LICENSE')).toContain(author);
});
