/** The native build of Rolldown needs bcryptprimitives.dll, which wine 8 lacks, so its WebAssembly build runs there. */
import { readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';

export const ROLLDOWN_WASM_PACKAGE = '@rolldown/binding-wasm32-wasi';

/** Changes the Rolldown of a test project, so that its WebAssembly build finds the files on drive C. */
export function adaptRolldownToWine(modules: string): void {
  for (const loader of ['rolldown-binding.wasi.cjs', 'wasi-worker.mjs'])
    replaceInFile(join(modules, ROLLDOWN_WASM_PACKAGE, loader), '[__rootDir]: __hostRoot', "'/': __hostRoot");
  const source = stripTypeScriptTypes(readFileSync(join(import.meta.dirname, 'rolldown-paths.ts'), 'utf8'))
    .replace("'rolldown'", "'./dist/index.mjs'")
    .replace("'rolldown/experimental'", "'./dist/experimental-index.mjs'");
  writeFileSync(join(modules, 'rolldown/paths.mjs'), source);
  const manifest = join(modules, 'rolldown/package.json');
  replaceInFile(manifest, '".": "./dist/index.mjs"', '".": "./paths.mjs"');
  replaceInFile(manifest, '"./dist/experimental-index.mjs"', '"./paths.mjs"');
}

function replaceInFile(path: string, from: string, to: string): void {
  const text = readFileSync(path, 'utf8');
  if (!text.includes(from)) throw new Error(`${path} does not contain ${from}`);
  writeFileSync(path, text.replace(from, to));
}
