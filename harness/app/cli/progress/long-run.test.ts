import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { describeLongRun } from './long-run.ts';

const GO_CLIENT = {
  kind: 'connection',
  label: 'go',
  file: resolve('go.mjs'),
  commands: ['client'],
  heartbeat: { interval: 54_000 },
  timeout: 6000,
};

const announce = (pattern, flags, wallTime = 1_200_000) =>
  describeLongRun(wallTime, [{ candidates: [{ pattern }] }], ['run', ...flags.split(' ')]);

test.for([
  [undefined, 'crash', 'crash --simulate'],
  [undefined, 'crash --name first -q', 'crash -q --simulate'],
  [{ ...GO_CLIENT, commands: [] }, '--system ./go.mjs --kernel-network', '--system ./go.mjs --simulate'],
  [GO_CLIENT, '--system ./go.mjs -q', '--system "./go.mjs:interval=9s,timeout=1s" -q'],
  [GO_CLIENT, '--system=go.mjs:timeout=6s,tls=1', '"--system=go.mjs:tls=1,interval=9s,timeout=1s"'],
  [GO_CLIENT, '--project go', '--project go --system "./go.mjs:interval=9s,timeout=1s"'],
])('a long run names a quicker command (%#)', ([pattern, flags, quicker]) => {
  const lines = announce(pattern, flags);
  expect(lines[0]).toBe('estimated time: 20 min');
  expect(lines.at(-1).split(' run ').at(-1)).toBe(quicker);
});

test('a short run is not announced, and one that cannot be quicker gets no advice', () => {
  expect(announce(undefined, 'crash', 59_000)).toEqual([]);
  expect(announce({ ...GO_CLIENT, timeout: 1500 }, '--system ./go.mjs')).toHaveLength(1);
  expect(announce({ kind: 'cluster' }, '--system etcd')).toHaveLength(1);
});
