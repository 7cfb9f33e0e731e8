import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { importUserModule } from '../../base/util/modules.ts';
import { resolveRealSystems } from '../../candidates/programs/real-systems.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { defineSystem, type System } from '../../catalogue/systems/model/define.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import star from '../../dev/testing/real-system/star.ts';
import { run } from '../../index.ts';
import { listSystemRowLabels, resolveSystemInputs, type SystemInput } from './system-input.ts';

const STAR_FILE = join(packageRoot(), 'harness/dev/testing/real-system/star.ts');

const toSpec = async (given: SystemInput): Promise<string> => (await resolveSystemInputs([given]))[0]!.spec;

test('an imported system becomes the path of its file, and a built-in one its name', async () => {
  expect(resolve(await toSpec(star))).toBe(STAR_FILE);
  expect(await toSpec(systems['etcd']!)).toBe('etcd');
});

test('accepts the copy of a file that a test runner loads', async () => {
  const { default: copy } = (await import(`${pathToFileURL(STAR_FILE).href}?copy`)) as { default: System };
  expect(copy).not.toBe(star);
  expect(resolve(await toSpec(copy))).toBe(STAR_FILE);
});

test('accepts patterns from another realm, in which Jest loads the file', async () => {
  const folder = createTestFolder();
  const flatline = pathToFileURL(join(packageRoot(), 'harness/index.ts')).href;
  writeTestFiles(folder, {
    'realm.mjs': `import { runInNewContext } from 'node:vm';
      import { defineSystem, logLines } from '${flatline}';
      const Pattern = import.meta.url.endsWith('?jest') ? runInNewContext('RegExp') : RegExp;
      export default defineSystem({
        settings: {},
        model: () => ({ interval: 100, use: 'fixed', with: { timeout: 500 } }),
        log: logLines({ suspicion: 'down', suspect: [Pattern('(?<peer>.+) down')], trust: [Pattern('(?<peer>.+) up')] }),
        run: { members: 2, start: () => [{ command: ['a'], ready: Pattern('ready') }] },
      });`,
  });
  const { default: system } = await import(`${pathToFileURL(join(folder, 'realm.mjs')).href}?jest`);
  expect(await toSpec(system)).toMatch(/realm\.mjs$/);
});

test('rejects a system that is not the default export, even if only its command differs', async () => {
  const folder = createTestFolder();
  const flatline = pathToFileURL(join(packageRoot(), 'harness/index.ts')).href;
  writeTestFiles(folder, {
    'two.mjs': `import { defineSystem, logLines } from '${flatline}';
      const define = (program) => defineSystem({
        settings: {},
        model: () => ({ interval: 100, use: 'fixed', with: { timeout: 500 } }),
        log: logLines({ suspicion: 'down', suspect: [/(?<peer>\\S+) down/], trust: [/(?<peer>\\S+) up/] }),
        run: { members: 2, start: () => [{ command: [program], ready: /ready/ }] },
      });
      export const other = define('b');
      export default define('a');`,
  });
  const two = await import(pathToFileURL(join(folder, 'two.mjs')).href);
  expect(await toSpec(two.default)).toMatch(/two\.mjs$/);
  await expect(toSpec(two.other)).rejects.toMatchObject({ code: 'invalid-value' });
});

test('rejects a system from a script that uses run(), because each trial would run that script', async () => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'script.mjs': `import { defineSystem, run } from 'flatline';
      export default defineSystem({
        settings: {},
        model: () => ({ interval: 100, use: 'fixed', with: { timeout: 500 } }),
      });`,
  });
  const { default: system } = await importUserModule(join(folder, 'script.mjs'));
  await expect(toSpec(system as System)).rejects.toMatchObject({ code: 'invalid-value' });
});

test.each([
  ['a system that the test itself defines', defineSystem({ settings: star.settings, model: star.model })],
  ['a changed copy', { ...star, title: 'changed' }],
  ['a number', 3 as never],
  ['an empty list', []],
])('run() rejects %s', async (_name, system) => {
  await expect(run({ scenario: 'crash', system })).rejects.toMatchObject({ code: 'invalid-value' });
});

test('asks for the path of a connection system that was imported', async () => {
  const module = { settings: { interval: 2000, timeout: 2000 }, server: () => {}, client: () => {} };
  await expect(toSpec(module as never)).rejects.toMatchObject({
    code: 'invalid-value',
    message: 'a connection system cannot be passed as an imported module',
  });
});

test('pairs each input with its own rows, and not with those of models', async () => {
  const sweep = 'etcd:election-timeout=1000|2000';
  const inputs = await resolveSystemInputs([sweep, star]);
  const written = inputs.map(({ spec }) => spec);
  const { candidates } = await resolveRealSystems({ written, folder: '.', where: 'run()' });
  const labels = new Map(listSystemRowLabels(inputs, candidates));
  expect(labels.get(sweep)).toEqual(['etcd election-timeout=1s', 'etcd election-timeout=2s']);
  expect(labels.get('etcd:election-timeout=2000')).toEqual(['etcd election-timeout=2s']);
  expect(labels.get(star)).toEqual(['star']);
});
