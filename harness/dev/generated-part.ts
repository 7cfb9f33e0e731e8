/** Replaces the part of a page that a command writes. People write the rest. */
export function withPart(page: string, command: string, part: string): string {
  const begin = `<!-- written by ${command} -->`;
  const end = '<!-- until here -->';
  const before = page.indexOf(begin);
  const after = page.indexOf(end);
  if (before < 0 || after < before) throw new Error(`the page needs the lines ${begin} and ${end}`);
  return `${page.slice(0, before)}${begin}\n${part}\n${page.slice(after)}`;
}
