/** Checks that links to the manual of a released version still lead somewhere, on GitHub and on the site. */
import { expect, test } from 'vitest';
import { repoPathToSitePath } from './site/addresses.ts';
import { renderMarkdownPage } from './site/markdown.ts';
import { readGuideText } from './testing/guides.ts';

/** Each line has the path of a released page, and then the anchors of its sections. */
const RELEASED_PAGES = readGuideText('harness/dev/testdata/released-links.txt')
  .trim()
  .split('\n')
  .map((line) => {
    const [page = '', ...anchors] = line.trim().split(' ');
    return { page, anchors };
  });

// The site derives its anchors as GitHub does. If a section moves, end its old page with a line such as:
// Moved: <a id="old-anchor"></a>[Title](new-page.md#anchor)
test.each(RELEASED_PAGES)('$page keeps its released anchors', ({ page, anchors }) => {
  const { html } = renderMarkdownPage(readGuideText(page), (target) => target);
  expect(repoPathToSitePath(page)).toBeDefined();
  expect(anchors.filter((anchor) => !html.includes(` id="${anchor}"`))).toEqual([]);
});
