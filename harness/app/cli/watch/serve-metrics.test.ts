import { existsSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { createTestWatchSession } from '../../../dev/testing/watch-session.ts';
import { createMetricsEndpoint } from './serve-metrics.ts';

const SECOND = 1000;

test('answers Prometheus on this machine, and no page that leads another name here', async () => {
  const metrics = await createMetricsEndpoint({ metrics: 0 }, SECOND);
  onTestFinished(() => metrics!.close());
  const url = await metrics!.serve(await createTestWatchSession(createTestFolder(), 0, []), () => 0);
  const answer = await fetch(url);
  expect(answer.headers.get('content-type')).toContain('version=0.0.4');
  expect(await answer.text()).toContain('flatline_setting_false_positives_total{setting="4s"} 0\n');
  expect((await fetch(new URL('/', url))).status).toBe(404);
  const status = await new Promise((resolve, reject) => {
    const headers = { host: 'other.example' };
    request(url, { headers }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end();
  });
  expect(status).toBe(403);
});

test('a port in use is an error before anything is heard, and the folder is free again', async () => {
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void other.close());
  const { port } = other.address() as AddressInfo;
  const cwd = createTestFolder();
  const args = ['watch', '-d', 'fixed:timeout=4s', '--udp', '0', '--metrics', String(port)];
  const { exitCode, stderr } = await flatline(args, { cwd });
  expect(stderr).toMatch(/\[network-unavailable\]\n {2}at: flag --metrics\n/);
  expect(stderr).not.toContain('watching');
  expect(exitCode).toBe(69);
  expect(existsSync(join(cwd, '.flatline/watch/watch.lock'))).toBe(false);
});

test('an address needs a port', async () => {
  const { exitCode, stderr } = await flatline(['watch', '-d', 'fixed', '--metrics-host', '0.0.0.0']);
  expect(stderr).toContain('[missing-value]');
  expect(exitCode).toBe(64);
});
