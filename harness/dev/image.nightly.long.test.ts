/** Builds docker/Dockerfile, and uses the image on a mounted project as docker/README.md describes. */
import { chownSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BASE_IMAGE, findContainerTool } from './testing/container-tools.ts';
import { createTestFolder } from './testing/projects.ts';

const BUILD_TIMEOUT_MS = 30 * 60_000;
const RUN_TIMEOUT_MS = 5 * 60_000;
/** A user whom the image does not know, for tests that run as root. */
const UNKNOWN_UID = 4321;

const tool = await findContainerTool();
if (!tool) process.stderr.write(`Skipped: the image, because neither Docker nor Buildah has ${BASE_IMAGE}\n`);

function createMountedProject() {
  const folder = createTestFolder();
  const uid = process.getuid!() || UNKNOWN_UID;
  chownSync(folder, uid, -1);
  const flags = ['--user', `${uid}:${uid}`, '--volume', `${folder}:/flatline`];
  return { folder, uid, run: (command: string) => tool!.runFlatline(flags, command.split(' ')) };
}

describe.skipIf(!tool)('the image', { timeout: RUN_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    const { exitCode, all } = await tool!.buildImage();
    if (exitCode !== 0) throw new Error(`the image does not build:\n${all}`);
  }, BUILD_TIMEOUT_MS);
  afterAll(() => tool!.removeImage(), RUN_TIMEOUT_MS);

  test('runs a mounted scenario with a detector that imports flatline, as the owner of the files', async () => {
    const { folder, uid, run } = createMountedProject();
    expect(await run('init --no-install')).toMatchObject({ exitCode: 0 });
    expect(await run('run ./scenarios/first.yaml --simulate --jobs 1')).toMatchObject({
      exitCode: 0,
      all: expect.stringContaining('my-detector'),
    });
    expect(statSync(join(folder, '.flatline/latest/report.html')).uid).toBe(uid);
  });

  test('says that it is not for real systems', async () => {
    const { exitCode, all } = await createMountedProject().run('doctor --system etcd');
    expect(exitCode).toBe(69);
    expect(all).toContain("flatline's image is not made for them");
    expect(all).not.toContain('apt-get');
  });
});
