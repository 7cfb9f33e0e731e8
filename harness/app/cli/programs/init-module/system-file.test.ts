import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { assertFileFinished } from '../../../../catalogue/systems/connection/unfinished.ts';
import { flatline } from '../../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { renderSystemFile } from './system-file.ts';

const FEED = `export interface Options {}
export enum State { Open }
export class Feed {
  constructor(private url: string, options?: Options) {}
  private open() {}
  connect(token: string) {}
  disconnect = () => {};
}`;

function render(name: string, source: string): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { [name]: source });
  return renderSystemFile(join(folder, name), folder);
}

const init = (cwd: string, module: string) =>
  flatline(['init', '--connection', module, '--no-install'], { cwd });

test('a class gets a short file, which says what is left to do', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'src/feed.ts': FEED });
  expect((await init(cwd, 'src/feed.ts')).exitCode).toBe(0);
  const file = join(cwd, 'heartbeat.mjs');
  expect(readFileSync(file, 'utf8')).toBe(`import { Feed } from './src/feed.ts';

// UNFINISHED, delete this line when done: if this code runs in a browser, uncomment the next line.
// export const environment = 'browser';

// UNFINISHED, delete this line when done: check that this starts your client as your application does.
export function client({ offer }) {
  const instance = new Feed('wss://example.com/live');
  instance.connect(/* token */ undefined);
  // UNFINISHED, delete this line when done: offer what your application usually does, such as sending a message, and any Retry button.
  // offer({ send: () => instance.send('hello') });
  return () => instance.disconnect();
}
`);
  expect(() => assertFileFinished(file)).toThrow(/line 3: if this code.*line 6: check/s);
  expect((await init(cwd, 'src/feed.ts')).stderr).toContain('[file-exists]');
});

test.each([
  ['hook.tsx', 'export const useFeed = (url: string) => <p />;', "void useFeed('wss://example.com/live')"],
  ['single.ts', `${FEED}\nexport const client = new Feed('');`, 'return () => clientOfModule.disconnect();'],
  ['open.js', 'export function format() {}\nexport default function connectFeed() {}', '  connectFeed();'],
  ['main.ts', 'export function format() {}\napp.listen(3000);', "server = () => import('./main.ts');"],
  ['start.ts', 'export function start(port: number) { app.listen(port); }', '  await start(3000);'],
  ["it's #1.cjs", '\uFEFFmodule.exports = {};\r\n', "await import('./it%27s %231.cjs');"],
])('%s gets its likely form', (name, source, expected) => {
  expect(render(name, source)).toContain(expected);
});

test.each([
  ['missing.ts', 'file-not-found'],
  ['broken.ts', 'invalid-file'],
  ['feed.py', 'invalid-file'],
])('%s is an error, and nothing is written', async (module, code) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'broken.ts': 'export class {', 'feed.py': 'pass' });
  const { exitCode, stderr } = await init(cwd, module);
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining(`[${code}]`)]);
  expect(existsSync(join(cwd, 'flatline.config.ts'))).toBe(false);
});
