import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { startEnvironmentProxy } from '../../../dev/testing/http-proxy.ts';
import { createPrometheusClient } from './server.ts';

test('queries through the proxy, and reads a compressed response', async () => {
  const answer = JSON.stringify({ status: 'success', data: { resultType: 'vector', result: [] } });
  const { requested } = await startEnvironmentProxy((_, response) =>
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(answer)),
  );
  expect(await createPrometheusClient('http://prometheus.test:9090', {}).query('up')).toEqual([]);
  expect(requested).toEqual(['http://prometheus.test:9090/api/v1/query?query=up']);
});

test('an error that may come from the proxy names the variables', async () => {
  await startEnvironmentProxy((_, response) => response.writeHead(502).end());
  await expect(createPrometheusClient('http://prometheus.test', {}).query('up')).rejects.toMatchObject({
    code: 'network-unavailable',
    fix: expect.stringMatching(/HTTP_PROXY.*NO_PROXY/),
  });
});
