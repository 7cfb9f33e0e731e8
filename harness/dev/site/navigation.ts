/** The navigation of the site. It follows docs/README.md, so that the pages of the manual are listed in one place. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';
import { siteAddress } from './addresses.ts';

export interface SiteLink {
  readonly title: string;
  /** From the folder of the site. */
  readonly path: string;
}

export interface ManualSection {
  readonly title: string;
  readonly pages: readonly SiteLink[];
}

export interface HeaderEntry extends SiteLink {
  /** Whether the entry is marked as current on a page. */
  covers(path: string): boolean;
}

const INDEX = 'docs/README.md';
/** The header has room for this many pages of a section that is not collapsed into one entry. */
const PAGES_IN_HEADER = 2;
/** These pages are generated for the site, so the manual does not list them. */
const SITE_ONLY: readonly SiteLink[] = [
  { title: 'Systems', path: 'systems/index.html' },
  { title: 'Standings', path: 'standings.html' },
];

export function readManual(): ManualSection[] {
  return sectionsIn(readFileSync(join(packageRoot(), INDEX), 'utf8'));
}

/** Each heading of the index, with the pages in the first column of its table. */
export function sectionsIn(index: string): ManualSection[] {
  const [, ...sections] = index.split(/^## /m);
  return sections.map((section) => {
    const rows = [...section.matchAll(/^\| \[([^\]]+)\]\(([^)#]+)/gm)];
    return {
      title: section.slice(0, section.indexOf('\n')),
      pages: rows.map(([, title, target]) => ({ title: title!, path: addressOf(target!) })),
    };
  });
}

function addressOf(target: string): string {
  const address = siteAddress(posix.join(posix.dirname(INDEX), target));
  if (address === undefined) throw new Error(`${INDEX} lists ${target}, which is not a page of the site`);
  return address;
}

/** The manual in its order, then the pages that only the site has. Sections such as "Guides: tune timeouts" share one entry. */
export function headerEntries(manual: readonly ManualSection[]): HeaderEntry[] {
  const groups = Map.groupBy(manual, ({ title }) => title.split(':')[0]!);
  const entries = [...groups].flatMap(([title, sections]) => entriesOf(title, sections));
  return [...entries, ...SITE_ONLY.map(entryForPage)];
}

function entriesOf(title: string, sections: readonly ManualSection[]): HeaderEntry[] {
  const pages = sections.flatMap((section) => section.pages);
  const isListed = (path: string): boolean => pages.some((page) => page.path === path);
  if (sections.length > 1) {
    const index = siteAddress(INDEX)!;
    return [{ title, path: index, covers: (path) => path === index || isListed(path) }];
  }
  const ownIndex = pages.find((page) => page.title === title);
  if (!ownIndex) return pages.slice(0, PAGES_IN_HEADER).map(entryForPage);
  // docs/reference/cli.md is published as reference-cli.html
  const prefix = ownIndex.path.replace(/\.html$/, '-');
  return [{ ...ownIndex, covers: (path) => isListed(path) || path.startsWith(prefix) }];
}

/** The index of a directory covers all pages in it. */
function entryForPage(page: SiteLink): HeaderEntry {
  const start = page.path.replace(/index\.html$/, '');
  return { ...page, covers: (path) => path.startsWith(start) };
}
