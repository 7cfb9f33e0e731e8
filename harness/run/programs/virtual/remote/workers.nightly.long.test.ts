/** Tests programs that `flatline worker` processes simulate, through a real Redis. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readLatestResult, spawnFlatline } from '../../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import {
  findRedisBinary,
  TEST_REDIS_PASSWORD,
  waitForStreamOutput,
  withRedisServer,
} from '../../../../dev/testing/redis.ts';

const program = await findRedisBinary();
const env = { FLATLINE_REDIS_PASSWORD: TEST_REDIS_PASSWORD };
const timeout = 200_000;

const HEARTBEAT = readFileSync(
  new URL('../../../../dev/testing/subjects/heartbeat.js', import.meta.url),
  'utf8',
);
/** The package throws after a few reconnects, so that its path is part of the results. */
const PROJECT = {
  'heartbeat.mjs': `import count from 'counter';\n${HEARTBEAT.replace('isUp = true;', 'isUp = true; count();')}\nexport const unused = () => import('./late.mjs');`,
  'late.mjs': '',
  'node_modules/counter/package.json': { name: 'counter', version: '1.0.0' },
  'node_modules/counter/index.js':
    "let calls = 0;\nmodule.exports = () => { if (++calls > 2) throw new Error('too many'); };\n",
};
const RUN = [
  'run',
  'chaos',
  '--simulate',
  '--trials',
  '8',
  '--system',
  './heartbeat.mjs',
  '--out',
  'out',
  '--reporter',
  'json',
];

function createProject(changes = {}) {
  const folder = createTestFolder();
  writeTestFiles(folder, { ...PROJECT, ...changes });
  return folder;
}

async function startWorker(address, cwd, flags = ['--trust']) {
  const worker = spawnFlatline(['worker', address, '-j', '1', ...flags], { cwd, env, timeout });
  const stop = async () => {
    worker.kill('SIGINT');
    await worker;
  };
  onTestFinished(stop);
  await waitForStreamOutput(worker.stderr, 'is waiting for jobs');
  return { stop, kill: () => worker.kill('SIGKILL') };
}

async function run(cwd, flags = []) {
  const { exitCode, stderr } = await spawnFlatline([...RUN, ...flags], {
    cwd,
    env,
    timeout,
  });
  return { exitCode, stderr };
}

function readRun(cwd) {
  const trace = readFileSync(join(cwd, 'out', 'latest', 'traces', 'chaos.fltrace')).toString('base64');
  return { scenarios: readLatestResult(cwd).scenarios, trace };
}

describe.skipIf(program === undefined)('programs on workers', { timeout }, () => {
  test('give the same bytes as a local run, from other directories, and if one is killed', async () => {
    await withRedisServer(program, async ({ address }) => {
      const cwd = createProject();
      const [local, worker, doomed] = await Promise.all([
        run(cwd),
        startWorker(address, createProject()),
        startWorker(address, createProject()),
      ]);
      expect(local.exitCode, local.stderr).toBe(1);
      const expected = readRun(cwd);
      expect(JSON.stringify(expected.scenarios)).toContain('too many');

      const running = spawnFlatline([...RUN, '--workers', address], { cwd, env, timeout });
      // The worker has a job by the time that the run first reports its progress, or the run is over.
      await waitForStreamOutput(running.stderr, 'simulated ');
      doomed.kill();
      const remote = await running;
      expect(remote.exitCode, remote.stderr).toBe(1);
      expect(readRun(cwd)).toEqual(expected);
      await worker.stop();
    });
  });

  test('are refused without --trust, and with other files or versions', async () => {
    await withRedisServer(program, async ({ address }) => {
      const cwd = createProject();
      const untrusting = await startWorker(address, cwd, []);
      expect((await run(cwd, ['--workers', address])).stderr).toContain('start the workers with --trust');
      await untrusting.stop();

      const other = createProject({
        'heartbeat.mjs': `${PROJECT['heartbeat.mjs']}\n// edited`,
        'node_modules/counter/package.json': { name: 'counter', version: '1.1.0' },
      });
      rmSync(join(other, 'late.mjs'));
      const worker = await startWorker(address, other);
      const { stderr, exitCode } = await run(cwd, ['--workers', address]);
      expect(stderr.replaceAll(/\s+/g, ' ')).toContain(
        'has other code than this run: heartbeat.mjs differs, late.mjs is missing on the worker, counter is 1.1.0 on the worker, and 1.0.0 in the run',
      );
      expect(exitCode).not.toBe(0);
      await worker.stop();
    });
  });
});
