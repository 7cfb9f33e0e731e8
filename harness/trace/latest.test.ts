import { existsSync, mkdirSync, readlinkSync, realpathSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pretendOperatingSystem } from '../dev/testing/operating-system.ts';
import { createTestFolder, writeTestFiles } from '../dev/testing/projects.ts';
import {
  createManifest,
  createRunFolder,
  findResultFile,
  markRunFinished,
  writeManifest,
} from './run-folder.ts';

function startRun(out: string, name: string, day: number) {
  const now = new Date(2026, 0, day);
  const run = createRunFolder(out, now, name);
  writeManifest(run.folder, createManifest(name, now, { scenarios: [], inconclusive: 'fail' }));
  return run;
}

/** Returns the path of the run's result. */
function finishRun(out: string, name: string, day: number): string {
  const run = startRun(out, name, day);
  writeTestFiles(run.folder, { 'result.json': '{}' });
  markRunFinished(run);
  return join(run.folder, 'result.json');
}

test.runIf(process.platform === 'linux').each(['linux', 'win32'] as const)(
  'on %s, the link moves to the next run',
  (platform) => {
    const out = createTestFolder();
    pretendOperatingSystem(platform);
    finishRun(out, 'a', 1);
    const second = finishRun(out, 'b', 2);
    expect(realpathSync(findResultFile('latest', out)!)).toBe(realpathSync(second));
    expect(readlinkSync(join(out, 'latest'))).toBe(platform === 'linux' ? 'runs/b' : join(out, 'runs', 'b'));
  },
);

test('a link that cannot be replaced is removed, and the newest finished run is found without it', () => {
  const out = createTestFolder();
  const first = finishRun(out, 'z', 1);
  // The new link cannot be made, because its temporary name is taken.
  mkdirSync(join(out, `latest.${process.pid}`));
  const second = finishRun(out, 'a', 2);
  startRun(out, 'unfinished', 3);
  rmSync(join(out, 'latest.txt'));
  utimesSync(first, new Date(2100, 0), new Date(2100, 0));
  expect(existsSync(join(out, 'latest'))).toBe(false);
  expect(findResultFile('latest', out)).toBe(second);
  expect(findResultFile(join(out, 'latest'), '.')).toBe(second);
});

test('without a link, the latest run is the one that ended last, as a merged run does', () => {
  const out = createTestFolder();
  mkdirSync(join(out, `latest.${process.pid}`));
  finishRun(out, 'shard', 2);
  const merged = finishRun(out, 'merged', 1);
  expect(findResultFile('latest', out)).toBe(merged);
});

test('a copy of an old run in place of the link is kept, but is not the latest run', () => {
  const out = createTestFolder();
  mkdirSync(join(out, 'latest'));
  writeTestFiles(out, { 'latest/result.json': '{}' });
  expect(findResultFile('latest', out)).toBe(join(out, 'latest', 'result.json'));
  const result = finishRun(out, 'a', 1);
  expect(findResultFile('latest', out)).toBe(result);
  expect(findResultFile(join(out, 'latest'), '.')).toBe(join(out, 'latest', 'result.json'));
});
