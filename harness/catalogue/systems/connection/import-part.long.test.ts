import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeFilesAtomically } from '../../../base/util/files.ts';
import { findLoadingScope } from '../../../base/util/loading/loading-scope.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { run } from '../../../index.ts';
import { loadSystem } from '../model/load.ts';

const SERVER = `import { createServer } from 'node:net';
export const settings = { interval: 1000, timeout: 1000 };
export const watchers = ['client'];
export const server = ({ host, port }) => new Promise((listening) => {
  createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(port, host, listening);
});`;

/** The enum takes more lines once it is compiled. `tolerance` is the silence that the client allows. */
const createFeed = (tolerance: number): string => `import { connect } from 'node:net';
enum Timing { Interval = 1000, Tolerance = ${tolerance} }
let instances = 0;
export function open({ host, port, up, down }) {
  if (++instances > 1) throw new Error('the module is shared');
  const socket = connect(port, host, () => up(socket)).on('error', () => {});
  const giveUp = () => down(socket.destroy());
  const deadline = setTimeout(giveUp, Timing.Tolerance);
  socket.on('data', () => deadline.refresh());
  setInterval(() => socket.write('ping'), Timing.Interval);
}`;

function writeProject(feed: string): string {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'chat.tsx': "export * from './server';\nexport { open as client } from '@/feed';",
    'server.js': SERVER,
    'tsconfig.json': { compilerOptions: { paths: { '@/*': ['./src/*'] } } },
    'src/feed.ts': feed,
  });
  return cwd;
}

const RUN = ['run', 'idle', '--system', './chat.tsx'];

test('a failure names the original line, and the next run sees the fix', async () => {
  const cwd = writeProject(createFeed(500));
  const broken = await flatline([...RUN, '--simulate'], { cwd });
  expect(broken.stdout).toMatch(/❯ src\/feed\.ts:8:20\n/);
  expect(broken.exitCode).toBe(1);

  writeTestFiles(cwd, { 'src/feed.ts': createFeed(2000) });
  const healthy = await flatline([...RUN, '--simulate', '--trials', '2'], { cwd });
  expect(healthy.exitCode, healthy.stdout + healthy.stderr).toBe(0);
});

test.each([[['--simulate']], [[]]])('an error names the original line, with the flags %j', async (flags) => {
  const cwd = writeProject("enum A { B, C }\nexport function open() {\n  throw new Error('oops');\n}");
  const { stderr } = await flatline([...RUN, ...flags], { cwd });
  expect(stderr).toMatch(/the client failed: oops.*\n {2}at: \S*src\/feed\.ts:3:9$/m);
});

test('the server and the page evaluate only their own imports', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'chat.mjs': `import { title } from './page.js';
      import { host } from './host.js';
      export const environment = 'browser';
      export const settings = { interval: 1000, timeout: 1000 };
      export const server = () => host;
      export const client = () => title;`,
    'page.js': 'export const title = window.document.title;',
    'host.js': "import { hostname } from 'node:os'; export const host = hostname();",
  });
  const { system } = await loadSystem('./chat.mjs', cwd);
  expect(system.connection?.setup?.environment).toBe('browser');
});

test('an environment that is not written in the file itself is an error', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'chat.mjs': `${SERVER}\nconst environment = 'browser', client = () => {};\nexport { environment, client };`,
  });
  await expect(loadSystem('./chat.mjs', cwd)).rejects.toMatchObject({
    details: { code: 'invalid-file', fix: expect.stringContaining("export const environment = 'browser'") },
  });
});

test('a run keeps its bundle in private, names missing variables, and leaves nothing behind', async () => {
  const cwd = writeProject(
    `${createFeed(2000)}\nconst { MODE, VITE_A } = import.meta.env; import.meta.env.VITE_B;`,
  );
  const seen = { line: '', folder: '', mode: 0 };
  const log = (line) => {
    if (!line.includes('import.meta.env')) return;
    const folder = findLoadingScope()!.folder!;
    Object.assign(seen, { line, folder, mode: statSync(folder).mode & 0o777 });
    writeTestFiles(cwd, { 'src/feed.ts': createFeed(500) });
  };
  const { passed } = await run({ scenario: 'idle', system: join(cwd, 'chat.tsx'), simulate: true, log });
  expect(seen.line).toContain('no value for VITE_A, VITE_B,');
  expect([passed, seen.mode, existsSync(seen.folder)]).toEqual([true, 0o700, false]);
});

test('a file that Node.js loads itself gets its .env, and an edit invalidates the run', async () => {
  const cwd = createTestFolder();
  const feed = createFeed(0).replace(
    /enum .*/,
    `process.loadEnvFile(new URL('.env', import.meta.url));
    const Timing = { Interval: 1000, Tolerance: Number(process.env.TOLERANCE ?? 500) };`,
  );
  writeTestFiles(cwd, {
    'chat.mjs': `${SERVER}\nexport { open as client } from './feed.mjs';`,
    'feed.mjs': feed,
    '.env': 'TOLERANCE=2000',
  });
  const runAndSave = async (text) => {
    const onProgress = () => writeFilesAtomically(cwd, { 'feed.mjs': text });
    const { passed, json } = await run({
      scenario: 'idle',
      system: join(cwd, 'chat.mjs'),
      simulate: true,
      onProgress,
    });
    return [passed, json.scenarios[0].invalid];
  };
  expect(await runAndSave(feed)).toEqual([true, []]);
  expect(await runAndSave(`${feed}\n`)).toEqual([false, [expect.stringContaining('feed.mjs changed')]]);
});
