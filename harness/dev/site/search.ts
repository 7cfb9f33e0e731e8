/**
 * Builds the search index. The index is a script that loads on demand, so search also works from file: URLs.
 */
import type { BuiltSitePage } from './pages.ts';

export function buildSearchIndexScript(pages: readonly BuiltSitePage[]): string {
  const entries = pages.flatMap(({ path, title, lead, sections }) => [
    { path, title, words: lead },
    ...sections.map(({ id, title: section, words }) => ({
      path: `${path}#${id}`,
      title: section,
      page: title,
      words,
    })),
  ]);
  return `flatlineSearch(${JSON.stringify(entries).replaceAll('<', '\\u003c')});\n`;
}
