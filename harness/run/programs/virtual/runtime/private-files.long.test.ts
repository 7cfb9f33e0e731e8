import { lstatSync, readdirSync, readFileSync, realpathSync, symlinkSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import {
  FILE_PROGRAM,
  FILE_PROGRAM_FILES,
  FILE_PROGRAM_LINKS,
} from '../../../../dev/testing/file-program.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { simulatePrograms } from '../../../../dev/testing/virtual-programs.ts';

function createUserFiles(): string {
  const base = realpathSync(createTestFolder());
  for (const style of ['sync', 'callback', 'promise']) {
    writeTestFiles(join(base, style), FILE_PROGRAM_FILES);
    for (const [link, target] of Object.entries(FILE_PROGRAM_LINKS))
      symlinkSync(target, join(base, style, link));
  }
  return base;
}

/** Any change of an entry, even of its attributes, moves its `ctime`. */
function describeFiles(base: string): unknown[] {
  return ['', ...readdirSync(base, { recursive: true, encoding: 'utf8' })].map((name) => {
    const stats = lstatSync(join(base, name));
    return [name, stats.ctimeMs, stats.isFile() && readFileSync(join(base, name), 'utf8')];
  });
}

test('a program sees what it sees on the real file system, in each trial, and changes nothing', async () => {
  const real = createUserFiles();
  writeTestFiles(real, { 'a.mjs': FILE_PROGRAM });
  const node = process.env['FLATLINE_TEST_NODE'] ?? process.execPath;
  const { stdout } = await execa(node, [join(real, 'a.mjs'), real], { lines: true });
  expect(stdout).toContain('promise readFile "app.log;more"');

  const base = createUserFiles();
  const before = describeFiles(base);
  const setup = { files: { 'a.mjs': FILE_PROGRAM }, nodes: { a: `a.mjs ${base}` } };
  const { first, second } = await simulatePrograms({ first: setup, second: setup });
  const expected = { log: [...stdout.map((line) => `0 a: ${line}`), '0 a exits with 0'], warnings: [] };
  expect(first).toMatchObject(expected);
  expect(second).toMatchObject(expected);
  expect(describeFiles(base)).toEqual(before);
});

test('a restarted node and its peers see the files of the trial', async () => {
  const source = `import fs from 'node:fs';
    fs.appendFileSync('starts', process.env.NODE);
    console.log(fs.readFileSync('starts', 'utf8'));`;
  const { restarted } = await simulatePrograms({
    restarted: {
      files: { 'a.mjs': source },
      nodes: { a: 'a.mjs', b: 'a.mjs' },
      actions: [{ at: 10, node: 'a', action: 'start' }],
    },
  });
  expect(restarted.log.filter((line) => line.includes(':'))).toEqual(['0 a: a', '0 b: ab', '10 a: aba']);
});

test('what cannot be redirected is refused with its line, even if the program catches the error', async () => {
  const base = createTestFolder();
  writeTestFiles(base, { kept: 'kept' });
  const before = describeFiles(base);
  const large = createTestFolder();
  writeTestFiles(large, { sparse: '' });
  truncateSync(join(large, 'sparse'), 2 ** 30 + 1);
  const calls = {
    'fs.fchmod on a file': `fs.fchmodSync(fs.openSync('${base}/kept'), 0o600)`,
    'a device, pipe or socket': "fs.writeFileSync('/dev/zero', 'x')",
    'more existing files': `fs.appendFileSync('${large}/sparse', 'x')`,
    ATTACH: `new DatabaseSync(':memory:').exec("/* it's */ attach '${base}/a.db' as a")`,
    'VACUUM INTO': `new DatabaseSync(':memory:').prepare("VACUUM INTO '${base}/a.db'").run()`,
    'v8.writeHeapSnapshot': `v8.writeHeapSnapshot('${base}/heap')`,
    'process.report.writeReport': `process.report.writeReport('${base}/report')`,
  };
  const toSetup = (call: string) => ({
    files: {
      'a.mjs': `import fs from 'node:fs'; import v8 from 'node:v8'; import { DatabaseSync } from 'node:sqlite';
        try { ${call}; } catch {}`,
    },
    nodes: { a: 'a.mjs' },
  });
  const setups = Object.values(calls).map((call, i) => [`call${i}`, toSetup(call)]);
  const results = await simulatePrograms(Object.fromEntries(setups));
  expect(Object.values(results).map(({ error }) => error)).toMatchObject(
    Object.keys(calls).map((what) => ({
      code: 'unsupported',
      message: expect.stringContaining(what),
      where: 'a.mjs:2',
    })),
  );
  expect(describeFiles(base)).toEqual(before);
});
