/** Which files of the repository are pages of the site, and at which addresses. */
import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';

/** The names of the Markdown files in a directory of docs/. */
export function markdownIn(folder: string): string[] {
  return readdirSync(join(packageRoot(), 'docs', folder)).filter((name) => name.endsWith('.md'));
}

/** Pages of the repository outside docs/, and those in its folders. */
const others = (): string[] => [
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  'docker/README.md',
  ...markdownIn('reference').map((name) => `docs/reference/${name}`),
  ...markdownIn('evidence').map((name) => `docs/evidence/${name}`),
  ...markdownIn('decisions').map((name) => `docs/decisions/${name}`),
];

/** Every Markdown file that the site publishes beside the tutorial. */
export function manualFiles(): string[] {
  return ['README.md', ...markdownIn('.').map((name) => `docs/${name}`), ...others()];
}

/** Where a file of the repository is on the site; undefined if it is no page. */
export function siteAddress(file: string): string | undefined {
  if (file === 'README.md') return 'guides/overview.html';
  if (file === 'docs/README.md') return 'guides/index.html';
  if (file === 'docs/learn/README.md') return 'learn/index.html';
  if (/^docs\/(learn\/)?[^/]+$/.test(file))
    return file
      .replace(/^docs\/(?!learn\/)/, 'guides/')
      .replace(/^docs\//, '')
      .replace(/\.md$/, '.html');
  if (!others().includes(file)) return undefined;
  return `guides/${file
    .replace(/^docs\//, '')
    .replace(/\/?README\.md$|\.md$/, '')
    .replaceAll('/', '-')
    .toLowerCase()}.html`;
}

/** undefined if nothing on the site can be linked, so that the words stay without a link. */
export function siteLink(from: string, target: string): string | undefined {
  if (/^[a-z]+:|^#/.test(target)) return target;
  const [path, anchor] = target.split('#', 2);
  const address = siteAddress(posix.join(posix.dirname(from), path!));
  if (address === undefined) return undefined;
  return `${posix.relative(posix.dirname(siteAddress(from)!), address)}${anchor === undefined ? '' : `#${anchor}`}`;
}
