/** Rejects documented commands that cmd or PowerShell would read differently from bash. */
import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { quoteForPlatform } from '../base/platform/quoting.ts';
import { packageRoot } from '../base/util/host.ts';
import { ALL_MARKDOWN_PATHS, readGuideText } from './testing/guides.ts';

/** Matches the arguments of a flatline command up to a pipe or comment, and a code span of flags. */
const COMMAND = /(?:\bflatline |(?<=`)(?=--?[a-z]))((?:"[^"\n]*"|'[^'\n]*'|[^`|#\n])*)/g;
const WORD = /"[^"]*"|'[^']*'|\S+/g;
const UNQUOTED_LIST = /^[^"']+,[^"'\s]*\w$/;

/** Returns the arguments that need double quotes. Those that no double quotes can hold may keep single ones. */
function findUnportableArguments(text: string): string[] {
  const commands = [...text.replaceAll(/\\+\n/g, '').matchAll(COMMAND)];
  return commands.flatMap(([, command]) => {
    const words: string[] = command!.match(WORD) ?? [];
    return words.filter((word, i) => {
      if (/^'.*'$/.test(word)) return !quoteForPlatform(word.slice(1, -1), 'linux').startsWith("'");
      return words[i - 1]?.startsWith('-') && UNQUOTED_LIST.test(word);
    });
  });
}

test('single quotes and unquoted lists are found', () => {
  expect(findUnportableArguments("npx flatline run crash \\\n  -d 'a=1|2' \"b=1|2\" 'c d'")).toEqual([
    "'a=1|2'",
    "'c d'",
  ]);
  expect(findUnportableArguments('Pass `--reporter html,csv`.')).toEqual(['html,csv']);
  expect(findUnportableArguments(`flatline outage --read 'psql -c "select 1"' | jq '.a'`)).toEqual([]);
});

test('the documentation and the templates quote with double quotes', () => {
  // The help texts are part of docs/reference/cli.md.
  const templates = globSync('harness/app/cli/templates/*', { cwd: packageRoot() });
  const paths = [...ALL_MARKDOWN_PATHS.filter((path) => path !== 'CHANGELOG.md'), ...templates];
  const found = paths.flatMap((path) =>
    findUnportableArguments(readGuideText(path)).map((word) => `${path}: ${word}`),
  );
  expect(found).toEqual([]);
});
