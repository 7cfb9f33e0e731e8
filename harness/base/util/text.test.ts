import { expect, test } from 'vitest';
import {
  didYouMean,
  escapeHtml,
  escapeMarkdown,
  escapeMarkdownHtml,
  formatList,
  nearest,
  nounForCount,
  pluralize,
  printable,
} from './text.ts';

test.each([
  ['crsh', 'crash'],
  ['intervall', 'interval'],
  ['Crash', 'crash'],
  ['partiton', 'partition'],
])('suggests for %s: %s', (wrong, right) => {
  expect(nearest(wrong, ['crash', 'interval', 'partition', 'pause'])).toBe(right);
});

test('suggests nothing if no name is similar', () => {
  expect(nearest('zzzz', ['crash', 'pause'])).toBeUndefined();
  expect(nearest('fi', ['sfd', 'fixed'])).toBe('fixed');
  expect(didYouMean('zzzz', ['crash'])).toBe('');
  expect(didYouMean('crsh', ['crash'])).toBe('; did you mean "crash"?');
});

const evil = '</script><img src=x onerror=alert(1)>|`*_\u001b[2J\u202e"\'&';

test('makes control characters visible in terminals', () => {
  expect(printable('a\u001b[2Jb\r\u009bc\u202ed')).toBe('a\\u001b[2Jb\\u000d\\u009bc\\u202ed');
  expect(printable('two\nlines')).toBe('two\nlines');
});

test('GitHub Actions finds no command in text, also where a line is wrapped', () => {
  for (const text of ['::error::b', 'a\n  ::error file=x::b', 'a ::Stop-Commands::b', 'a ##[error]b'])
    expect(printable(text)).not.toMatch(/(^|\s)::\w|##\[/);
  for (const text of ['::1', '::ffff:10.0.0.1', 'std::vector::at', 'a :: b :: c'])
    expect(printable(text)).toBe(text);
});

test('GitHub makes no formulas, mentions, links or emoji of text in Markdown', () => {
  expect(escapeMarkdown('5 &lt; 6 $x$ @you #12 :a_b: :100:')).toBe(
    '5 \\&lt; 6 <span>$</span>x<span>$</span> <span>@</span>you <span>\\#</span>12 <span>:</span>a\\_b: <span>:</span>100:',
  );
  expect(escapeMarkdownHtml('a & <b> #12 $')).toBe('a &#38; &#60;b&#62; <span>#</span>12 <span>$</span>');
  expect(['- a', '1. a', '---', '-5', '12:30:10', 'a & b'].map(escapeMarkdown)).toEqual([
    '\\- a',
    '1\\. a',
    '\\---',
    '-5',
    '12:30:10',
    'a & b',
  ]);
});

test('escapes everything that could end an HTML element or attribute', () => {
  expect(escapeHtml(evil)).not.toMatch(/[<>"']/);
});

test('keeps text inside its cell of a Markdown table', () => {
  expect(escapeMarkdown(`${evil}\n|next`)).not.toMatch(/\n|(?<!\\)[|`<>*]/);
});

test.each([
  [0, '0 trials'],
  [1, '1 trial'],
  [1.5, '1.5 trials'],
  ['1', '1 trial'],
  ['1.0', '1.0 trials'],
  ['1,200', '1,200 trials'],
])('pluralize writes %j as "%s"', (count, expected) => {
  expect(pluralize(count, 'trial')).toBe(expected);
});

test('an irregular plural replaces the default one', () => {
  expect(pluralize(2, 'crash', 'crashes')).toBe('2 crashes');
  expect(nounForCount(2, 'crash', 'crashes')).toBe('crashes');
  expect(nounForCount(1, 'crash', 'crashes')).toBe('crash');
});

test('formatList puts the conjunction before the last item, without a comma', () => {
  expect(formatList([])).toBe('');
  expect(formatList(['a'])).toBe('a');
  expect(formatList(['a', 'b'], 'or')).toBe('a or b');
  expect(formatList(['a', 'b', 'c'])).toBe('a, b and c');
});
