import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { pretendOperatingSystem } from '../../dev/testing/operating-system.ts';
import { createTestFolder, SMALL_TEST_SCENARIO, writeTestFiles } from '../../dev/testing/projects.ts';

test('macOS rejects two scenarios that would share a trace file, because their names differ only in case', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'a.yaml': { ...SMALL_TEST_SCENARIO, name: 'outage' },
    'b.yaml': { ...SMALL_TEST_SCENARIO, name: 'Outage' },
  });
  const run = () =>
    flatline(['run', './a.yaml', './b.yaml', '--simulate', '--jobs', '1', '--reporter', 'json'], { cwd });
  expect((await run()).stderr).not.toContain('two scenarios');
  pretendOperatingSystem('darwin');
  const { exitCode, stderr } = await run();
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('file names ignore case')]);
});
