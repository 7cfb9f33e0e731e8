/** Checks the files of the built site. The nightly tests open them in a browser. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { buildSiteForTests } from './built.ts';
import { listSitePages } from './page-tests.ts';

const site = await buildSiteForTests();

const everyPage = listSitePages(site);

const textAt = (path: string): string => readFileSync(join(site, path), 'utf8');
const sizes = new Map<string, number>();
function gzipped(file: string): number {
  if (!sizes.has(file)) sizes.set(file, gzipSync(readFileSync(file)).length);
  return sizes.get(file)!;
}

/**
 * The scripts that count towards a page's size limit: all except the search index, the trace file parser and
 * the checker of exercises.
 */
const counted = readdirSync(site).filter((name) => /^(?!(search|recording|checker)\.).*\.js$/.test(name));
const namedIn = (text: string): string[] =>
  counted.filter((name) => ['"', '`'].some((quote) => text.includes(quote + name + quote)));

/**
 * Lists the files that a page loads, at once or on demand. A script counts if the page or one of its scripts
 * names it.
 */
function filesOf(path: string): string[] {
  const html = textAt(path);
  const tags = [...html.matchAll(/<(?:script src|img src|link rel="[\w-]+" href)="([^":]+)"/g)];
  const files = new Set([path, ...tags.map(([, file]) => join(dirname(path), file!)), ...namedIn(html)]);
  for (const file of files)
    if (file.endsWith('.js')) for (const name of namedIn(textAt(file))) files.add(name);
  return [...files];
}

test('the weight of a page includes what it loads on use', () => {
  expect(filesOf('learn/short.html')).toContain('patterns.js');
});

test.each(everyPage)('%s has a title, a sentence and a picture for links, and is light', (path) => {
  const html = textAt(path);
  const tag = (name: string): string => new RegExp(`"og:${name}" content="([^"]*)"`).exec(html)![1]!;
  expect(tag('title')).not.toBe('');
  expect(tag('description')).not.toBe('');
  const beside = (address: string): string => join(site, dirname(path), address);
  const png = readFileSync(beside(tag('image')));
  expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([1200, 630]);
  const weight = filesOf(path).reduce((sum, file) => sum + gzipped(join(site, file)), 0);
  expect(weight).toBeLessThan(200_000);
});
