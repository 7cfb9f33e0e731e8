import { expect, test } from 'vitest';
import { expandSystemSweep, MAX_SYSTEM_SWEEP_CONFIGURATIONS } from './sweep.ts';

const expand = (spec: string): string[] => expandSystemSweep(spec, 'flag --system');

test.each([
  ['etcd', ['etcd']],
  ['etcd@3.5:a=1,b=2', ['etcd@3.5:a=1,b=2']],
  ['./x.ts:timeout=1s|2s|5s', ['./x.ts:timeout=1s', './x.ts:timeout=2s', './x.ts:timeout=5s']],
  ['x:a=1|2,b=3,c=4|5', ['x:a=1,b=3,c=4', 'x:a=1,b=3,c=5', 'x:a=2,b=3,c=4', 'x:a=2,b=3,c=5']],
  ['etcd@3.5:a=1|2', ['etcd@3.5:a=1', 'etcd@3.5:a=2']],
  ['etcd@3.5|3.6', ['etcd@3.5', 'etcd@3.6']],
  ['etcd@3.5|3.6:a=1|2', ['etcd@3.5:a=1', 'etcd@3.5:a=2', 'etcd@3.6:a=1', 'etcd@3.6:a=2']],
  ['kafka:broker:a.b=1|2', ['kafka:broker:a.b=1', 'kafka:broker:a.b=2']],
  ['C:\\x.ts:on=true|false', ['C:\\x.ts:on=true', 'C:\\x.ts:on=false']],
  ['./a|b/@scope/x.ts', ['./a|b/@scope/x.ts']],
])('expands %s', (spec, expected) => {
  expect(expand(spec)).toEqual(expected);
});

test('a sweep may reach the limit, but not exceed it', () => {
  const values = (count: number): string => Array.from({ length: count }, (_, i) => i).join('|');
  expect(expand(`x@1|2:a=${values(4)},b=${values(4)}`)).toHaveLength(MAX_SYSTEM_SWEEP_CONFIGURATIONS);
  expect(() => expand(`x:a=${values(3)},b=${values(11)}`)).toThrow(
    expect.objectContaining({
      code: 'invalid-value',
      where: 'flag --system',
      fix: 'list fewer values, because each configuration of a system runs its own trials',
    }),
  );
});
