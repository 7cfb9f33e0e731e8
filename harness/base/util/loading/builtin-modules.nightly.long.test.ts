/** Imports every built-in module in every form, and compares the result with that of tsc and Node.js. */
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { simulatePrograms } from '../../../dev/testing/virtual-programs.ts';
import { packageRoot } from '../host.ts';

type PackageType = 'module' | 'commonjs';

/** Each form binds or exports VALUE, which should be the MEMBER of the MODULE. */
const IMPORT_FORMS: Readonly<Record<string, string>> = {
  bare: "import 'MODULE'; export const VALUE = process.getBuiltinModule('MODULE').MEMBER;",
  named: "import { MEMBER as _VALUE } from 'MODULE'; export const VALUE = _VALUE;",
  default: "import _VALUE from 'MODULE'; export const VALUE = _VALUE.MEMBER;",
  namespace: "import * as _VALUE from 'MODULE'; export const VALUE = _VALUE.MEMBER;",
  namespaceDefault: "import * as _VALUE from 'MODULE'; export const VALUE = _VALUE.default.MEMBER;",
  assignment: "import _VALUE = require('MODULE'); export const VALUE = _VALUE.MEMBER;",
  dynamic: "export const VALUE = import('MODULE').then((all) => all.default.MEMBER);",
  computed: "export const VALUE = import(String('MODULE')).then((all) => all.default.MEMBER);",
  reexport: "export { MEMBER as VALUE } from 'MODULE';",
  reexportAll: "export { MEMBER as VALUE } from './VALUE.js';",
  reexportNamespace: "import { all as _VALUE } from './VALUE.js'; export const VALUE = _VALUE.MEMBER;",
};
const REQUIRE_FORMS: Readonly<Record<string, string>> = {
  require: "export const VALUE = require('MODULE').MEMBER;",
  computedRequire: "export const VALUE = require(String('MODULE')).MEMBER;",
};

/** This runs in another process, because modules such as `domain` change the one that loads them. */
const LIST_MEMBERS = `JSON.stringify(require('module').builtinModules.flatMap((name) => {
  const member = Object.keys(require(name)).find((key) => /^[a-z]/i.test(key) && require(name)[key]);
  const specifiers = name.startsWith('node:') ? [name] : [name, 'node:' + name];
  return specifiers.map((specifier) => [specifier, member ?? 'default']);
}))`;
const members: [string, string][] = JSON.parse((await execa(process.execPath, ['-p', LIST_MEMBERS])).stdout);

function buildProject(type: PackageType): Record<string, string> {
  const forms = type === 'module' ? IMPORT_FORMS : { ...IMPORT_FORMS, ...REQUIRE_FORMS };
  const files: Record<string, string> = {
    'package.json': JSON.stringify({ type }),
    'tsconfig.json': '{ "compilerOptions": { "module": "nodenext", "noCheck": true, "outDir": "out" } }',
    'main.ts': `${Object.keys(forms)
      .map((form) => `import * as ${form}Form from './${form}.js';`)
      .join('\n')}
      async function main() {
        for (const [form, values] of Object.entries({ ${Object.keys(forms).map((form) => `${form}Form`)} }))
          for (const [i, [name, member]] of ${JSON.stringify(members)}.entries())
            console.log(form, name, (await values['value' + i]) === (process.getBuiltinModule(name)[member] ?? process.getBuiltinModule(name)));
      }
      main();`,
  };
  for (const [i, [name, member]] of members.entries()) {
    files[`value${i}.ts`] =
      `export * from '${name}'; export * as all from '${name}'; export { default } from '${name}';`;
    for (const [form, code] of Object.entries(forms)) {
      const line = code
        .replaceAll('VALUE', `value${i}`)
        .replaceAll('MODULE', name)
        .replaceAll('MEMBER', member);
      files[`${form}.ts`] = `${files[`${form}.ts`] ?? ''}${line}\n`;
    }
  }
  return files;
}

test.each<PackageType>(['module', 'commonjs'])('in a package of the type %s', async (type) => {
  const files = buildProject(type);
  const cwd = createTestFolder();
  writeTestFiles(cwd, files);
  await execa(process.execPath, [join(packageRoot(), 'node_modules/typescript/bin/tsc')], { cwd });
  const { stdout: expected } = await execa(process.execPath, ['out/main.js'], { cwd, lines: true });
  expect(expected).toContain('namedForm fs/promises true');

  const { loaded } = await simulatePrograms({
    loaded: { files, nodes: { a: 'main.ts' }, isDefinition: true },
  });
  expect([loaded.error, loaded.crashes]).toEqual([undefined, []]);
  expect(loaded.log.filter((line) => line.startsWith('0 a: '))).toEqual(
    expected.map((line) => `0 a: ${line}`),
  );
});
