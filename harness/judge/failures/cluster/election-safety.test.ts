import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Defect } from '../../../base/result/defects.ts';
import {
  buildClusterContext,
  crashDuring,
  leadDuring,
  talkDuring,
} from '../../../dev/testing/literal-cluster-logs.ts';
import { diagnoseCluster } from './diagnose.ts';

const PLACE = { node: 'n3', peer: 'n2', since: 14_000, at: 20_000 };

function findCause(defect: Defect, events: (TrialEvent | TrialEvent[])[]) {
  const context = buildClusterContext({ mode: 'simulated', events: [...events, talkDuring('n1', 'n2', 0)] });
  return diagnoseCluster(context, { kind: 'defect', defect, description: '', ...PLACE })?.diagnosis?.rule;
}

test('a term was won twice only if the log has both announcements', () => {
  const win = (node: string, at: number): TrialEvent => ({
    kind: 'leads',
    node,
    leader: node,
    at,
    term: '4',
  });
  expect(findCause('shared-term', [win('n2', 14_000), win('n3', 20_000)])).toBe('term-won-twice');
  expect(findCause('shared-term', [win('n3', 20_000)])).toBeUndefined();
});

test('a node ignores the leader only if it hears it', () => {
  const events: TrialEvent[] = [
    { kind: 'leads', node: 'n3', leader: 'n1', at: 1000 },
    ...leadDuring('n2', 14_000),
  ];
  expect(findCause('disputed-leader', [events, talkDuring('n2', 'n3', 15_000)])).toBe('leader-ignored');
  expect(findCause('disputed-leader', events)).toBeUndefined();
});

test.for([
  ['n3', true],
  ['n2', false],
] as const)('if %s owned the lease, the exit of n3 names exitsOnSuspicion: %s', ([owner, isNamed]) => {
  const context = buildClusterContext({
    mode: 'simulated',
    faults: [crashDuring('n1', 10_000, 40_000)],
    events: [
      leadDuring(owner, 1000, 12_000),
      { kind: 'exited', node: 'n3', at: 12_000, reason: 'exit code 1' },
    ],
  });
  const { fix } = diagnoseCluster({ ...context, stores: ['n1'] }, { kind: 'error', ...PLACE })!.diagnosis!;
  expect(fix.includes('exitsOnSuspicion')).toBe(isNamed);
});
