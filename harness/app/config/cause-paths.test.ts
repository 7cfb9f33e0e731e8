import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { rebaseCauseEntry } from './cause-paths.ts';

test.each([
  ['app', 'a.js', ['a.js']],
  ['app/my src', 'a.js', ['../a.js']],
  ['app/my src', 'my_src/b.js:socket-is-closed', ['b.js:socket-is-closed']],
  ['app/my src', 'both.js', ['both.js', '../both.js']],
  ['.', 'a.js', ['app/a.js']],
  ['.', 'app/a.js', ['app/a.js']],
  ['app/my src', 'ws/lib/websocket.js', ['ws/lib/websocket.js']],
  ['app/my src', 'frozen', ['frozen']],
])('in %s, %s of a config file in app matches %j', (cwd, written, expected) => {
  const root = realpathSync(createTestFolder());
  const files = ['a.js', 'both.js', 'my src/b.js', 'my src/both.js', 'frozen/c.js'];
  writeTestFiles(root, Object.fromEntries(files.map((file) => [`app/${file}`, ''])));
  const before = process.cwd();
  process.chdir(join(root, cwd));
  onTestFinished(() => process.chdir(before));
  expect(rebaseCauseEntry(`client:crash:${written}`, join(root, 'app'))).toEqual(
    expected.map((rest) => `client:crash:${rest}`),
  );
});
