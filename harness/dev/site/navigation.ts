/**
 * Builds the site's navigation from docs/README.md, so that the pages of the manual are listed in one place.
 */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';
import { repoPathToSitePath } from './addresses.ts';

export interface SiteLink {
  readonly title: string;
  /** The page's path, relative to the root of the site. */
  readonly path: string;
}

export interface ManualSection {
  readonly title: string;
  readonly pages: readonly SiteLink[];
}

export interface SiteHeaderLink extends SiteLink {
  /** Returns whether this entry is highlighted as current on the page at `path`. */
  covers(path: string): boolean;
}

const INDEX = 'docs/README.md';
/**
 * How many pages from one section of docs/README.md get a link in the site's header. Does not apply to a
 * section that has a single link to its index page.
 */
const MAX_HEADER_PAGES_PER_SECTION = 2;
/** Pages that are generated for the site, and that docs/README.md therefore does not list. */
const SITE_ONLY: readonly SiteLink[] = [
  { title: 'Playground', path: 'index.html#playground' },
  { title: 'Systems', path: 'systems/index.html' },
  { title: 'Standings', path: 'standings.html' },
];

export function readManualSections(): ManualSection[] {
  return parseManualSections(readFileSync(join(packageRoot(), INDEX), 'utf8'));
}

/** Parses docs/README.md into one section per heading, with the pages from the first column of its table. */
export function parseManualSections(index: string): ManualSection[] {
  const [, ...sections] = index.split(/^## /m);
  return sections.map((section) => {
    const rows = [...section.matchAll(/^\| \[([^\]]+)\]\(([^)#]+)/gm)];
    return {
      title: section.slice(0, section.indexOf('\n')),
      pages: rows.map(([, title, target]) => ({ title: title!, path: requireSiteAddress(target!) })),
    };
  });
}

function requireSiteAddress(target: string): string {
  const address = repoPathToSitePath(posix.join(posix.dirname(INDEX), target));
  if (address === undefined) throw new Error(`${INDEX} lists ${target}, which is not a page of the site`);
  return address;
}

/**
 * Returns the links of the site's header: the manual in its own order, then the site-only pages. Sections
 * with a common prefix, such as "Guides: tune timeouts", share one entry.
 */
export function buildSiteHeaderLinks(manual: readonly ManualSection[]): SiteHeaderLink[] {
  const groups = Map.groupBy(manual, ({ title }) => title.split(':')[0]!);
  const entries = [...groups].flatMap(([title, sections]) => buildGroupEntries(title, sections));
  return [...entries, ...SITE_ONLY.map(entryForPage)];
}

function buildGroupEntries(title: string, sections: readonly ManualSection[]): SiteHeaderLink[] {
  const pages = sections.flatMap((section) => section.pages);
  const isListed = (path: string): boolean => pages.some((page) => page.path === path);
  if (sections.length > 1) {
    const index = repoPathToSitePath(INDEX)!;
    return [{ title, path: index, covers: (path) => path === index || isListed(path) }];
  }
  const ownIndex = pages.find((page) => page.title === title);
  if (!ownIndex) return pages.slice(0, MAX_HEADER_PAGES_PER_SECTION).map(entryForPage);
  // A section's pages share the file name prefix of its index page. For example, docs/reference/cli.md is
  // published as reference-cli.html.
  const prefix = ownIndex.path.replace(/\.html$/, '-');
  return [{ ...ownIndex, covers: (path) => isListed(path) || path.startsWith(prefix) }];
}

/**
 * Builds the header link for one page. A link to an index.html is highlighted on every page in its directory.
 */
function entryForPage(page: SiteLink): SiteHeaderLink {
  const start = page.path.replace(/index\.html$/, '');
  return { ...page, covers: (path) => path.startsWith(start) };
}
