/** The simulation relies on internals of Node.js, so it is tested on the oldest and the newest release. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { installReleases, linkReleases } from '../../../dev/corpus/packages.ts';
import { readLatestResult, SINGLE_JOB_FLAGS } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';

const NODE_PACKAGE = `node-linux-${process.arch}`;
const SCENARIOS = ['silent', 'slow-upload', 'client-stall', 'reconnect'];

async function simulate(node: string): Promise<string> {
  const cwd = createTestFolder();
  copyFileSync(join(packageRoot(), 'harness/dev/testing/subjects/heartbeat.js'), join(cwd, 'heartbeat.mjs'));
  const flatline = ['--conditions=flatline-source', join(packageRoot(), 'harness/app/cli/bin.ts')];
  const flags = ['--system', './heartbeat.mjs:onlyPongsCount=false|true', '--simulate', '--out', 'out'];
  const reporters = ['--reporter', 'json', '--reporter', 'csv'];
  const args = ['run', ...SCENARIOS, ...flags, ...reporters, ...SINGLE_JOB_FLAGS];
  const { exitCode, stderr } = await execa(node, [...flatline, ...args], { cwd, reject: false });
  expect(exitCode, stderr).toBe(1);
  const { id, scenarios } = readLatestResult(cwd);
  const failed = scenarios.filter(({ checks }) => checks.some(({ verdict }) => verdict === 'fail'));
  expect(failed.map(({ name }) => name)).toEqual(['slow-upload']);
  return readFileSync(join(cwd, 'out/latest/metrics.csv'), 'utf8').replaceAll(id, '');
}

let pinnedMetrics: Promise<string> | undefined;

for (const version of ['26.15.0']) {
  test.skipIf(process.platform !== 'linux')(`Node.js ${version} gives the same metrics`, async () => {
    const release = { [NODE_PACKAGE]: version };
    const folder = createTestFolder();
    linkReleases(await installReleases([release]), release, folder);
    const node = join(folder, 'node_modules', NODE_PACKAGE, 'bin/node');
    const metrics = await simulate(node);
    pinnedMetrics ??= simulate(process.execPath);
    expect(metrics).toBe(await pinnedMetrics);
  });
}
