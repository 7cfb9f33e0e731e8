/** Tests flatline's queries against a real Prometheus server. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { systems } from '../../../catalogue/systems/index.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { findPrometheusBinaries, startTestPrometheus } from '../../../dev/testing/prometheus.ts';
import { listRequiredSeriesNames } from '../judge/advice.ts';
import { recommendFromPrometheus } from './index.ts';
import { buildSamplesQuery } from './query.ts';

const programs = await findPrometheusBinaries();
const DISK = 'etcd_disk_wal_fsync_duration_seconds';

test('Prometheus scrapes a member that restarts: each slow write counts once, also in a saved answer', async ({
  skip,
}) => {
  if (!programs) return skip('needs Prometheus, or a Debian that can download it');
  let counts = [100, 105, 107];
  const server = createServer((_, response) => {
    const lines = ['0.512', '1.024', '+Inf'].map((le, i) => `${DISK}_bucket{le="${le}"} ${counts[i]}\n`);
    response.setHeader('content-type', 'text/plain; version=0.0.4').end(lines.join(''));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port: member } = server.address() as AddressInfo;
  onTestFinished(() => server.close().closeAllConnections());
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'prometheus.yml': `scrape_configs: [{ job_name: etcd, scrape_interval: 1s, static_configs: [{ targets: ['127.0.0.1:${member}'] }] }]`,
  });
  const web = await startTestPrometheus(programs.prometheus, cwd, ['--web.route-prefix=/behind/a/path']);
  const address = `http://127.0.0.1:${web}/behind/a/path`;
  const last = 600_000;
  const ask = async () =>
    (await recommendFromPrometheus({ prometheus: address, system: 'etcd', labels: 'job=etcd', last })).result;
  const slow = async () => (await ask()).options[1]!.longer[DISK];
  const patiently = { timeout: 60_000, interval: 500 };

  await expect.poll(slow, patiently).toEqual({ least: 0, most: 0 });
  counts = [1060, 1093, 1107];
  await expect.poll(slow, patiently).toEqual({ least: 12, most: 40 });
  counts = [10, 12, 13];
  await expect.poll(slow, patiently).toEqual({ least: 13, most: 43 });
  expect((await ask()).restarts).toBe(1);

  let answers = '';
  for (const name of listRequiredSeriesNames(systems['etcd']!.metrics!)) {
    const body = new URLSearchParams({ query: buildSamplesQuery(name, [], last) });
    answers += await (await fetch(`${address}/api/v1/query`, { method: 'POST', body })).text();
  }
  writeTestFiles(cwd, { 'answer.json': answers });
  const { result } = await recommendFromPrometheus({ prometheus: join(cwd, 'answer.json'), system: 'etcd' });
  expect(result.options[1]!.longer[DISK]).toEqual({ least: 13, most: 43 });
  await expect(
    recommendFromPrometheus({ prometheus: address, system: 'etcd', labels: 'job=etdc' }),
  ).rejects.toMatchObject({
    fix: expect.stringContaining('--labels job=etcd'),
  });
}, 240_000);
