/** The rules of CONTRIBUTING.md for names and comments that a pattern can check. */
import { describe, expect, test } from 'vitest';
import { readSourceFiles, SOURCE_DIRECTORIES } from './testing/source-files.ts';

const sources = readSourceFiles([...SOURCE_DIRECTORIES, 'docs/learn/lab']);

const RULES = [
  {
    rule: 'write the keys of an object literal instead of spreading it',
    pattern: /\.{3}\{/,
    bad: `const options = { ...${'{ a, b }'}, c };`,
    good: 'const options = { ...(a && { a }), c };',
  },
  {
    rule: 'declare each variable in its own statement',
    pattern: /\b(const|let) \[[\w, ]+\] = \[(?!\.{3})[^\]]*\](;|\.map\()/,
    bad: 'const [from, until] = [0, 10];',
    good: 'const [from, until] = span;',
  },
  {
    rule: 'name a parameter for what it holds',
    pattern: /\(one(, \w+)?\) =>|[(,] ?one: /,
    bad: 'peers.filter((one) => one.isUp);',
    good: 'peers.filter((peer) => peer.isUp);',
  },
  {
    rule: 'start the name of a limit with MAX_ or MIN_',
    pattern: /\bconst (MOST|LEAST|FEWEST)(_|\b)/,
    bad: 'const MOST_PEERS = 10;',
    good: 'const MAX_PEERS = 10;',
  },
  {
    rule: 'start a doc comment with its subject',
    pattern: /\/\*\*(\n\s*\*)? (It|Its|They|Their|Those|Of|Otherwise) /,
    bad: '/** It may be empty. */',
    good: '/** The list may be empty. */',
  },
];

describe.each(RULES)('$rule', ({ pattern, bad, good }) => {
  test('the pattern tells bad code from good code', () => {
    expect(bad).toMatch(pattern);
    expect(good).not.toMatch(pattern);
  });

  test('all source files comply', () => {
    expect(sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path)).toEqual([]);
  });
});
