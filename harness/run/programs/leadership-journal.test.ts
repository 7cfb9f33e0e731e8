/** Follows the lines about leadership from a node's log into the trace. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { systems } from '../../catalogue/systems/index.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { JournalReader } from '../../trace/journal.ts';
import { readLeadershipLog } from '../../trace/programs/leadership-log.ts';
import { SystemJournals } from './system-journals.ts';

/** The first line comes before the trial. */
function record(system: System, first: string, ...later: string[]) {
  const folder = createTestFolder();
  const journals = new SystemJournals(
    system,
    [{ number: 1, name: 'n1', address: '10.0.0.1', folder }],
    folder,
  );
  journals.interpretLine(1, first);
  journals.begin({ now: () => 0 });
  for (const line of later) journals.interpretLine(1, line);
  const { leader } = journals;
  journals.detach(1)!.close();
  const journal = new JournalReader(join(folder, readdirSync(folder).find((name) => name.startsWith('n1'))!));
  return { leader, events: readLeadershipLog([{ node: 0, journal }], ['n1'])!.events };
}

test.for([
  ['etcd', 'raft.node: a1 changed leader from b2 to n1 at term 12', '12', 'a1 became follower at term 13'],
  [
    'kafka:broker',
    'Leader flatline-0 with topic id Some(x) starts at leader epoch 3 from offset 9',
    '3',
    'Follower flatline-0 starts at leader epoch 4 from offset 9',
  ],
  [
    'mongodb',
    '"msg":"Election succeeded, assuming primary role","attr":{"term":2}',
    '2',
    '"msg":"Replica set state transition","attr":{"newState":"SECONDARY","oldState":"PRIMARY"}',
  ],
  [
    'rabbitmq:nodes',
    "queue 'flatline' in vhost '/': candidate -> leader in term: 2",
    '2',
    "queue 'flatline' in vhost '/': leader -> follower in term: 3",
  ],
  [
    'zookeeper',
    'Have quorum of supporters, sids: [[1, 2]]; starting up and setting last processed zxid: 0x1a00000000',
    '0x1a',
    'Peer state changed: looking',
  ],
  [
    'patroni',
    'INFO: promoted self to leader by acquiring session lock',
    undefined,
    'INFO: Demoting self (offline)',
  ],
] as const)('%s logs when it leads and steps down', ([name, leads, term, stepsDown]) => {
  const { events } = record(systems[name]!, leads, stepsDown);
  expect(events.map((event) => [event.kind, event.term])).toEqual([
    ['announced', term],
    ['stepped-down', undefined],
  ]);
});

test('keys stay distinct, and a node leads while it holds any', () => {
  const etcd = systems['etcd']!;
  const run = { ...etcd.run!, leads: [/^got (?<key>.+)/g], stepsDown: [/^lost (?<key>.+)/] };
  const long = 'x'.repeat(100);
  const { leader, events } = record(
    { ...etcd, run },
    'got jobs/übersicht',
    `got ${long}1`,
    `got ${long}2`,
    `lost ${long}1`,
  );
  const [short, first, second, lost] = events.map(({ key }) => key);
  expect([leader, short, lost]).toEqual([1, 'jobs/übersicht', first]);
  expect(second).not.toBe(first);
});
