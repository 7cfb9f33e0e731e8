/** Opens generated pages in Chromium, from file://. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { afterAll, beforeAll, describe } from 'vitest';
import { createTestFolder } from './projects.ts';

const executablePath =
  process.env['CHROMIUM'] ??
  ['/usr/bin/chromium', '/usr/bin/google-chrome'].find((path) => existsSync(path)) ??
  '';

type OpenedPage = ReturnType<typeof openPage>;
type Options = { readonly scripts: boolean };
type OpenHtml = (html: string, colorScheme?: 'light' | 'dark', options?: Options) => OpenedPage;
/** Opens a page of a built site. A request for anything outside the site is reported as a problem. */
export type VisitSite = (site: string, path: string, options?: Options) => OpenedPage;

/**
 * Defines a test suite whose tests get functions that open pages in Chromium. The suite is skipped if
 * Chromium is not installed.
 */
export function describeInChromium(tests: (open: OpenHtml, visit: VisitSite) => void): void {
  describe.skipIf(!existsSync(executablePath))(
    'in Chromium (skipped unless it is at /usr/bin/chromium or $CHROMIUM)',
    { timeout: 180_000 },
    () => {
      let browser: Browser;
      beforeAll(async () => {
        const quiet = [
          '--no-sandbox',
          '--disable-gpu',
          '--disable-background-networking',
          '--disable-component-update',
          '--disable-sync',
          '--no-first-run',
        ];
        browser = await chromium.launch({ executablePath, args: quiet });
      }, 60_000);
      afterAll(() => browser.close());
      tests(
        (html, colorScheme = 'light', { scripts } = { scripts: true }) => {
          const file = join(createTestFolder(), 'page.html');
          writeFileSync(file, html);
          return openPage(browser, file, file, colorScheme, scripts);
        },
        (site, path, { scripts } = { scripts: true }) =>
          openPage(browser, join(site, path), `${site}/`, 'light', scripts),
      );
    },
  );
}

/**
 * Opens a file in a new tab. The returned `problems` collect console messages, uncaught errors, and requests
 * outside the `allowed` path.
 */
async function openPage(
  browser: Browser,
  file: string,
  allowed: string,
  colorScheme: 'light' | 'dark',
  scripts: boolean,
) {
  const viewport = { width: 1200, height: 600 };
  const page = await browser.newPage({ colorScheme, viewport, javaScriptEnabled: scripts });
  const problems: string[] = [];
  page.on('console', (message) => problems.push(message.text()));
  page.on('pageerror', (error) => problems.push(error.message));
  page.on('request', (request) => {
    if (!request.url().startsWith(pathToFileURL(allowed).href) && !/^(data|blob):/.test(request.url()))
      problems.push(`request for ${request.url()}`);
  });
  await page.goto(pathToFileURL(file).href);
  return { page, problems };
}
