import { realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { expect, onTestFinished, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { importDefaultExport, importUserModule } from '../modules.ts';
import { toWorkerRequest } from './bundle.ts';
import { hasSharedBundle, importBundle, loadBundledScript, setSharedBundleFolder } from './import-bundle.ts';

type Files = Readonly<Record<string, string>>;

function writeProject(files: Files): string {
  const folder = realpathSync(createTestFolder());
  writeTestFiles(folder, files);
  return folder;
}

async function importMain(files: Files): Promise<unknown> {
  return (await importUserModule(join(writeProject(files), Object.keys(files)[0]!))).default;
}

const JSX_RUNTIME = {
  'node_modules/view/package.json': '{}',
  'node_modules/view/jsx-runtime.js': 'exports.jsx = (type, props) => [type, props];',
};

test('a file that Node.js can load is not compiled', async () => {
  const folder = writeProject({
    'main.ts': `import { Field } from './field.ts';
      // import.meta.env.MODE
      import type { Unused } from './vite.ts';
      let typed: import('./gone').Type;
      export const bundler = 'unrelated';
      export const later = async () => await import('./field.ts');
      export default [Object.keys(new Field()), import.meta.env?.MODE];`,
    'vite.ts': 'import.meta.env.MODE;',
    'field.ts': 'export class Field { declared?: number; }',
    'tsconfig.json': '{ "compilerOptions": { "target": "es2022" } }',
  });
  const file = join(folder, 'main.ts');
  expect((await importUserModule(file)).default).toEqual([['declared'], undefined]);
  expect(hasSharedBundle({ file, target: 'node' })).toBe(false);
});

test('loads a project in the layout of Vite', async () => {
  const folder = writeProject({
    'main.mjs': "export { default } from '@/app';",
    'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
    'tsconfig.base.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    'tsconfig.app.json': `{ // Comments are allowed.
      "extends": "./tsconfig.base.json", "include": ["src"],
      "compilerOptions": { "jsx": "preserve", "jsxImportSource": "view", "useDefineForClassFields": false } }`,
    '.env': 'VITE_TOKEN=secret',
    'src/app.tsx': `import { Color, Shape, Point, Sizes } from '@/model';
      import { Counter } from './counter.js';
      import old from './old';
      import data from './data.json';
      import { shared } from 'workspace';
      import { typed } from 'typed';
      import { defineDetector } from 'flatline';
      import './theme.scss';
      import classes from './app.module.css';
      import logo from './logo.svg';
      import url from './logo.svg?url';
      import text from './logo.svg?raw';
      const shape: Shape = new Point(await Promise.resolve(1));
      export default {
        syntax: [Color.Green, Sizes.large, { ...shape }, new Counter().count(), <b id="a" />, old],
        imports: [data, shared, typed, typeof defineDetector, Object.keys(import.meta.glob('./model/*.ts'))],
        assets: [classes.title, logo, url, text],
        meta: [import.meta.env.MODE, import.meta.env.VITE_TOKEN, import.meta.url.split('/').at(-1)],
      };`,
    'src/model/index.ts': "export { Color, Shape, Point, Sizes } from './types';",
    'src/model/types.ts': `export enum Color { Red, Green }
      export interface Shape { x: number }
      export class Point { declared?: number; constructor(public x: number) {} }
      export namespace Sizes { export const large = 9; }`,
    'src/counter.ts': `const twice = (method: () => number) => () => 2 * method();
      namespace State { export let calls = 1; export const add = () => ++calls; }
      export class Counter { @twice count() { State.add(); return State.calls; } }`,
    'src/old.jsx': 'export default <i />;',
    'src/data.json': '{ "a": 1 }',
    'src/theme.scss': '$a: 1;',
    'src/app.module.css': '.title {}',
    'src/logo.svg': '<svg/>',
    'packages/workspace/package.json': '{ "main": "index.ts" }',
    'packages/workspace/index.ts': 'enum A { B = 3 } export const shared = A.B;',
    'node_modules/typed/package.json': '{ "main": "index.ts" }',
    'node_modules/typed/index.ts': 'export const typed: number = 4;',
    ...JSX_RUNTIME,
  });
  symlinkSync(join(folder, 'packages/workspace'), join(folder, 'node_modules/workspace'), 'junction');
  const module = await importUserModule(join(folder, 'main.mjs'));
  expect(module.default).toEqual({
    syntax: [1, 9, { x: 1 }, 4, ['b', { id: 'a' }], ['i', {}]],
    imports: [{ a: 1 }, 3, 4, 'function', ['./model/index.ts', './model/types.ts']],
    assets: ['title', '/assets/logo.svg', '/assets/logo.svg', '<svg/>'],
    meta: ['production', undefined, 'app.tsx'],
  });
  expect(await importUserModule(join(folder, 'main.mjs'))).toBe(module);
});

test('loads a project that tsc compiles to CommonJS, with the metadata of its decorators', async () => {
  const loaded = await importMain({
    'main.ts': `import 'metadata';
      import path = require('node:path');
      import { build, hidden } from 'dual';
      import * as callable from 'callable';
      import { Clock, Options } from 'src/clock';
      const Injectable = () => (_: unknown) => {};
      @Injectable() class Gateway { constructor(private clock: Clock, options: Options, port: number) {} }
      export default [
        Gateway.name, Gateway['design:paramtypes'].map(({ name }) => name),
        build, hidden, callable(), path.basename(__filename),
      ];`,
    'src/clock.ts': 'export class Clock {} export interface Options {}',
    'tsconfig.json': `{ "compilerOptions":
      { "module": "commonjs", "baseUrl": ".", "experimentalDecorators": true, "emitDecoratorMetadata": true } }`,
    'node_modules/metadata/index.js':
      'Reflect.metadata = (key, value) => (target) => { target[key] = value; };',
    'node_modules/callable/index.js': "module.exports = () => 'called';",
    'node_modules/dual/package.json': '{ "exports": { "import": "./a.mjs", "require": "./a.cjs" } }',
    'node_modules/dual/a.mjs': "export const build = 'module';",
    'node_modules/dual/a.cjs': "Object.assign(exports, { build: 'commonjs', hidden: 1 });",
  }).finally(() => Reflect.deleteProperty(Reflect, 'metadata'));
  expect(loaded).toEqual(['Gateway', ['Clock', 'Object', 'Number'], 'commonjs', 1, 'called', 'main.ts']);
});

test.each<[string, Files]>([
  ['import.meta.env', { 'main.mjs': 'export default () => import.meta.env.BASE_URL;' }],
  [
    'a lazy import',
    {
      'main.mjs': "export default async () => (await import('./lazy.ts')).Path.Root;",
      'lazy.ts': "export enum Path { Root = '/' }",
    },
  ],
])('compiles a file that would fail only later, for %s', async (_, files) => {
  expect(await ((await importMain(files)) as () => unknown)()).toBe('/');
});

test.each(['"useDefineForClassFields": false', '"target": "ES2020"'])(
  'class fields follow %s',
  async (option) => {
    const keys = await importMain({
      'main.ts': 'class Field { declared?: number; } export default Object.keys(new Field());',
      'tsconfig.json': `{ "compilerOptions": { ${option} } }`,
    });
    expect(keys).toEqual([]);
  },
);

test('a namespace stays one beside a method or a parameter of its name', async () => {
  const loaded = await importMain({
    'main.ts': `import * as timing from './timing';
      class Options { timing() { return timing.interval; } call(timing) { return timing(); } }
      export default new Options().timing();`,
    'timing.ts': 'export const interval = 5;',
    'tsconfig.json': '{ "compilerOptions": { "module": "commonjs" } }',
  });
  expect(loaded).toBe(5);
});

test('a computed import starts at its own module, and shares the modules of the bundle', async () => {
  const loaded = await importMain({
    'main.ts': `import { byName, byPath } from './src/load';
      import { state } from './src/state';
      export default [(await byName('en')).state === state, (await byPath('./plain.mjs')).default];`,
    'src/load.ts': `// Grüße 🌍
      export const byName = (name) => import('./lang/' + name + '.js');
      export const byPath = (path) => import(path);`,
    'src/state.ts': 'export const state = {};',
    'src/lang/en.ts': "export { state } from '../state';",
    'src/lang/de.ts': "throw new Error('not asked for');",
    'src/plain.mjs': 'export default 1;',
  });
  expect(loaded).toEqual([true, 1]);
});

test('a computed require starts at its own module, and shares the TypeScript of the bundle', async () => {
  const loaded = await importMain({
    'main.ts': "export { default } from './src/load';",
    'src/load.ts': `\uFEFF// Grüße 🌍\r
      import { basename, join } from 'path';
      import { state } from './state';
      const byName = (name) => require('./lang/' + name);
      const byFolder = (name) => require(join(__dirname, 'plugins', name));
      const byPath = (path) => require(path);
      const shadowed = (require, path) => require(path);
      export default [
        [byName('en'), byName('en.js'), byFolder('chat')].map((module) => module.state === state),
        byPath('./data.json'), byPath('near'), shadowed(String, 3), basename(require.resolve('./data')),
        require(state ? './state' : './lang/de').state === state,
      ];`,
    'src/state.ts': 'export const state = {};',
    'src/lang/en.ts': "export { state } from '../state';",
    'src/lang/de.ts': "throw new Error('not asked for');",
    'src/plugins/chat/index.ts': "export { state } from '../../state';",
    'src/data.json': '1',
    'src/node_modules/near/index.js': 'module.exports = 2;',
  });
  expect(loaded).toEqual([[true, true, true], 1, 2, '3', 'data.json', true]);
});

test.each([
  "import { EventEmitter } from 'stream'; export default () => new EventEmitter().on;",
  "import * as Emitter from 'events'; export default () => new (class extends Emitter {})().on;",
  "import * as stream from 'stream'; export default () => stream.EventEmitter;",
  "export default (name = 'events') => require(name);",
])('a single file of a CommonJS project loads: %s', async (source) => {
  const read = await importMain({
    'main.ts': source,
    'tsconfig.json': '{ "compilerOptions": { "module": "commonjs" } }',
  });
  expect((read as () => unknown)()).toBeTypeOf('function');
});

test('a page gets browser builds, the options of its file, and its workers', async () => {
  const folder = writeProject({
    'main.js': `import build from 'conditions';
      import field from 'field';
      import hook from 'compiled';
      import { readFileSync } from 'node:fs';
      import * as empty from 'analytics';
      import { name } from '~/name';
      import { mapped } from 'lib/mapped';
      export const bundler = {
        alias: { '~': './src', analytics: false },
        define: { __VERSION__: JSON.stringify('1'), __DEV__: false },
        env: { API: '/api' },
      };
      export const values = [build, field, hook(), empty.track, name, mapped, __VERSION__, __DEV__];
      export const env = [import.meta.env.API, process.env.API, process.env.NODE_ENV, process.env.PATH];
      export const start = () => new Worker(new URL('./src/worker.ts', import.meta.url));
      export const read = () => readFileSync('a');`,
    'package.json': '{ "type": "module" }',
    'jsconfig.json': '{ "compilerOptions": { "baseUrl": "src" } }',
    'src/name.ts': "export const name = 'aliased';",
    'src/lib/mapped.js': "export const mapped = 'mapped';",
    'src/worker.ts': "import { name } from '~/name'; report(name, __VERSION__);",
    'node_modules/conditions/package.json': '{ "exports": { "node": "./n.js", "browser": "./b.js" } }',
    'node_modules/conditions/b.js': "require('fs'); module.exports = 'condition';",
    'node_modules/field/package.json': '{ "main": "n.js", "browser": { "./n.js": "./b.js" } }',
    'node_modules/field/n.js': "module.exports = 'node';",
    'node_modules/field/b.js': "module.exports = 'field';",
    'node_modules/compiled/index.js': "exports.__esModule = true; exports.default = () => 'default';",
  });
  const file = join(folder, 'main.js');
  const page = await importBundle({ file, target: 'page' });
  expect(page['values']).toEqual([
    'condition',
    'field',
    'default',
    undefined,
    'aliased',
    'mapped',
    '1',
    false,
  ]);
  expect(page['env']).toEqual(['/api', '/api', 'production', undefined]);
  expect(page['read']).toThrow('node:fs is a module of Node.js');

  const worker = toWorkerRequest(join(folder, 'src/worker.ts'), file);
  expect(hasSharedBundle(worker)).toBe(true);
  const { code } = loadBundledScript(worker);
  const reported: unknown[] = [];
  compileFunction(code, ['report'])((...values: unknown[]) => reported.push(...values));
  expect(reported).toEqual(['aliased', '1']);
});

test('a bundle follows its files, except during a run', async () => {
  const folder = writeProject({
    'main.ts': "export { value } from './a';",
    'a/index.ts': 'export const value = 1;',
  });
  const request = { file: join(folder, 'main.ts'), target: 'node' } as const;
  const readValue = async (): Promise<unknown> => (await importBundle(request))['value'];
  expect(await readValue()).toBe(1);
  writeTestFiles(folder, { 'a/index.ts': 'export const value = 2;' });
  expect(await readValue()).toBe(2);
  writeTestFiles(folder, { 'a.ts': 'export const value = 3;' });
  onTestFinished(() => setSharedBundleFolder(undefined));
  setSharedBundleFolder(createTestFolder());
  expect(await readValue()).toBe(3);
  writeTestFiles(folder, { 'a.ts': 'export const value = 4;' });
  expect(await readValue()).toBe(3);
});

test.each<[Files, RegExp, RegExp, RegExp?]>([
  [{ 'a.ts': "\nimport '@/utils';" }, /a\.ts:2:8: Cannot find module '@\/utils'$/, /main\.ts$/, /"paths"/],
  [
    { 'a.ts': "import 'left-pad/x';" },
    /a\.ts:1:8: Cannot find package/,
    /main\.ts$/,
    /npm install left-pad$/,
  ],
  [{ 'a.ts': "const token = 'secret';\nlet b = = 1;" }, /a\.ts:2:9: Unexpected token$/, /main\.ts$/],
  [{ 'a.ts': "import { b } from './c'; b();", 'c.ts': 'export {};' }, /a\.ts:1:10: "b" is not/, /main\.ts$/],
  [{ 'a.ts': "import './B.vue';", 'B.vue': '' }, /B\.vue: .* \.vue files$/, /main\.ts$/, /bundle/],
  [
    { 'a.ts': '', 'tsconfig.json': '{ "extends": "./gone.json" }' },
    /tsconfig\.json: .*gone/,
    /main\.ts$/,
    /extends/,
  ],
  [
    { 'main.ts': 'export const bundler = { alias: {}, loader: {} };' },
    /no option loader$/,
    /main\.ts$/,
    /alias/,
  ],
  [
    { 'a.ts': "import { defineX } from 'flatline'; defineX();" },
    /'flatline' .* named 'defineX'$/,
    /main\.ts$/,
  ],
  [
    { 'a.ts': "\nrequire(String('./b'));", 'b.ts': '' },
    /'\.\/b'.*a\.ts:2:\d+\)$/s,
    /main\.ts$/,
    /fixed directory/,
  ],
  [{ 'main.ts': "enum A {}\n\n\nthrow new Error('oops');" }, /: oops$/, /main\.ts:4:7$/],
])('explains %j', async (files, message, where, fix) => {
  const file = join(writeProject({ 'main.ts': "import './a';", ...files }), 'main.ts');
  await expect(importDefaultExport(file, file, 'scenario', 'defineScenario')).rejects.toMatchObject({
    details: {
      code: 'invalid-file',
      message: expect.stringMatching(message),
      where: expect.stringMatching(where),
      ...(fix && { fix: expect.stringMatching(fix) }),
    },
  });
});
