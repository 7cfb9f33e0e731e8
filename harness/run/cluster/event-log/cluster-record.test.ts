import { expect, test } from 'vitest';
import { ClusterRecord } from './cluster-record.ts';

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
