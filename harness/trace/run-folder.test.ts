import { mkdirSync, readdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../dev/testing/projects.ts';
import { createRunFolder, findUnscoredRun, readManifest, removeOldRuns } from './run-folder.ts';

/** Creates a directory with this file, and returns it with the error that reading the file should cause. */
function folderWith(name: string, text: string): { folder: string; error: unknown } {
  const folder = createTestFolder();
  writeFileSync(join(folder, name), text);
  return { folder, error: expect.objectContaining({ code: 'invalid-file', where: join(folder, name) }) };
}

test.each([
  ['', ''],
  ['{"id":"a","scena', ''],
  ['null', ''],
  ['{}', 'id: '],
  ['{"flatline":"0.0.1","scenarios":[]}', 'flatline 0.0.1'],
])('rejects a run.json with %j', (text, message) => {
  const { folder, error } = folderWith('run.json', text);
  mkdirSync(join(folder, 'traces'));
  for (const read of [() => readManifest(folder), () => findUnscoredRun(folder, '.')]) {
    expect(read).toThrow(error as Error);
    expect(read).toThrow(message);
  }
});

describe('old runs', () => {
  const idOf = (run: number): string => `2026-01-01-00000${run}-abcd`;
  /** Creates runs 0 to 5, which ended in this order. Run 5 is the new run. */
  const folderWithRuns = (more: Record<number, string> = {}) => {
    const out = createTestFolder();
    for (let run = 0; run <= 5; run++) {
      const folder = join(out, 'runs', idOf(run));
      const files = ['run.json', 'result.json', 'report.html', 'traces/a.fltrace', more[run] ?? 'summary.md'];
      writeTestFiles(folder, Object.fromEntries(files.map((name) => [name, ''])));
      utimesSync(join(folder, 'result.json'), run + 1, run + 1);
    }
    const created = { id: idOf(5), folder: join(out, 'runs', idOf(5)) };
    return { created, left: () => readdirSync(join(out, 'runs')).map((id) => Number(id[16])), out };
  };

  test('are all but the last ones', () => {
    const { created, left } = folderWithRuns();
    expect(removeOldRuns(created, 'all')).toEqual([]);
    expect(removeOldRuns(created, 6)).toEqual([]);
    expect(removeOldRuns(created, 4)).toEqual([idOf(1), idOf(0)]);
    expect(left()).toEqual([2, 3, 4, 5]);
  });

  test('stay if they are needed: the latest and the new one', () => {
    const { created, left, out } = folderWithRuns();
    symlinkSync(join('runs', idOf(0)), join(out, 'latest'));
    utimesSync(join(created.folder, 'result.json'), 0, 0);
    removeOldRuns(created, 1);
    expect(left()).toEqual([0, 4, 5]);
  });

  test('stay if they are not complete, or have files of the user', () => {
    const { created, left } = folderWithRuns({
      0: 'running',
      1: 'notes.md',
      2: 'traces/a.fltrace.part',
      3: 'traces/a.csv',
    });
    removeOldRuns(created, 1);
    expect(left()).toEqual([0, 1, 2, 3, 5]);
  });

  test('are counted apart for live and simulated ones', () => {
    const { created, left, out } = folderWithRuns();
    const manifest = (cluster: string) => ({
      id: 'a',
      flatline: '0.2.0',
      startedAt: '',
      machine: {},
      pid: 1,
      directory: '/',
      inconclusive: 'warn',
      scenarios: [
        {
          id: 'a',
          title: 'a',
          name: 'a',
          cluster,
          seed: 1,
          again: '',
          trialCount: 1,
          trials: [0],
          checks: { thresholds: [], expectations: [] },
          wrote: { scenario: '', detectors: '' },
        },
      ],
    });
    for (const run of [1, 2, 3, 4, 5])
      writeTestFiles(join(out, 'runs', idOf(run)), {
        'run.json': manifest(run === 1 ? 'live' : 'simulated'),
      });
    removeOldRuns(created, 1);
    expect(left()).toEqual([1, 5]);
  });

  test('cannot be replaced by a new one of the same name', () => {
    const out = createTestFolder();
    const { folder } = createRunFolder(out, new Date(0), 'mine');
    expect(readdirSync(folder).sort()).toEqual(['running', 'traces']);
    expect(() => createRunFolder(out, new Date(0), 'mine')).toThrow(
      expect.objectContaining({ code: 'file-exists', where: folder }),
    );
  });
});
