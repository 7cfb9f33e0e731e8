import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { SequenceTimeline, Symptom } from '../../../base/result/failure.ts';
import {
  buildClusterContext,
  crashDuring,
  cutDuring,
  freezeDuring,
  type LiteralCluster,
  leadDuring,
  sendEachSecond,
} from '../../../dev/testing/literal-cluster-logs.ts';
import { SourceLocator } from '../locate.ts';
import { describePartition } from './cluster-rows.ts';
import { buildSequenceTimeline } from './index.ts';

const SYMPTOM: Symptom = {
  kind: 'defect',
  defect: 'several-leaders',
  description: '',
  node: 'n7',
  peer: 'n4',
  since: 14_000,
  at: 15_000,
};

function buildTimeline(cluster: LiteralCluster, evidence: readonly TrialEvent[] = []): SequenceTimeline {
  const context = buildClusterContext(cluster);
  const { index } = context.history;
  const focus = { symptom: SYMPTOM, evidence: new Set(evidence), reportsConnections: false };
  return buildSequenceTimeline(index, new SourceLocator(index.log), 1000, focus, context);
}

test('a large cluster shows two owners around their store, and one row for the traffic between faults', () => {
  const { columns, rows, notes } = buildTimeline({
    size: 20,
    stores: ['n1'],
    faults: [cutDuring(['n7'], ['n1'], 10_000, 40_000)],
    events: [
      leadDuring('n7', 1000, 41_000),
      leadDuring('n4', 14_000),
      sendEachSecond('n7', 'n1', 0),
      sendEachSecond('n9', 'n1', 0),
    ],
  });
  expect(columns).toEqual(['n4', 'n1', 'n7']);
  expect(notes[0]).toBe('n1 is the store.');
  expect(rows.map(({ text }) => text)).toEqual([
    'sends 10 messages to n1 in 9 s',
    'OWNS the lease',
    'n7 is cut off from n1',
    'sends 30 messages to n1 in 29 s',
    'OWNS the lease',
    'FAILS: several owners',
    'n7 is connected again',
    'sends 60 messages to n1 in 59 s',
    'GIVES UP the lease',
  ]);
  const arrivals = rows.flatMap((row) => (row.kind === 'event' && row.arrow ? row.arrow.arrival : []));
  expect(arrivals).toEqual(['not-shown', 'lost', 'not-shown']);
});

test('faults and changes of role are key rows, however much else happens near the evidence', () => {
  const evidence = leadDuring('n4', 1000);
  // Words differ, because lines that differ only in their numbers are collapsed.
  const chatter = Array.from({ length: 600 }, (_, i): TrialEvent => {
    const at = 1010 + 20 * i;
    return i % 5 === 0
      ? { kind: 'trusts', at, node: 'n4', peer: 'n7' }
      : { kind: 'log', at, node: 'n4', text: 'abcde'[i % 5]! };
  });
  const faults = [crashDuring('n7', 4000, 5000), freezeDuring('n4', 7000, 8000)];
  const { rows } = buildTimeline(
    { size: 7, faults, events: [evidence, chatter, leadDuring('n7', 6000)] },
    evidence,
  );
  expect(rows.filter(({ emphasis }) => emphasis === 'key').map(({ text }) => text)).toEqual(
    expect.arrayContaining(['crashes', 'restarts', 'LEADS', 'is frozen', 'resumes']),
  );
});

test('omitted events that outlast the failure end at its row, without their count', () => {
  const { rows } = buildTimeline({
    size: 7,
    events: [{ kind: 'omitted', at: 5000, until: 90_000, events: 35_909, messages: 0, attempts: 0 }],
  });
  expect(rows.map(({ text }) => text)).toEqual(['more events in 10 s', 'FAILS: several leaders']);
});

test.for([
  ['n1>n2 n2>n1 n1>n3 n3>n1', 'n1 is cut off from n2, n3'],
  ['n1>n3 n3>n1 n2>n3 n3>n2', 'n3 is cut off from n1, n2'],
  ['n1>n2 n1>n3', 'nothing gets from n1 to n2, n3'],
  ['n1>n2 n2>n3', 'partition begins'],
] as const)('the links %s are named by their sides', ([written, start]) => {
  const links = written.split(' ').map((link) => ({ from: link.slice(0, 2), to: link.slice(3) }));
  const effect = { kind: 'impairment', links, impairment: { cut: 'drop' } } as const;
  expect(describePartition({ name: 'partition', effect })?.start).toBe(start);
});
