import { expect, test } from 'vitest';
import { FAILOVER_SYSTEM_NAMES } from '../../../dev/failovers/products.ts';
import { systems } from '../index.ts';
import { parseSystemSpec } from './parse-spec.ts';
import { describeModelCoverage, describeModelVersions, findEvidence } from './scope.ts';

test('every built-in model names its watcher', () => {
  expect(Object.keys(systems).filter((name) => !systems[name].crash?.watcher)).toEqual([]);
});

test('only the measured systems claim the real product', () => {
  const claiming = Object.keys(systems).filter((name) => findEvidence(systems[name]) === 'product');
  const measured = FAILOVER_SYSTEM_NAMES.filter((name) => systems[name].verified !== 'library');
  expect(claiming.toSorted()).toEqual(measured.toSorted());
});

test('a custom system claims no evidence', () => {
  expect(describeModelCoverage('etcd', { ...systems['etcd'], version: '', writtenPath: './etcd.ts' })).toBe(
    'The leader is watched by its followers.',
  );
});

test('a built-in model names its version', () => {
  expect(describeModelCoverage('orleans', systems['orleans'])).toContain(
    'The model follows dotnet/orleans v10.4.2.',
  );
  expect(describeModelVersions(['fixed:timeout=3s', 'system:orleans:10.2:ProbeTimeout=3s'])).toEqual([
    'The model orleans:10.2 follows dotnet/orleans v10.2.2.',
  ]);
});

test('a model refuses a version', async () => {
  await expect(parseSystemSpec('patroni@2.0.2:ttl=30', '.')).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringContaining(systems['patroni'].version),
  });
});
