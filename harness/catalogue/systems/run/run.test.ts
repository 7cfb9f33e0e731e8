import { describe, expect, test } from 'vitest';
import { systems } from '../index.ts';
import { getDefaultSettingValues, type System } from '../model/define.ts';
import { readSystemSettings } from '../settings/read.ts';
import type { Member } from './shared/define.ts';
import { LogOpinionTracker } from './shared/opinions.ts';
import { buildNodeProcesses, listProgramDependencies } from './shared/processes.ts';
import { resolveStartableSystemSpec } from './shared/startable.ts';

const members: Member[] = [1, 2, 3, 4, 5].map((number) => ({
  number,
  name: `n${number}`,
  address: `10.0.0.${number}`,
  folder: `/tmp/n${number}`,
}));

const products = Object.entries(systems).filter(([, { run }]) => run);

describe.each(products)('%s', (_, system) => {
  const { run, file, settings } = system;
  const all = members.slice(0, run!.members);

  test('starts its program', () => {
    const commands = all.flatMap((me) =>
      buildNodeProcesses(system, me, all, getDefaultSettingValues(system)),
    );
    const needed = listProgramDependencies(system).map(({ program }) => program);
    expect(needed).toEqual(expect.arrayContaining(commands.map(({ command }) => command[0])));
  });

  test.runIf(file)('has the settings under test in its own file', () => {
    const values = Object.fromEntries(
      Object.entries(settings).map(([name, { default: usual, values }]) => [name, values.at(-1) ?? usual]),
    );
    const files = buildNodeProcesses(system, all[1]!, all, values).flatMap((nodeProcess) =>
      Object.entries(nodeProcess.files ?? {}),
    );
    const text = files.find(([name]) => name === file!.name)![1];
    expect(readSystemSettings(system, text, { path: file!.name }).values).toEqual(values);
  });
});

test('the name of a product means what can be started of it', () => {
  const names = ['kafka', 'kafka:2.8', 'nats', 'etcd', 'akka', './mine.ts', 'nats:cluster.ping_interval=5s'];
  expect(names.map((name) => resolveStartableSystemSpec(name).system)).toEqual([
    'kafka:broker',
    'kafka:2.8',
    'nats:route',
    'etcd',
    'akka',
    './mine.ts',
    'nats:route:cluster.ping_interval=5s',
  ]);
});

test('a version stands behind the name', () => {
  expect(resolveStartableSystemSpec('redis-sentinel@7.2:down-after-milliseconds=5s')).toEqual({
    system: 'redis-sentinel:down-after-milliseconds=5s',
    version: '7.2',
  });
  expect(resolveStartableSystemSpec('nats@2.12.0')).toEqual({ system: 'nats:route', version: '2.12.0' });
  expect(resolveStartableSystemSpec('./a@b/mine.ts')).toEqual({ system: './a@b/mine.ts' });
});

/** Parses the lines as the log of node 2, and returns the changes of opinion and of leader for each line. */
function hear(system: System, ...lines: string[]) {
  const opinions = new LogOpinionTracker(system.log!, system.run!, members);
  return lines.map((line) => {
    const changes = opinions.hear(2, line).map(({ about, state }) => `${state} ${about}`);
    const leader = opinions.leader(2, line);
    return [...changes, ...(leader === undefined ? [] : [`follow ${leader}`])].join(', ');
  });
}

test('patterns of systems that can be started say who is suspected', () => {
  expect(products.flatMap(([name, { log, run }]) => ((run!.log ?? log!).nameless ? name : []))).toEqual([]);
});

test('opinions about strangers are no opinions about members', () => {
  const opinions = new LogOpinionTracker(
    systems['redis-sentinel']!.log!,
    systems['redis-sentinel']!.run!,
    members,
  );
  opinions.hear(2, '# +sdown master mymaster 10.0.0.99 6379');
  expect([opinions.hasAny, opinions.stranger]).toEqual([false, '10.0.0.99:6379']);
  opinions.hear(2, '# +sdown master mymaster 10.0.0.1 6379');
  expect(opinions.hasAny).toBe(true);
});

test('a member is suspected until all of its processes are trusted again', () => {
  const heard = hear(
    systems['redis-sentinel']!,
    '# +sdown master mymaster 10.0.0.1 6379',
    '# +sdown sentinel 1f3c 10.0.0.1 26379 @ mymaster 10.0.0.1 6379',
    '# +switch-master mymaster 10.0.0.1 6379 10.0.0.3 6379',
    '* -sdown sentinel 1f3c 10.0.0.1 26379 @ mymaster 10.0.0.3 6379',
    '- -role-change slave 10.0.0.1:6379 10.0.0.1 6379 @ mymaster 10.0.0.3 6379 new reported role is master',
  );
  expect(heard).toEqual(['suspect 1', '', 'follow 3', '', 'trust 1']);
});

