/**
 * Replaces the generated section of a Markdown page. The section lies between the markers
 * `<!-- written by COMMAND -->` and `<!-- until here -->`. The rest of the page is maintained by hand.
 */
export function replaceGeneratedSection(page: string, command: string, part: string): string {
  const begin = `<!-- written by ${command} -->`;
  const end = '<!-- until here -->';
  const beginIndex = page.indexOf(begin);
  const endIndex = page.indexOf(end);
  if (beginIndex < 0 || endIndex < beginIndex)
    throw new Error(`the page needs the lines ${begin} and ${end}`);
  return `${page.slice(0, beginIndex)}${begin}\n${part}\n${page.slice(endIndex)}`;
}
