import { expect, test } from 'vitest';
import { FAILOVER_SYSTEM_NAMES } from '../../../dev/failovers/products.ts';
import { systems } from '../index.ts';
import { describeScope, findEvidence } from './scope.ts';

test('every built-in model names its watcher', () => {
  expect(Object.keys(systems).filter((name) => !systems[name].crash?.watcher)).toEqual([]);
});

test('only the measured systems claim the real product', () => {
  const claiming = Object.keys(systems).filter((name) => findEvidence(systems[name]) === 'product');
  const measured = FAILOVER_SYSTEM_NAMES.filter((name) => systems[name].verified !== 'library');
  expect(claiming.toSorted()).toEqual(measured.toSorted());
});

test('a custom system claims no evidence', () => {
  expect(describeScope('etcd', { ...systems['etcd'], writtenPath: './etcd.ts' })).toBe(
    'The leader is watched by its followers.',
  );
});
