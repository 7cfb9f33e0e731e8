/**
 * Tests Ctrl-C while a child process is starting, which is the only time when the signal also reaches the
 * child. Here, the child sends the signal to itself and to flatline.
 */
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { spawnFlatline } from '../../dev/testing/cli.ts';
import { buildLiveScenarioYaml } from '../../dev/testing/live-runs.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { createPythonClusterProject } from '../../dev/testing/python-cluster.ts';
import { checkSandboxSupport } from '../programs/real/sandbox-problem.ts';
import { which } from './executables.ts';
import { TOXIPROXY_VERSION } from './live/toxiproxy/install.ts';

const CTRL_C = 'kill -INT $PPID $$';
const RUN = ['run', 'long.yaml'];
const OUTAGE = ['outage', '--write', 'true', '--ok', '.*', '--break', 'true'];

function script(name: string, ...lines: string[]): { folder: string; path: string } {
  const folder = createTestFolder();
  const path = join(folder, name);
  writeFileSync(path, ['#!/bin/sh', ...lines, ''].join('\n'), { mode: 0o755 });
  return { folder, path };
}

async function expectInterrupted(args: string[], env: Record<string, string>, cwd = createTestFolder()) {
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('40s'));
  const { exitCode, stderr } = await spawnFlatline(args, { cwd, env });
  expect(stderr).toContain('press Ctrl-C again');
  // The run has no result, so it reports the interruption and no other error.
  expect(stderr.replace(/.*\[interrupted\]/, '')).not.toMatch(/error|failed/i);
  expect(exitCode).toBe(130);
}

test.each([
  ['reaper-process', RUN],
  ['reaper-process', OUTAGE],
  ['changes-process', OUTAGE],
])('while %s starts, in %j', async (program, args) => {
  const folder = createTestFolder();
  const early = join(folder, 'early.cjs');
  writeFileSync(
    early,
    `const fs = require('node:fs');
    const once = __dirname + '/struck';
    if (process.argv[1]?.includes('${program}') && !fs.existsSync(once)) {
      fs.writeFileSync(once, '');
      for (const pid of [process.ppid, process.pid]) process.kill(pid, 'SIGINT');
    }`,
  );
  await expectInterrupted(args, { NODE_OPTIONS: `--require ${early}` });
});

test('while Toxiproxy starts', async () => {
  const version = `[ "$1" = -version ] && echo version ${TOXIPROXY_VERSION} && exit`;
  const { path } = script('toxiproxy-server', version, CTRL_C);
  await expectInterrupted(RUN, { TOXIPROXY_BIN: path, TOXIPROXY_URL: '' });
});

test.skipIf(await checkSandboxSupport()).each([
  ['is tried', '*true'],
  ['of a trial starts', '*/lab.*'],
])('while the sandbox %s', async (_, command) => {
  const strike = `case "$*" in ${command}) ${CTRL_C};; esac`;
  const { folder } = script('setpriv', strike, `exec ${await which('setpriv')} "$@"`);
  const PATH = `${folder}${delimiter}${process.env['PATH']}`;
  await expectInterrupted(
    ['run', 'crash', '--system', './members.ts'],
    { PATH },
    createPythonClusterProject(),
  );
});
