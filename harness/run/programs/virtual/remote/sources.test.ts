import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { describeSources, listDifferencesFromRun, listDifferencesFromWorker } from './sources.ts';

function describeProject(files) {
  const folder = createTestFolder();
  writeTestFiles(folder, files);
  return { folder, sources: describeSources([join(folder, 'node_modules/lib/index.js')]) };
}

test('a package without a version is compared by its content', () => {
  const { folder, sources } = describeProject({ 'node_modules/lib/index.js': '1' });
  expect(listDifferencesFromWorker(sources)).toEqual([]);
  writeTestFiles(folder, { 'node_modules/lib/index.js': '2' });
  expect(listDifferencesFromWorker(sources)).toEqual([expect.stringContaining('index.js differs')]);
});

test('another Node.js, and a package that only the worker loads, are differences', () => {
  const { sources } = describeProject({
    'node_modules/lib/index.js': '',
    'node_modules/lib/package.json': { name: 'lib', version: '1.0.0' },
  });
  expect(listDifferencesFromRun(sources, sources)).toEqual([]);
  expect(listDifferencesFromRun({ ...sources, node: 'v1.0.0', packages: [] }, sources)).toEqual([
    `Node.js is ${process.version} on the worker, and v1.0.0 in the run`,
    'lib is 1.0.0 on the worker, and missing in the run',
  ]);
});
