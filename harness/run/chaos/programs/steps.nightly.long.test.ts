/** A fault at each step finds a bug whatever the interval. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { expectStaleTimerFound, FLAGS } from '../../../dev/testing/stale-feed.ts';

test.each(['200ms', '1s', '30s', '60s'])(
  'a stale timer is found at an interval of %s',
  expectStaleTimerFound,
);

test('a client that replaces its socket without down() has no unreached steps', async () => {
  const cwd = createTestFolder();
  const template = readFileSync(new URL('../../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
  const source = template.replace(
    'handleConnection(socket, context, settings);\n    socket.on',
    "handleConnection(socket, { up: () => context.up('session'), down() {} }, settings);\n    socket.on",
  );
  expect(source).toContain('session');
  writeTestFiles(cwd, { 'it.mjs': source });
  await flatline(['run', 'reconnect-steps', '--trials', '1', '--system', './it.mjs:interval=5s', ...FLAGS], {
    cwd,
  });
  expect(readLatestResult(cwd).scenarios[0].warnings).toEqual([]);
});