test('a member that is called by its id is trusted again, whatever it was called before', () => {
  const zookeeper = systems['zookeeper']!;
  const opinions = new LogOpinionTracker(zookeeper.log!, zookeeper.run!, members);
  for (const number of [1, 2, 3]) opinions.hear(number, `Starting quorum peer, myid=${number}`);
  const heard = [
    'Disconnected from leader (with address: /10.0.0.3:2888). Was connected for 19204ms. Sync state: true',
    'Notification: my state:LOOKING; n.sid:2, n.state:LOOKING, n.leader:2, n.round:0x2',
    'Notification: my state:FOLLOWING; n.sid:3, n.state:LOOKING, n.leader:3, n.round:0x1',
  ].map((line) => opinions.hear(1, line));
  expect(heard).toEqual([[{ about: 3, state: 'suspect' }], [], [{ about: 3, state: 'trust' }]]);
});

test('a Sentinel that hears of a new master forgets whom it suspected, except the old master', () => {
  const heard = hear(
    systems['redis-sentinel']!,
    '# +sdown master mymaster 10.0.0.1 6379',
    '# +sdown slave 10.0.0.3:6379 10.0.0.3 6379 @ mymaster 10.0.0.1 6379',
    '# +sdown slave 10.0.0.4:6379 10.0.0.4 6379 @ mymaster 10.0.0.1 6379',
    '# +sdown sentinel 1f3c 10.0.0.4 26379 @ mymaster 10.0.0.1 6379',
    '# +switch-master mymaster 10.0.0.1 6379 10.0.0.5 6379',
    '# -sdown sentinel 1f3c 10.0.0.4 26379 @ mymaster 10.0.0.5 6379',
  );
  expect(heard).toEqual(['suspect 1', 'suspect 3', 'suspect 4', '', 'trust 3, follow 5', 'trust 4']);
});

test('where a client writes, the log says who leads: otherwise all faults would strike the first member', () => {
  expect(products.flatMap(([name, { run }]) => (run!.client && !run!.leads ? name : []))).toEqual([]);
});

test.each([
  [
    'nats:route',
    "[INF] JetStream cluster new stream leader for '$G > flatline'",
    '[INF] JetStream cluster new metadata leader: n3/flatline',
  ],
  [
    'rabbitmq:nodes',
    "[notice] <0.563.0> queue 'flatline' in vhost '/': candidate -> leader in term: 2 machine version: 7",
    '[notice] <0.201.0> RabbitMQ metadata store: candidate -> leader in term: 2 machine version: 1',
  ],
])('in %s, whoever leads what the client writes to is the leader', (name, leads, other) => {
  expect(hear(systems[name]!, leads, other)).toEqual(['follow 2', '']);
});

test('two writes to NATS wait in inboxes of their own, so that neither takes the other’s confirmation', async () => {
  const inboxes: string[] = [];
  const ask = async (_: unknown, request: string) => {
    const [, inbox] = /^SUB (\S+) 1/m.exec(request)!;
    inboxes.push(inbox!);
    return new TextEncoder().encode(`MSG ${inbox} 1 2\r\n{}\r\n`);
  };
  const { client } = systems['nats:route']!.run!;
  for (const number of [1, 2]) await client!.write(number, { address: 'n1', port: 4222 }, ask as never);
  expect(new Set(inboxes).size).toBe(2);
});

test('RabbitMQ’s reader gets more than the 2,000 messages that a quorum queue delivers by default', async () => {
  const queue = [...Array.from({ length: 3000 }, (_, i) => `write ${i + 1}`), 'end'];
  const ask = async (_: unknown, request: string, isWhole: (answer: Uint8Array) => boolean) => {
    const prefetch = Number(/^prefetch-count:(\d+)$/m.exec(request)?.[1] ?? 2000);
    const frames = request.includes('SUBSCRIBE')
      ? queue.slice(0, prefetch).map((body) => `MESSAGE\n\n${body}\0`)
      : ['RECEIPT\nreceipt-id:stored\n\n\0'];
    const answer = new TextEncoder().encode(frames.join(''));
    if (!isWhole(answer)) throw new Error('no answer in time');
    return answer;
  };
  const { client } = systems['rabbitmq:nodes']!.run!;
  expect(await client!.read({ address: 'n1', port: 61_613 }, ask as never)).toHaveLength(3000);
});
