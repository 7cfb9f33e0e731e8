import { expect, test } from 'vitest';
import { writeClusterDefinition } from '../../../../dev/testing/virtual-cluster/define.ts';
import { run } from '../../../../index.ts';

const START = `start: (me, all, values) => {
  const { command: [, , ...names], ...process } = member(me, all, values);
  return [{ ...process, command: ['node', file('counting-member.js'), ...names] }];
}`;

test('only a counter that is never reset fails rare-hiccups', async () => {
  const variants = ['no-reset', '', 'window', 'hasty'];
  const system = variants.map((bug) => writeClusterDefinition({ transport: 'udp', bug, run: START }));
  const { json } = await run({ scenario: 'rare-hiccups', system, simulate: true, jobs: 1 });
  const checks = json.scenarios
    .flatMap((scenario) => scenario.checks)
    .filter(({ name }) => name === 'failures-expire');
  expect(Object.fromEntries(checks.map(({ row, verdict }) => [row, verdict]))).toEqual({
    'no-reset': 'fail',
    healthy: 'pass',
    window: 'pass',
    hasty: 'pass',
  });
});
