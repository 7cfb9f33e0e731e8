/** Tests runs with a Toxiproxy that is already running, dies, or is busy. */
import { createServer } from 'node:http';
import { describe, expect, onTestFinished, test } from 'vitest';
import { JSON_REPORTER_ONLY_FLAGS } from '../../dev/testing/cli.ts';
import {
  buildLiveScenarioYaml,
  listLeftoverTempFiles,
  startLiveRun,
  startTestToxiproxy,
} from '../../dev/testing/live-runs.ts';
import { countMatchingProcesses, findSurvivingProcesses } from '../../dev/testing/processes.ts';
import { ToxiproxyApiClient } from '../../run/cluster/live/toxiproxy/client.ts';

test('a run is invalid if Toxiproxy dies, and exits with 3', async () => {
  const { run, children, cwd, result } = await startLiveRun(
    buildLiveScenarioYaml('40s'),
    JSON_REPORTER_ONLY_FLAGS,
  );
  process.kill(children.find(({ command }) => command.includes('toxiproxy-server'))!.pid, 'SIGKILL');
  const { exitCode, stderr } = await run;
  expect(stderr.match(/toxiproxy-server exited unexpectedly/g)).toHaveLength(1);
  expect(stderr).toMatch(/error: toxiproxy-server exited unexpectedly \(signal SIGKILL\)/);
  expect(stderr).toMatch(/fix: repeat the run/);
  expect(exitCode).toBe(3);
  expect(result()).toMatchObject({ state: 'failed' });
  expect(await findSurvivingProcesses(children)).toEqual([]);
  expect(listLeftoverTempFiles(cwd)).toEqual([]);
});

describe('a Toxiproxy that already runs', () => {
  test('is used by its URL, and keeps its own proxies', async () => {
    const { url, client } = await startTestToxiproxy();
    await client.createProxy({
      name: 'mine',
      listen: '127.0.0.1:0',
      upstream: '127.0.0.1:9',
      enabled: false,
    });
    const { run, children } = await startLiveRun(buildLiveScenarioYaml('1s'), JSON_REPORTER_ONLY_FLAGS, {
      TOXIPROXY_URL: url,
    });
    expect(countMatchingProcesses(children, 'toxiproxy-server')).toBe(0);
    const { exitCode, stderr } = await run;
    expect(exitCode).toBe(0);
    expect(stderr).toContain(`(TOXIPROXY_URL: ${url})`);
    expect(Object.keys(await client.getAll())).toEqual(['mine']);
  });
});

test('a busy Toxiproxy costs a trial, not the run', async () => {
  const server = createServer((request, response) => {
    if (request.url === '/version') response.end('{"version": "2.12.0"}\n');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const control = new ToxiproxyApiClient(`http://127.0.0.1:${(server.address() as { port: number }).port}`);
  onTestFinished(() => control.close());
  await expect(control.enable('a', false)).rejects.toMatchObject({
    name: 'FlatlineError',
    code: 'invalid-run',
  });
});
