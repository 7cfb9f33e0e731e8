/** Builds the site for tests that open it in a browser. */
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../base/util/host.ts';
import { getSharedBuild } from '../testing/shared-builds.ts';

/**
 * Returns the directory of the site, which is built once per test run. Set `SITE=site` to reuse the output of
 * `npm run site` instead.
 */
export async function buildSiteForTests(): Promise<string> {
  if (process.env['SITE']) return resolve(process.env['SITE']);
  const main = join(packageRoot(), 'harness/dev/site/main.ts');
  const builds = await getSharedBuild('site', (folder) =>
    execa(process.execPath, ['--conditions=flatline-source', main, join(folder, 'site')], {
      timeout: 600_000,
    }),
  );
  return join(builds, 'site');
}
