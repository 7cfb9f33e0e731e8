/** Runs the `flatline watch` commands from the example deployment files, on free ports of this machine. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { packageRoot } from '../../../base/util/host.ts';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';

const HERE = '--host 127.0.0.1 --udp 0 --metrics 0 --metrics-host 127.0.0.1 --out rec'.split(' ');

test.each([
  ['watch/flatline-watch.service', (text) => /^ExecStart=flatline (.*)/m.exec(text)[1].split(' ')],
  ['watch/compose.yaml', (text) => parse(text).services.watch.command.split(' ')],
  [
    'kubernetes/watch.yaml',
    (text) => parseAllDocuments(text)[1].toJS().spec.template.spec.containers[0].args,
  ],
])('docker/%s starts a watch that records, and ends in order', async (file, argsIn) => {
  const args = argsIn(readFileSync(join(packageRoot(), 'docker', file), 'utf8'));
  const run = spawnFlatline([...args, ...HERE], { cwd: createTestFolder() });
  let said = '';
  run.stderr!.on('data', (text: Buffer) => (said += text.toString()));
  await expect.poll(() => said).toMatch(/metrics on \S+\n/);
  const metrics = await fetch(/metrics on (\S+)/.exec(said)![1]!);
  expect(await metrics.text()).toMatch(/^flatline_recording\S+ 1$/m);
  run.kill('SIGTERM');
  expect((await run).exitCode).toBe(0);
});
