import { expect, test } from 'vitest';
import { buildClusterContext, crashDuring, leadDuring } from '../../../dev/testing/literal-cluster-logs.ts';
import { diagnoseFailedBootstrap } from './bootstrap.ts';

const ALL_DOWN = ['n1', 'n2', 'n3'].map((node) => crashDuring(node, 10_000, 12_000));
const FIRST_TERM = leadDuring('n1', 1000);
const PLACE = { node: 'n1', peer: 'n3', since: 30_000, at: 50_000 };

test.for([
  ['all nodes were down', ALL_DOWN, [FIRST_TERM], 'no-bootstrap'],
  ['one node stayed up', ALL_DOWN.slice(0, 2), [FIRST_TERM], undefined],
  ['nobody ever led', ALL_DOWN, [], undefined],
  ['a node has led since', ALL_DOWN, [FIRST_TERM, leadDuring('n2', 15_000, 30_000)], undefined],
  ['another fault followed', [...ALL_DOWN, crashDuring('n2', 13_000, 30_000)], [FIRST_TERM], undefined],
] as const)('a missing leader if %s', ([, faults, events, rule]) => {
  const context = buildClusterContext({ faults, events });
  const finding = diagnoseFailedBootstrap(context, {
    kind: 'defect',
    defect: 'no-leader',
    description: '',
    ...PLACE,
  });
  expect(finding?.diagnosis?.rule).toBe(rule);
});
