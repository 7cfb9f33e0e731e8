import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { createRunFolder, readManifest, releaseRunFolder, writeManifest } from '../../trace/run-folder.ts';

test('a newer run is mentioned while it runs, and reported once its process 1 has ended', async () => {
  const cwd = createTestFolder();
  const printed = async (command: string) => (await flatline(command.split(' '), { cwd })).stderr;
  const run = 'run crash --simulate 1s -d fixed --update-baseline'.split(' ');
  await flatline([...run, ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  expect(await printed('report --json')).toBe('');

  const finished = join(cwd, '.flatline', 'latest');
  const now = new Date();
  const newer = createRunFolder(join(cwd, '.flatline'), now, 'second');
  cpSync(join(finished, 'traces'), join(newer.folder, 'traces'), { recursive: true });
  writeManifest(newer.folder, { ...readManifest(finished), startedAt: now.toISOString(), pid: 1 });
  expect(await printed('report --json')).toContain('second is still in progress');

  releaseRunFolder(newer);
  // The first report stores a partial result, which must not hide the run from the next commands.
  for (const command of ['report --reporter json', 'report --json'])
    expect(await printed(command)).toContain('the last run, second, did not finish');
  for (const command of ['compare --baseline', 'trace info latest', 'report .flatline/latest --json'])
    expect(await printed(command), command).toContain('second did not finish');

  await flatline([...run, ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS], { cwd });
  expect(await printed('report --json')).toBe('');
});
