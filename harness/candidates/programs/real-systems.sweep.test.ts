import { expect, test } from 'vitest';
import { resolveRealSystems } from './real-systems.ts';

const resolve = (...written: string[]) => resolveRealSystems({ written, folder: '.', where: 'run()' });

test('a sweep gives the same configurations as a list', async () => {
  const swept = await resolve('etcd@3.5:election-timeout=1000|2000');
  expect(swept).toEqual(await resolve('etcd@3.5:election-timeout=1000', 'etcd@3.5:election-timeout=2000'));
  expect(swept.patterns.filter(({ kind }) => kind === 'cluster')).toMatchObject([
    { label: 'etcd@3.5 election-timeout=1s', version: '3.5', params: { 'election-timeout': 1000 } },
    { label: 'etcd@3.5 election-timeout=2s', version: '3.5', params: { 'election-timeout': 2000 } },
  ]);
});

test.each([
  ['etcd:election-timeout=1000|', 'invalid-value'],
  ['etcd:election-timeout=1000|soon', 'invalid-value'],
  ['etcd:election-timeout=1000|1s', 'conflicting-options'],
  ['etcd:election=1000|2000', 'unknown-name'],
])('rejects %s', async (spec, code) => {
  await expect(resolve(spec)).rejects.toMatchObject({ code });
});
