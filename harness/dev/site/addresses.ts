/** Maps the Markdown files of the repository to their addresses on the site. */
import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';

/** Lists the names of the Markdown files in a subdirectory of docs/. */
export function listDocsMarkdownFiles(folder: string): string[] {
  return readdirSync(join(packageRoot(), 'docs', folder)).filter((name) => name.endsWith('.md'));
}

/**
 * Lists the published files that are outside docs/ or in its reference, evidence and decisions directories.
 */
const listOtherPublishedFiles = (): string[] => [
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  'docker/README.md',
  ...listDocsMarkdownFiles('reference').map((name) => `docs/reference/${name}`),
  ...listDocsMarkdownFiles('evidence').map((name) => `docs/evidence/${name}`),
  ...listDocsMarkdownFiles('decisions').map((name) => `docs/decisions/${name}`),
];

/** Lists every Markdown file that the site publishes, apart from the tutorial. */
export function listManualMarkdownFiles(): string[] {
  return [
    'README.md',
    ...listDocsMarkdownFiles('.').map((name) => `docs/${name}`),
    ...listOtherPublishedFiles(),
  ];
}

/** Returns the site path of a repository file, or undefined if the file is not published as a page. */
export function repoPathToSitePath(file: string): string | undefined {
  if (file === 'README.md') return 'guides/overview.html';
  if (file === 'docs/README.md') return 'guides/index.html';
  if (file === 'docs/learn/README.md') return 'learn/index.html';
  if (/^docs\/(learn\/)?[^/]+$/.test(file))
    return file
      .replace(/^docs\/(?!learn\/)/, 'guides/')
      .replace(/^docs\//, '')
      .replace(/\.md$/, '.html');
  if (!listOtherPublishedFiles().includes(file)) return undefined;
  return `guides/${file
    .replace(/^docs\//, '')
    .replace(/\/?README\.md$|\.md$/, '')
    .replaceAll('/', '-')
    .toLowerCase()}.html`;
}

/**
 * Rewrites a Markdown link in the file `from` for the site. Returns undefined if the target is not published,
 * in which case the link is rendered as plain text.
 */
export function rewriteLinkForSite(from: string, target: string): string | undefined {
  if (/^[a-z]+:|^#/.test(target)) return target;
  const [path, anchor] = target.split('#', 2);
  const address = repoPathToSitePath(posix.join(posix.dirname(from), path!));
  if (address === undefined) return undefined;
  return `${posix.relative(posix.dirname(repoPathToSitePath(from)!), address)}${anchor === undefined ? '' : `#${anchor}`}`;
}
