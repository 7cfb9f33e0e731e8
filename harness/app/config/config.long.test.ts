import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  createTestFolder,
  loadTestProjectConfig,
  writeTestConfigFile,
  writeTestFiles,
} from '../../dev/testing/projects.ts';

const config = { projects: [{ name: 'virtual', scenarios: ['crash'] }] };

describe('finds the configuration', () => {
  test('in the working directory, or in the nearest folder above it', async () => {
    const folder = createTestFolder();
    const below = join(folder, 'a', 'b');
    writeTestFiles(below, { 'x.txt': '' });
    writeTestConfigFile(folder, config);
    expect(await loadTestProjectConfig(folder)).toMatchObject({
      file: 'flatline.config.ts',
      folder,
      flags: [],
    });
    expect(await loadTestProjectConfig(below)).toMatchObject({ file: '../../flatline.config.ts', folder });
    writeTestConfigFile(join(folder, 'a'), { out: 'nearer' });
    expect(await loadTestProjectConfig(below)).toMatchObject({
      file: '../flatline.config.ts',
      out: 'nearer',
    });
  });

  test.each(['ts', 'mts', 'mjs'])('in flatline.config.%s', async (extension) => {
    const folder = createTestFolder();
    writeTestConfigFile(folder, config, `flatline.config.${extension}`);
    expect(await loadTestProjectConfig(folder)).toMatchObject({
      projects: [{ name: 'virtual', cluster: 'live' }],
    });
  });

  test.each(['yaml', 'yml', 'json'])(
    'in flatline.config.%s, with the place of an error',
    async (extension) => {
      const folder = createTestFolder();
      const name = `flatline.config.${extension}`;
      writeTestFiles(folder, { [name]: JSON.stringify(config, null, 2) });
      expect(await loadTestProjectConfig(folder)).toMatchObject({
        projects: [{ name: 'virtual', cluster: 'live' }],
      });
      writeTestFiles(folder, { [name]: JSON.stringify({ ...config, kep: 3 }, null, 2) });
      await expect(loadTestProjectConfig(folder)).rejects.toThrow(
        expect.objectContaining({ code: 'invalid-config', message: expect.stringMatching(`${name}:\\d+:`) }),
      );
    },
  );

  test('in flatline.config.js of a package with ES modules', async () => {
    const folder = createTestFolder();
    writeTestFiles(folder, { 'package.json': { type: 'module' } });
    writeTestConfigFile(folder, config, 'flatline.config.js');
    expect(await loadTestProjectConfig(folder)).toMatchObject(config);
  });

  test('by the name from --config, and repeats that flag in commands', async () => {
    const folder = createTestFolder();
    writeTestConfigFile(folder, config);
    writeTestConfigFile(folder, { out: 'other' }, 'other.mjs');
    expect(await loadTestProjectConfig(folder, 'other.mjs')).toMatchObject({
      out: 'other',
      flags: ['--config', 'other.mjs'],
    });
    await expect(loadTestProjectConfig(folder, 'nowhere.ts')).rejects.toThrow(
      expect.objectContaining({ code: 'file-not-found', where: 'flag --config' }),
    );
  });

  test('and accepts that there is none', async () => {
    expect(await loadTestProjectConfig(createTestFolder())).toBeUndefined();
  });
});

const project = { name: 'a', scenarios: ['crash'] };

test.each([
  [{ projcts: [] }, 'projcts: unknown key "projcts"; did you mean "projects"?'],
  [{ projects: [] }, 'projects: '],
  [{ projects: [{ name: 'a', scenarois: ['crash'] }] }, 'projects[0].scenarois: unknown key "scenarois"'],
  [{ projects: [{ name: 'a' }] }, 'projects[0]: nothing to run'],
  [{ projects: [{ ...project, name: 'a b' }] }, 'projects[0].name: '],
  [
    { projects: [{ ...project, cluster: 'simulatd' }] },
    'projects[0].cluster: expected "live" or "simulated"',
  ],
  [{ projects: [{ ...project, observe: 3 }] }, 'projects[0].observe: expected a duration'],
  [{ projects: [{ ...project, jobs: 0 }] }, 'projects[0].jobs: '],
  [{ projects: [project, project] }, 'projects[1].name: duplicate'],
  [
    { projects: [{ name: 'a', suite: 'dmo' }] },
    'projects[0].suite: unknown suite "dmo"; did you mean "demo"?',
  ],
  [{ projects: [{ name: 'a', suite: 'first-minute' }] }, 'projects[0].suite: '],
  [{ projects: [{ name: 'a', traces: ['x.fltrace'], seed: 1 }] }, 'projects[0].seed: cannot be combined'],
  [{ reporters: ['csv', 'htm'] }, 'reporters[1]: unknown reporter "htm"; did you mean "html"?'],
  [{ inconclusive: 'ignore' }, 'inconclusive: '],
  [{ keep: 0 }, 'keep: must be at least 1, not 0'],
  [{ keep: 'none' }, 'keep: expected a whole number or "all"'],
  [{ thresholds: { false_positive_rate: [] } }, 'thresholds.false_positive_rate: empty'],
  [{ thresholds: { false_positive_rate: 3 } }, 'thresholds.false_positive_rate: '],
])('rejects %j and shows the place', async (invalid, message) => {
  const folder = createTestFolder();
  writeTestConfigFile(folder, invalid as never);
  await expect(loadTestProjectConfig(folder)).rejects.toThrow(
    expect.objectContaining({
      code: 'invalid-config',
      message: expect.stringContaining(`flatline.config.ts, ${message}`),
    }),
  );
});

test.each([
  ['export const a = 1;', { fix: expect.stringContaining('export default defineConfig(') }],
  ['export default () => ({});', { fix: expect.stringContaining('export default defineConfig(') }],
  [
    "\nthrow new Error('oops');",
    { message: expect.stringContaining('oops'), where: 'flatline.config.ts:2:7' },
  ],
  ["import './gone.ts';", { message: expect.stringMatching(/gone\.ts'$/), where: 'flatline.config.ts:1:8' }],
  [
    "import 'no-such-package';",
    { fix: expect.stringMatching(/npm install no-such-package$/), where: 'flatline.config.ts:1:8' },
  ],
])('explains why it cannot load a file with %j', async (text, error) => {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'flatline.config.ts': text });
  await expect(loadTestProjectConfig(folder)).rejects.toThrow(
    expect.objectContaining({ code: 'invalid-file', where: 'flatline.config.ts', ...error }),
  );
});
