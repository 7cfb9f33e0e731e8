import { readFileSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { onTestFinished, test } from 'vitest';
import { writeFilesAtomically } from '../../base/util/files.ts';
import {
  createTestFolder,
  planProjectScenarios,
  SMALL_TEST_SCENARIO,
  simulateAndWriteResult,
} from '../../dev/testing/projects.ts';
import { serveReport } from './serve.ts';

test('serves the trials recorded so far, then the whole run', async ({ expect }) => {
  const folder = createTestFolder();
  const scenarios = await planProjectScenarios(folder, {
    wanted: { named: [SMALL_TEST_SCENARIO], cluster: 'simulated' },
  });
  const { run } = await simulateAndWriteResult(scenarios, join(folder, 'out'));
  // Remove the result, so that the run appears to be in progress.
  const result = readFileSync(join(run.folder, 'result.json'), 'utf8');
  rmSync(join(run.folder, 'result.json'));

  const { url, close } = await serveReport(run.folder);
  onTestFinished(close);
  const get = async (path: string): Promise<string> => (await fetch(`${url}${path}`)).text();
  expect(await get('')).toContain('<iframe');
  const state = async () => JSON.parse(await get('state')) as unknown;
  const soFar = { version: 1, note: expect.stringContaining('so far') as string };
  expect(await state()).toEqual(soFar);
  expect(await get('report.html?1')).toContain('Content-Security-Policy');
  // The report is not rendered again while the run makes no progress.
  expect(await state()).toEqual(soFar);

  // A browser sends the host name from the address bar in the Host header.
  const statusFor = async (host: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      request(url, { headers: { host } }, (response) => resolve(response.resume().statusCode))
        .on('error', reject)
        .end();
    });
  expect(await statusFor('other.example')).toBe(403);
  expect(await statusFor('localhost:8080')).toBe(200);

  writeFilesAtomically(run.folder, { 'result.json': result });
  expect(await state()).toEqual({ version: 2, note: '' });
  expect((await fetch(`${url}run.json`)).status).toBe(404);
});
