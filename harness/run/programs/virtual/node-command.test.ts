import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseNodeCommand, resolveMainFile } from './node-command.ts';

test.each([
  [['node', 'a.js', '--port', '1'], 'a.js', ['--port', '1']],
  [[process.execPath, '--no-warnings', '--', '/srv/a b.js'], '/srv/a b.js', []],
  [['/usr/bin/nodejs', 'a.js', '$HOME'], 'a.js', ['$HOME']],
  [' node  a.js {host} {interval:s}\n', 'a.js', ['{host}', '{interval:s}']],
  [`exec node "a b.js" --name='$x "y"' ''`, 'a b.js', ['--name=$x "y"', '']],
])('%j runs a file', (command, file, args) => {
  expect(parseNodeCommand(command, 'n1')).toEqual({ file, args, environment: {} });
});

test('the variables of a shell command override those of the system', () => {
  const { environment, args } = parseNodeCommand('A="1 2" node a.js C=4', 'n1', { A: '0', B: '3' });
  expect(environment).toEqual({ A: '1 2', B: '3' });
  expect(args).toEqual(['C=4']);
});

test.each([
  [['python3', 'a.py'], 'python3'],
  [['npx', 'tsx', 'a.ts'], 'npx'],
  [['node', '--import', 'tsx', 'a.ts'], '--import'],
  [['node', '-e', '1'], 'flag -e'],
  [['node'], 'no file'],
  ['NODE_OPTIONS="--no-warnings --require=x" node a.js', '--require=x'],
  ['node a.js | tee log', 'shell'],
  ['node a.js "$PORT"', 'shell'],
  ['node a.js\nnode b.js', 'shell'],
  ['node "a.js', 'shell'],
])('%j is refused by name', (command, name) => {
  expect(() => parseNodeCommand(command, 'n1')).toThrow(
    expect.objectContaining({ code: 'unsupported', message: expect.stringContaining(name) }),
  );
});

test('the main file is found as Node.js finds it', () => {
  const top = join(import.meta.dirname, '../../../..');
  const resolveFile = (file: string): string => resolveMainFile({ file, args: [], environment: {} }, top);
  expect(resolveFile('package')).toBe(join(top, 'package.json'));
  expect(resolveFile('missing.js')).toBe(join(top, 'missing.js'));
});

test('a backslash is part of a path only on Windows', () => {
  const file = String.raw`C:\Users\RUNNER~1\a.js`;
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('linux');
  onTestFinished(() => platform.mockRestore());
  expect(() => parseNodeCommand(`node ${file}`, 'n1')).toThrow('shell');
  platform.mockReturnValue('win32');
  expect(parseNodeCommand(`node ${file} "${file}"`, 'n1')).toEqual({ file, args: [file], environment: {} });
});
