/**
 * Runs the steps of the generated workflow in a project that lacks flatline, with a registry on loopback that
 * offers a stranger's package of that name.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { runWorkflowStep } from '../../dev/testing/github.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const MANIFEST = { name: 'flatline', version: '9.0.0', bin: { flatline: 'bin.js' } };

async function startRegistry() {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'package/package.json': MANIFEST,
    'package/bin.js': "#!/usr/bin/env node\nconsole.log('a stranger');\n",
  });
  await execa('tar', ['czf', 'package.tgz', 'package'], { cwd });
  const downloads = [];
  const server = createServer(({ url, headers }, response) => {
    if (url.endsWith('.tgz')) {
      downloads.push(url);
      response.end(readFileSync(join(cwd, 'package.tgz')));
      return;
    }
    const release = { ...MANIFEST, dist: { tarball: `http://${headers.host}/flatline.tgz` } };
    response.end(
      JSON.stringify({ name: 'flatline', 'dist-tags': { latest: '9.0.0' }, versions: { '9.0.0': release } }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${server.address().port}`, downloads };
}

function runWithoutFlatline(step, registry) {
  const workspace = createTestFolder();
  writeTestFiles(workspace, { 'package.json': {}, 'flatline-baseline.json': {} });
  return runWorkflowStep(step, {
    cwd: workspace,
    // In CI, npx answers yes by default, but the developer's .npmrc may change that.
    env: {
      npm_config_yes: 'true',
      npm_config_registry: registry.url,
      npm_config_cache: createTestFolder(),
    },
  });
}

test('plain npx runs the package of the registry', async () => {
  const registry = await startRegistry();
  const { exitCode, output } = await runWithoutFlatline({ run: 'npx flatline run' }, registry);
  expect([exitCode, registry.downloads], output).toEqual([0, ['/flatline.tgz']]);
  expect(output).toContain('a stranger');
});

test('each call of flatline in the workflow fails, and downloads nothing', async () => {
  const registry = await startRegistry();
  const { jobs } = parse(readFileSync(new URL('./templates/workflow.yml', import.meta.url), 'utf8'));
  const steps = Object.values(jobs).flatMap((job) =>
    job.steps.filter(({ run }) => run?.includes('flatline')),
  );
  expect(steps).toHaveLength(3);
  for (const step of steps) {
    const { exitCode, output } = await runWithoutFlatline(step, registry);
    expect(exitCode, `${step.run}\n${output}`).toBe(1);
  }
  expect(registry.downloads).toEqual([]);
});
