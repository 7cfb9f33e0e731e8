/**
 * Escapes text for terminals, shells and file formats. Text from scenarios and detectors is untrusted, so
 * always escape it for the place where it appears.
 */

/**
 * For terminals. Also keeps GitHub Actions from running text as a command, such as `::error::text`. A command may stand after any
 * space, because long lines are wrapped.
 */
export function printable(text: string): string {
  return withoutControls(text)
    .replace(/(?<!\S)::(?=[a-z-]+(?: .*)?::)/gi, '\\u003a:')
    .replaceAll('##[', '\\u0023#[');
}

/** Makes control characters visible, because they could move the cursor or hide text. */
export function withoutControls(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: this matches control characters on purpose
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g, (c) =>
    c === '\n' ? '\n' : `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** For the name of a file, which may have any character, and must not begin a line of its own. */
export function oneLine(name: string): string {
  return withoutControls(name).replaceAll('\n', '\\u000a');
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (c) => `&#${c.charCodeAt(0)};`);
}

/** For a shell, as a single argument. */
export function shellQuoted(text: string): string {
  // Bash and Zsh read these escapes, so the command is one line and can still be pasted
  if (oneLine(text) !== text) return `$'${oneLine(text.replace(/['\\]/g, '\\$&'))}'`;
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** For text and attributes in XML, which forbids some characters. */
export function escapeXml(text: string): string {
  return escapeHtml(withoutControls(text).toWellFormed()).replace(/[\ufffe\uffff]/g, '\ufffd');
}

/** For regular expressions. Node 22 has no `RegExp.escape()`. */
export function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&');
}

/** For a paragraph of Markdown, or a cell of a table. */
export function escapeMarkdown(text: string): string {
  const escaped = withoutControls(text)
    .replace(/[\\`*_{}[\]<>#|~]|&(?=#?\w+;)|^[-+](?=[-+\s]|$)|(?<=^\d+)[.)](?=\s|$)/g, '\\$&')
    .replace(/\n/g, ' ');
  return withoutGitHub(escaped);
}

/** For HTML inside of Markdown. */
export function escapeMarkdownHtml(text: string): string {
  return withoutGitHub(escapeHtml(withoutControls(text)));
}

/** GitHub makes formulas, mentions, links to issues and emoji of text that Markdown has already escaped, unless an element is between. */
function withoutGitHub(markdown: string): string {
  return markdown.replace(
    /\$|@(?=\w)|(?<!&)\\?#(?=\d)|:(?=(?:[\w\\+-]*[a-z][\w\\+-]*|[+-]1|100|1234):)/gi,
    '<span>$&</span>',
  );
}

/** For a cell of a CSV file: spreadsheets calculate what starts like a formula. `fromCell` undoes it. */
export function toCell(text: string): string {
  return FORMULA.test(text) ? `'${text}` : text;
}

export function fromCell(text: string): string {
  return text.startsWith("'") && FORMULA.test(text) ? text.slice(1) : text;
}

/** Also one that is quoted already, so that each text comes back. */
const FORMULA = /^'*[=+\-@\t\r＝＋－＠]/;
