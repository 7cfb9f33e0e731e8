/** Builds docker/Dockerfile, and uses the image and both Compose files as their guides describe. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  type DockerEngine,
  findEngineProblem,
  requireSuccess,
  startDockerEngine,
} from './testing/containers/engine.ts';
import { commitAllFiles } from './testing/containers/repository.ts';
import { installStandIns } from './testing/containers/stand-ins.ts';
import { createTestFolder, writeTestFiles } from './testing/projects.ts';

const TIMEOUT_MS = 20 * 60_000;
/** A user whom the image does not know. */
const UID = 4321;
const USER = `${UID}:${UID}`;
const COMPOSE = 'docker-compose --file docker/compose.yaml';

const problem = await findEngineProblem(['docker-compose']);
if (problem) process.stderr.write(`Skipped: the image, because ${problem}\n`);

let engine: DockerEngine;

const run = (command: string, env = {}) => engine.run(command.split(' '), env);

async function runImage(project: string, args: string, flags = '--network none') {
  await execa('chown', ['-R', USER, project]);
  return run(`docker run --rm --user ${USER} --volume ${project}:/flatline ${flags} flatline ${args}`.trim());
}

describe.skipIf(problem)('the image', { timeout: TIMEOUT_MS }, () => {
  beforeAll(async () => {
    engine = await startDockerEngine();
    await installStandIns(engine);
    // Only the engine's own network has the registry. The later builds of Compose reuse the layers of this one.
    const flatline = { image: 'flatline', build: { network: 'host' } };
    writeTestFiles(engine.folder, { 'build.yaml': { services: { flatline } } });
    requireSuccess(await run(`${COMPOSE} --file ${engine.folder}/build.yaml build`));
  }, TIMEOUT_MS);
  afterAll(() => engine?.stop());

  test('runs its default command offline, as the owner of the files', async () => {
    const project = createTestFolder();
    expect(requireSuccess(await runImage(project, ''))).toContain('/usr/local/bin/toxiproxy-server');
    expect(statSync(join(project, '.flatline/latest/report.html')).uid).toBe(UID);
  });

  test('compares commits of a detector that imports flatline', async () => {
    const project = createTestFolder();
    writeTestFiles(project, {
      'mine.ts': readFileSync(new URL('../app/cli/templates/detector.ts', import.meta.url), 'utf8'),
    });
    await commitAllFiles(project);
    const compared = await runImage(project, 'compare HEAD . crash --trials 2 -d ./mine.ts');
    expect(requireSuccess(compared)).toContain('0 worse');
  });

  test('creates a project that runs, and whose tarball Git does not ignore', async () => {
    const project = createTestFolder();
    writeTestFiles(project, { '.gitignore': '*.tgz\n' });
    await commitAllFiles(project);
    requireSuccess(await runImage(project, 'init', '--network host'));
    expect(readFileSync(join(project, '.gitignore'), 'utf8')).toContain('!/vendor/flatline-');
    expect(JSON.parse(readFileSync(join(project, 'package.json'), 'utf8')).name).not.toBe('flatline');
    const simulated = await runImage(project, 'run ./scenarios/first.yaml --simulate --jobs 1');
    expect(requireSuccess(simulated)).toContain('my-detector');
  });

  test('says that it is not for real systems', async () => {
    const { exitCode, output } = await runImage(createTestFolder(), 'doctor --system etcd');
    expect(exitCode).toBe(69);
    expect(output).toContain("flatline's image is not made for them");
    expect(output).not.toContain('apt-get');
  });

  test('refuses a Toxiproxy in another container, unless they share a network', async () => {
    const server = '--publish 127.0.0.1:8474:8474 --entrypoint toxiproxy-server flatline -host 0.0.0.0';
    requireSuccess(await run(`docker run --detach --name distant ${server}`));
    await expect.poll(async () => (await run('docker logs distant')).output).toContain('8474');
    const runWithServer = (args: string, network: string) =>
      runImage(createTestFolder(), args, `--env TOXIPROXY_URL=http://127.0.0.1:8474 --network ${network}`);
    expect(await runWithServer('run crash', 'host')).toEqual({
      exitCode: 69,
      output: expect.stringContaining('loopback interface'),
    });
    requireSuccess(await runWithServer('doctor', 'container:distant'));
  });

  test('runs live with Compose, whose down leaves the project of watch running', async () => {
    const watch = 'docker-compose --file docker/watch/compose.yaml';
    requireSuccess(await run(`${watch} up --detach`));
    const scrape =
      "fetch('http://127.0.0.1:9464/metrics').then((response) => response.text()).then(console.log)";
    const readMetrics = async () => (await engine.run([process.execPath, '--eval', scrape])).output;
    await expect.poll(readMetrics, { interval: 1000 }).toContain('flatline_');

    const project = createTestFolder();
    await execa('chown', [USER, project]);
    const env = { FLATLINE_PROJECT: project, FLATLINE_USER: USER };
    requireSuccess(await run(`${COMPOSE} run --rm flatline run crash -d fixed:timeout=2s`, env));
    expect(statSync(join(project, '.flatline/latest/result.json')).uid).toBe(UID);
    expect(requireSuccess(await run(`${COMPOSE} down`))).toContain('flatline-run_default');

    expect(await readMetrics()).toContain('flatline_');
    requireSuccess(await run(`${watch} down`));
  });
});
