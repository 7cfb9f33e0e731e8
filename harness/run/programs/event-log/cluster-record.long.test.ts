import { expect, test } from 'vitest';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { ClusterRecord } from './cluster-record.ts';
import { EventRecorder } from './recorder.ts';

test('an opinion ends only the periods of its pair, and a new leader ends all, but only once', () => {
  const record = new ClusterRecord();
  const send = (at: number): void => {
    for (const peer of ['n2', 'n3']) record.addTraffic('sending', 'n1', peer, at, 2);
  };
  send(1);
  record.add({ at: 2, kind: 'suspects', node: 'n2', peer: 'n1' });
  send(3);
  record.add({ at: 4, kind: 'leads', node: 'n4', leader: 'n4' });
  send(5);
  record.add({ at: 6, kind: 'leads', node: 'n4', leader: 'n4' });
  send(7);
  const periods = record
    .list()
    .flatMap((event) =>
      event.kind === 'sending' ? `${event.peer} ${event.at}-${event.until}: ${event.messages}` : [],
    );
  expect(periods.sort()).toEqual(['n2 1-1: 2', 'n2 3-3: 2', 'n2 5-7: 4', 'n3 1-3: 4', 'n3 5-7: 4']);
});

test('the record is bounded, and then says that it is incomplete', () => {
  const record = new ClusterRecord();
  for (let at = 0; at < 30_000; at++) record.add({ at, kind: 'suspects', node: 'n1', peer: 'n2' });
  expect([record.isComplete, record.list().length]).toEqual([false, 20_000]);
});

test('the log of a chatty cluster is bounded, and keeps its traffic', () => {
  const plan = { pattern: { kind: 'cluster' }, nodes: [], scenario: { warmup: 0 }, faultEvents: [] };
  const recorder = new EventRecorder(plan as unknown as TrialPlan, 'live');
  for (let at = 0; at < 50_000; at++) {
    recorder.addProgramEvent('n1', { at, action: { kind: 'log', text: 'busy' } });
    if (at <= 25_000) recorder.addPackets('n1', 'n2', at, 1);
  }
  const { events, gaps } = recorder.buildLog(0);
  expect(events.length).toBeLessThan(21_000);
  expect([gaps, events.filter(({ kind }) => kind === 'sending')]).toEqual([
    [],
    [{ at: 0, kind: 'sending', node: 'n1', peer: 'n2', until: 25_000, messages: 25_001 }],
  ]);
});
