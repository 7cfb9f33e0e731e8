import { expect, test } from 'vitest';
import { escapeForTerminal, escapeHtml, escapeMarkdown, escapeMarkdownHtml } from './escape.ts';

const evil = '</script><img src=x onerror=alert(1)>|`*_\u001b[2J\u202e"\'&';

test('makes control characters visible in terminals', () => {
  expect(escapeForTerminal('a\u001b[2Jb\r\u009bc\u202ed')).toBe('a\\u001b[2Jb\\u000d\\u009bc\\u202ed');
  expect(escapeForTerminal('two\nlines')).toBe('two\nlines');
});

test('GitHub Actions finds no command in text, also where a line is wrapped', () => {
  for (const text of ['::error::b', 'a\n  ::error file=x::b', 'a ::Stop-Commands::b', 'a ##[error]b'])
    expect(escapeForTerminal(text)).not.toMatch(/(^|\s)::\w|##\[/);
  for (const text of ['::1', '::ffff:10.0.0.1', 'std::vector::at', 'a :: b :: c'])
    expect(escapeForTerminal(text)).toBe(text);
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

test('makes control characters visible in HTML, except tabs and line breaks', () => {
  expect(escapeHtml('ä\u001b[2J\tb\r\n')).toBe('ä\\u001b[2J\tb\r\n');
});

test('keeps text inside its cell of a Markdown table', () => {
  expect(escapeMarkdown(`${evil}\n|next`)).not.toMatch(/\n|(?<!\\)[|`<>*]/);
});
