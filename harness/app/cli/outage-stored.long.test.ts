/** Tests `report` and `compare` on the output directories of `flatline outage`. */
import { cpSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { flatline } from '../../dev/testing/cli.ts';
import {
  isDownAfterEachFault,
  type OutageFixtureOptions,
  writeOutageFixture,
} from '../../dev/testing/outage-recording.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { WRITES_JOURNAL_FILE } from '../../operations/outage/trace/format.ts';
import { TRIES_FILE } from '../../trace/format.ts';
import { RECORD_BYTES } from '../../trace/journal.ts';

/** Returns a directory with a measurement of two 1 s outages, as flatline 0.3.0 stored it. */
function released(): string {
  const folder = createTestFolder();
  cpSync(join(packageRoot(), 'harness/dev/testdata/outage-0.3.0'), folder, { recursive: true });
  return folder;
}

const current = (): string =>
  writeOutageFixture({ tries: [{}, {}], isDown: isDownAfterEachFault(1000), max: 10_000 });
const tries = (count: number): OutageFixtureOptions['tries'] & object =>
  Array.from({ length: count }, () => ({}));
const report = (folder: string) => flatline(['report', folder, '--reporter', 'terminal,markdown,html,json']);

describe.each([
  ['this version', current],
  ['0.3.0', released],
])('a directory of %s', (_, create) => {
  test.each<[string, (path: string) => void]>([
    ['empty', (path) => truncateSync(path, 0)],
    ['only a header', (path) => truncateSync(path, RECORD_BYTES)],
    ['truncated', (path) => truncateSync(path, Math.floor(readFileSync(path).length * 0.7))],
    ['missing', (path) => rmSync(path)],
    ['a text', (path) => writeFileSync(path, 'version https://git-lfs.github.com/spec/v1\n')],
    [
      'from a longer measurement',
      (path) => cpSync(join(writeOutageFixture({ tries: tries(3) }), WRITES_JOURNAL_FILE), path),
    ],
    [
      'from a measurement with more failures',
      (path) =>
        cpSync(
          join(
            writeOutageFixture({ tries: tries(3), isDown: isDownAfterEachFault(5000) }),
            WRITES_JOURNAL_FILE,
          ),
          path,
        ),
    ],
  ])('is damaged if its journal is %s, and keeps its reports', async (_, damage) => {
    const folder = create();
    await report(folder);
    const reports = (): string[] =>
      ['md', 'html', 'json'].map((ending) => readFileSync(join(folder, `outage.${ending}`), 'utf8'));
    const before = reports();
    damage(join(folder, WRITES_JOURNAL_FILE));
    for (const args of [
      ['report', folder],
      ['explain', folder],
      ['compare', create(), folder],
    ])
      expect(await flatline(args)).toMatchObject({
        exitCode: 64,
        stderr: expect.stringContaining('damaged'),
      });
    expect(reports()).toEqual(before);
  });

  test('opens if the measurement was killed during a later try', async () => {
    const folder = create();
    const path = join(folder, TRIES_FILE);
    const recording = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(
      path,
      JSON.stringify({ ...recording, tries: recording.tries.slice(0, 1), end: recording.tries[0].end }),
    );
    const journal = join(folder, WRITES_JOURNAL_FILE);
    writeFileSync(journal, Buffer.alloc(RECORD_BYTES / 2), { flag: 'a' });
    expect(await report(folder)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^Write downtime: (p50 )?1\./m),
    });
  });

  test('says in every format that lost writes were not checked', async () => {
    const folder = create();
    const { stdout } = await report(folder);
    const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
    for (const text of [stdout, read('outage.md'), read('outage.html')]) {
      expect(text).toMatch(/lost writes were not checked/i);
      expect(text).not.toContain('loss window');
    }
    const { lost, settings } = JSON.parse(read('outage.json'));
    expect([lost, settings[0].tries[0].lost, settings[0].tries[0].forgotten]).toEqual([null, null, null]);
    const checked = writeOutageFixture({ readings: [35_000] });
    expect((await flatline(['compare', folder, checked])).stdout).toContain(
      'Lost writes: 0 (b), not checked (a)',
    );
  });
});

test('a journal without tries.json, as a kill in the first trial left it in 0.3.0, is recognised', async () => {
  const folder = released();
  rmSync(join(folder, TRIES_FILE));
  expect(await report(folder)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('[not-enough-data]'),
  });
});

const down = { state: 'down', at: 35_000 } as const;

test.each<[string, OutageFixtureOptions, OutageFixtureOptions, number]>([
  [
    'no outage, then one in each of 4 tries',
    { tries: tries(4) },
    { tries: tries(4), isDown: isDownAfterEachFault(1000) },
    1,
  ],
  [
    'the same with 12 tries',
    { tries: tries(12) },
    { tries: tries(12), isDown: isDownAfterEachFault(1000) },
    1,
  ],
  [
    'the same with too few tries',
    { tries: tries(3) },
    { tries: tries(3), isDown: isDownAfterEachFault(1000) },
    0,
  ],
  ['outages, then none', { tries: tries(4), isDown: isDownAfterEachFault(1000) }, { tries: tries(4) }, 0],
  ['no outage in either', { tries: tries(4) }, { tries: tries(4) }, 0],
  [
    'one long outage in 10 tries, then a short one in each',
    { tries: tries(10), isDown: (at) => at > 20_000 && at < 25_000 },
    { tries: tries(10), isDown: isDownAfterEachFault(1000) },
    1,
  ],
  [
    'failovers, then no recovery',
    { tries: tries(4), isDown: isDownAfterEachFault(1000) },
    { tries: [{ gaveUp: down }], isDown: (at) => at > 20_000 },
    1,
  ],
  [
    'no loss, then all data lost',
    { readings: [35_000] },
    { readings: [35_000], isMissing: (at) => at < 20_000 },
    1,
  ],
  [
    'no loss, then the last write lost',
    { readings: [35_000] },
    { readings: [35_000], isMissing: (at) => at === 20_000 },
    0,
  ],
])('compare: %s', async (_, before, after, exitCode) => {
  expect(await flatline(['compare', writeOutageFixture(before), writeOutageFixture(after)])).toMatchObject({
    exitCode,
  });
});

test('explain names the failed check and the lost writes, also of a try that was not the longest', async () => {
  const order: OutageFixtureOptions = {
    max: 10_000,
    tries: tries(2),
    isDown: (at) => isDownAfterEachFault(at < 40_000 ? 3000 : 1000)(at),
    readings: [35_000, 55_000],
  };
  const lossy = writeOutageFixture({ ...order, isMissing: (at) => at >= 38_500 && at <= 40_000 });
  const { stdout } = await flatline(['explain', lossy]);
  expect(stdout).toMatch(/^Failed: durability of acknowledged writes\. 16 acknowledged writes were lost/);
  expect(stdout).toContain(
    'Trial 2 of 2 lost 16 acknowledged writes: 5 acknowledged over 1 s before the fault, and 11 acknowledged later.',
  );
  expect((await flatline(['explain', writeOutageFixture(order)])).stdout).toMatch(
    /^Trial 1 of 2 had the longest write downtime/,
  );
});
