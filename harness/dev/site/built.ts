/** Builds the site for tests that open it in a browser. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';

/**
 * Builds the site in a temporary directory and returns its path. Set `SITE=site` to reuse the output of `npm
 * run site` instead.
 */
export async function buildSiteForTests(): Promise<string> {
  if (process.env['SITE']) return resolve(process.env['SITE']);
  const site = mkdtempSync(join(tmpdir(), 'flatline-site-'));
  afterAll(() => rmSync(site, { recursive: true, force: true }));
  const main = join(packageRoot(), 'harness/dev/site/main.ts');
  await execa(process.execPath, ['--conditions=flatline-source', main, site], { timeout: 240_000 });
  return site;
}
