/**
 * Keeps paraphrases of standard terms out of the manual, the comments and everything that flatline prints.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { ALL_MARKDOWN_PATHS, readGuideText } from './testing/guides.ts';

/** Each paraphrase, with the term to use instead. */
const PARAPHRASES = [
  [/\b(take[sn]?|took|taking)\b[^.]{0,30} for dead\b/i, 'suspect, or false positive'],
  [/\bat the latest\b/i, 'max, or worst case'],
  [/\brarely wrong\b/i, 'the false-positive rate'],
  [/\bnobody (can|could) write\b/i, 'write downtime'],
  [/\bbest trades\b/i, 'Pareto-optimal'],
  [/\bstands still\b/i, 'pauses, or stalls'],
  [/\bever later\b/i, 'retransmission backoff'],
  [/\bprocessor time\b/i, 'CPU time'],
  [/\blasting connection/i, 'persistent connection'],
  [/\bruns already\b/i, 'running cluster'],
  [/\bpolite stop/i, 'graceful shutdown'],
] as const;

function findParaphrases(path: string, text: string): string[] {
  return text.split('\n').flatMap((line, index) => {
    const found = PARAPHRASES.filter(([paraphrase]) => paraphrase.test(line));
    return found.map(([, term]) => `${path}:${index + 1}: write "${term}"`);
  });
}

function sourcesIn(directory: string): string[] {
  return readdirSync(join(packageRoot(), directory), { recursive: true, encoding: 'utf8' })
    .map((name) => `${directory}/${name.replaceAll('\\', '/')}`)
    .filter((path) => /\.(ts|yaml)$/.test(path) && !/\.test\.ts$|\/(testdata|node_modules)\//.test(path));
}

test('a paraphrase is found in a comment and in a message', () => {
  const source = "// The node stands still.\nprint('phi took a live node for dead');";
  expect(findParaphrases('a.ts', source)).toEqual([
    'a.ts:1: write "pauses, or stalls"',
    'a.ts:2: write "suspect, or false positive"',
  ]);
});

test('the manual, the comments and the messages use the standard terms', () => {
  // the tutorial introduces each term in everyday words first
  const manual = ALL_MARKDOWN_PATHS.filter((path) => !path.startsWith('docs/learn/'));
  const sources = ['harness', 'reports', 'detectors', 'scenarios'].flatMap(sourcesIn);
  expect([...manual, ...sources].flatMap((path) => findParaphrases(path, readGuideText(path)))).toEqual([]);
});
