import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { collectFilesForWorkers, rejectUnsentFiles, UnpackedUserFiles } from './user-files.ts';

const trusting = { trust: true };

test('a file travels with all that it imports, and paths change both ways', () => {
  const folder = createTestFolder();
  const mine = join(folder, 'mine.ts');
  const other = join(folder, 'other.ts');
  writeFileSync(mine, `import './other.ts'; import { defineDetector } from 'flatline';`);
  writeFileSync(other, 'export {};');
  const files = collectFilesForWorkers(trusting, [mine])!;
  expect(Object.keys(files.contents).sort()).toEqual(['mine.ts', 'other.ts']);
  const unpacked = new UnpackedUserFiles(files, createTestFolder());
  const { file } = unpacked.toWorkerPaths({ file: mine });
  expect(readFileSync(file, 'utf8')).toBe(files.contents['mine.ts']);
  expect(unpacked.toRunPaths({ where: `${file}:3`, count: 3 })).toEqual({ where: `${mine}:3`, count: 3 });
  expect(() => rejectUnsentFiles([{ file }, { file: undefined }, undefined], unpacked)).not.toThrow();
  expect(() => rejectUnsentFiles([{ file: `${file}/../../../bin/sh` }], unpacked)).toThrow('bin/sh');
  unpacked.remove();
  expect(existsSync(file)).toBe(false);
});

test('files that workers cannot run, or that nobody trusts, stay', () => {
  const mine = join(createTestFolder(), 'mine.ts');
  // These imports cannot be sent to a worker: a package, a Node.js module, and paths that do not name a file
  // exactly.
  for (const module of ['lodash', 'node:fs', './table', '.']) {
    writeFileSync(mine, `import _ from '${module}';`);
    expect(collectFilesForWorkers(trusting, [mine]), module).toBeUndefined();
  }
  writeFileSync(mine, `import { defineDetector } from 'flatline';`);
  expect(collectFilesForWorkers(trusting, [mine])).toBeDefined();
  expect(collectFilesForWorkers({ trust: false }, [mine])).toBeUndefined();
  expect(collectFilesForWorkers(trusting, ['object:1'])).toBeUndefined();
  expect(collectFilesForWorkers({ trust: false }, [])).toBeDefined();
});

test('a worker refuses paths that the run has not sent, and names that leave the folder', () => {
  expect(() => rejectUnsentFiles([{ file: '/etc/passwd' }], undefined)).toThrow('/etc/passwd');
  const evil = { folder: '/home', contents: { '../../evil.ts': '' } };
  expect(() => new UnpackedUserFiles(evil, createTestFolder())).toThrow('evil.ts');
});
