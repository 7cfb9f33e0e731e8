/** Checks the links between the site's pages. */
import { posix } from 'node:path';
import type { BuiltSitePage } from './pages.ts';

/**
 * Returns each internal link whose page or anchor does not exist, as "page: href".
 * @param downloads the site's files that are not pages, which are valid targets too
 */
export function findBrokenSiteLinks(pages: readonly BuiltSitePage[], downloads: readonly string[]): string[] {
  const ids = new Map(
    pages.map(({ path, html }) => [path, new Set([...html.matchAll(/\bid="([^"]+)"/g)].map(([, id]) => id))]),
  );
  return pages.flatMap(({ path, html }) =>
    [...html.matchAll(/<a href="([^"]+)"/g)].flatMap(([, href]) => {
      if (/^[a-z]+:/.test(href!)) return [];
      const [file, anchor] = href!.split('#', 2);
      const target = file ? posix.join(posix.dirname(path), file) : path;
      if (downloads.includes(target)) return [];
      const targetIds = ids.get(target);
      return targetIds && (!anchor || targetIds.has(decodeURIComponent(anchor))) ? [] : [`${path}: ${href}`];
    }),
  );
}
