import { expect, test } from 'vitest';
import { buildRealSystemBlocks, isRedundantWithSystemBlock } from './real-systems.ts';

const downtimes = { failed: [2000], unended: [], faults: 1 };
const writes = { candidate: 'etcd', typical: 2000, ...downtimes, anyClient: downtimes, lost: 0 };
const scenarioWith = (title: string, typical: number) => ({
  title,
  rows: [
    { label: 'etcd', metrics: {}, figures: { crashes: 1, unnoticed: 0, typical, slowest: typical } },
    { label: 'system:etcd', modelOf: 'etcd' },
  ],
});
const best = { kind: 'fastest without false positives', text: '' } as const;

test('a block has the detection time of its own scenario', () => {
  const result = {
    findings: ['crash', 'shutdown'].map((scenario) => ({
      kind: 'writes failed',
      scenario,
      systems: [{ ...writes, after: [] }],
    })),
    scenarios: [scenarioWith('crash', 1500), scenarioWith('shutdown', 50)],
  } as never;
  const blocks = buildRealSystemBlocks(result, { kind: 'writes failed', text: '', about: 'shutdown' });
  const facts = [
    ['Write downtime', '2.00 s (1 of 1 fault interrupted writes)'],
    ['Client downtime', 'p50 2.00 s for the first client (write_outage)'],
    ['Lost writes', '0 acknowledged writes'],
    ['Detection time', 'p50 0.05 s, max 0.05 s (1 of 1 crash detected)'],
  ];
  expect(blocks).toMatchObject([{ summary: 'etcd', open: true, blocks: [{ facts }] }]);
  expect(buildRealSystemBlocks(result, best)).toEqual([]);
  expect(isRedundantWithSystemBlock(result, best)).toBe(false);
});

test('the block of a single system replaces the statement about the best configuration', () => {
  const scenarios = [scenarioWith('crash', 1500)];
  const findings = [{ kind: 'writes failed', systems: [writes] }];
  expect(isRedundantWithSystemBlock({ findings, scenarios } as never, best)).toBe(true);
  expect(isRedundantWithSystemBlock({ findings: [], scenarios } as never, best)).toBe(false);
});
