/** Tests a whole run with a Toxiproxy that stops responding. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { buildLiveScenarioYaml } from '../../dev/testing/live-runs.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test('a run is invalid if Toxiproxy stops answering', async () => {
  let hasPassedLoopbackCheck = false;
  const server = createServer((request, response) => {
    if (request.url === '/version') response.end('{"version": "2.12.0"}\n');
    else if (request.method === 'DELETE') {
      hasPassedLoopbackCheck = true;
      response.end();
    } else if (!hasPassedLoopbackCheck) {
      void json(request).then(({ name, upstream }) =>
        response.end(JSON.stringify({ name, listen: upstream, toxics: [] })),
      );
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('2s'));
  const env = { TOXIPROXY_URL: url };
  const { exitCode, stderr } = await spawnFlatline(['run', 'long.yaml', '-o', 'out'], { cwd, env });
  expect(stderr).toMatch(/error: Toxiproxy POST \/proxies: no response within 15000 ms/);
  expect(exitCode).toBe(3);
  expect(readLatestResult(cwd)).toMatchObject({
    state: 'failed',
    failure: expect.stringContaining('no response within 15000 ms'),
    scenarios: [{ invalid: [expect.stringMatching(/^trial 1 failed: .*no response within 15000 ms/)] }],
  });
});
