/** Runs small programs in virtual time, in a child process, for the tests of the runtime. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ProgramSetup, ProgramSetupResult } from './virtual-programs-types.ts';

const CHILD = fileURLToPath(new URL('virtual-programs-child.ts', import.meta.url));

/**
 * Runs the simulations one after the other in one child, and returns their results by name. Paths in the
 * results are relative to the files. `FLATLINE_TEST_NODE` selects another Node.js for the child.
 * @example
 * const { hello } = await simulatePrograms({
 *   hello: { files: { 'a.mjs': 'setTimeout(() => console.log("hi"), 5000)' }, nodes: { a: 'a.mjs' } },
 * });
 * hello.log; // ['5000 a: hi', '5000 a exits with 0']
 */
export async function simulatePrograms<Name extends string>(
  simulations: Record<Name, ProgramSetup>,
): Promise<Record<Name, ProgramSetupResult>> {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'flatline-programs-')));
  try {
    for (const [name, { files }] of Object.entries<ProgramSetup>(simulations))
      for (const [file, text] of Object.entries(files)) {
        const path = join(directory, name, file);
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, text);
      }
    writeFileSync(join(directory, 'simulations.json'), JSON.stringify(simulations));
    await promisify(execFile)(
      process.env['FLATLINE_TEST_NODE'] ?? process.execPath,
      ['--expose-internals', '--no-warnings', '--conditions=flatline-source', CHILD],
      { cwd: directory, env: { ...process.env, UV_THREADPOOL_SIZE: '1' }, timeout: 240_000 },
    );
    return JSON.parse(readFileSync(join(directory, 'results.json'), 'utf8'));
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
