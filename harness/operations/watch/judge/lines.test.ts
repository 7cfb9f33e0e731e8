import { describe, expect, test } from 'vitest';
import { systems } from '../../../catalogue/systems/index.ts';
import { HeartbeatLineParser } from './lines.ts';

/**
 * Returns what the parser finds in these lines: each heartbeat as `peer seq`, and every other event in words.
 */
function found(lines: readonly string[], { file = 'logs/db1.log', system = '', head = [] as string[] } = {}) {
  const all: string[] = [];
  const reader = new HeartbeatLineParser(file, systems[system], {
    heard: ({ peer, seq }) => void all.push(seq === undefined ? peer : `${peer} ${seq}`),
    lastHeard: (peer, date) => void all.push(`${peer} since ${new Date(date).toISOString().slice(11, 19)}`),
    gone: (peer) => void all.push(`${peer} gone`),
    decided: (peer, what, silence) => void all.push([peer, what, silence].filter(Boolean).join(' ')),
  });
  reader.head(head);
  for (const line of lines) reader.line(Buffer.from(line));
  return all;
}

describe('ping', () => {
  test.each([
    ['Linux', '[1764576000.123456] 64 bytes from db7 (10.0.0.7): icmp_seq=17 ttl=64 time=0.051 ms'],
    ['macOS', '64 bytes from 10.0.0.7: icmp_seq=17 ttl=64 time=0.051 ms'],
    ['BusyBox', '64 bytes from 10.0.0.7: seq=17 ttl=64 time=0.051 ms'],
    ['German', '64 Bytes von 10.0.0.7: icmp_seq=17 ttl=64 Zeit=0,051 ms'],
    ['Chinese', '64 字节，来自 10.0.0.7: icmp_seq=17 ttl=64 时间=0.051 毫秒'],
    ['short', '16 bytes from 10.0.0.7: icmp_seq=17 ttl=64'],
  ])('answers are heartbeats: %s', (_, line) => {
    expect(found([line], { head: ['PING db7 (10.0.0.7) 56(84) bytes of data.'] })).toEqual(['db7 17']);
  });

  test('nothing else that it prints is one', () => {
    const lines = [
      'PING db7 (10.0.0.7) 56(84) bytes of data.',
      'no answer yet for icmp_seq=3',
      'From 10.0.0.9 icmp_seq=4 Destination Host Unreachable',
      '64 bytes from 10.0.0.7: icmp_seq=5 ttl=64 time=0.1 ms',
      '--- db7 ping statistics ---',
      '5 packets transmitted, 1 received, 80% packet loss, time 4004ms',
      'rtt min/avg/max/mdev = 0.100/0.100/0.100/0.000 ms',
    ];
    expect(found(lines)).toEqual(['db7 5']);
  });

  test('numbers go on after 65,535', () => {
    const lines = [65_534, 65_535, 0, 1].map((seq) => `64 bytes from a: icmp_seq=${seq} ttl=64 time=1.0 ms`);
    expect(found(lines)).toEqual(['db1 65534', 'db1 65535', 'db1 65536', 'db1 65537']);
  });

  test('Windows numbers nothing, and translates what it says of lost requests', () => {
    const lines = [
      'Ping wird ausgeführt für 10.0.0.7 mit 32 Bytes Daten:',
      'Antwort von 10.0.0.7: Bytes=32 Zeit=11ms TTL=64',
      'Zeitüberschreitung der Anforderung.',
    ];
    expect(found(lines)).toEqual(['db1']);
    expect(found(lines.slice(2), { head: lines.slice(0, 2) })).toEqual([]);
  });
});

describe('kubectl', () => {
  const lease = (holder: string, time: string, name = 'node-1') => ({
    kind: 'Lease',
    metadata: { namespace: 'kube-node-lease', name },
    spec: { holderIdentity: holder, renewTime: `2026-12-01T08:00:${time}.000000Z` },
  });
  const printed = (object: unknown): string[] => JSON.stringify(object, null, 4).split('\n');

  test('each renewal is a heartbeat, and what it shows first was there before', () => {
    const both = { kind: 'List', items: [lease('node-1', '01'), lease('node-2', '04', 'node-2')] };
    const lines = [both, lease('node-1', '11'), lease('node-1', '11'), lease('node-1', '21')].flatMap(
      printed,
    );
    const first = ['node-1 since 08:00:01', 'node-2 since 08:00:04'];
    expect(found(lines)).toEqual([...first, 'node-1', 'node-1']);
    expect(found([JSON.stringify(both), JSON.stringify(lease('node-1', '11'))])).toEqual([
      ...first,
      'node-1',
    ]);
  });

  test('whoever has lost or released a lease renews it no more', () => {
    const leader = (holder: string, time: string) => lease(holder, time, 'scheduler');
    const lines = [leader('a', '01'), leader('b', '20'), leader('', '21')].flatMap(printed);
    expect(found(lines)).toEqual(['a since 08:00:01', 'a gone', 'b since 08:00:20', 'b gone']);
    const events = [
      { type: 'ADDED', object: leader('a', '01') },
      { type: 'DELETED', object: leader('a', '01') },
    ];
    expect(found(events.flatMap(printed))).toEqual(['a since 08:00:01', 'a gone']);
  });

  test('YAML is read too', () => {
    const yaml = (time: string) => [
      'apiVersion: coordination.k8s.io/v1',
      'kind: Lease',
      'metadata:',
      '  name: node-1',
      '  ownerReferences:',
      '  - kind: Node',
      '    name: owner',
      'spec:',
      '  holderIdentity: node-1',
      '  leaseDurationSeconds: 40',
      `  renewTime: "2026-12-01T08:00:${time}.000000Z"`,
      '---',
    ];
    expect(found([...yaml('01'), ...yaml('11')])).toEqual(['node-1 since 08:00:01', 'node-1']);
  });
});

describe('other lines', () => {
  test('with a name and a number are those that flatline sends', () => {
    expect(found(['db3 17 1203.441', 'db3 18', '10.0.0.3 4'])).toEqual(['db3 17', 'db3 18', '10.0.0.3 4']);
  });

  test('are a heartbeat of whom the file is named after', () => {
    const lines = [
      '2026-12-01 08:00:00,123 INFO still here',
      '1764576000.123',
      '08:00:01 17',
      'caf\u00e9 \ufffd',
    ];
    expect(found(lines)).toEqual(['db1', 'db1', 'db1', 'db1']);
  });

  test('in a log of the system say what it decided itself', () => {
    const lines = [
      '[WARN] [akka://app@10.0.0.1:2552] heartbeat interval is growing too large for address akka://app@10.0.0.2:2552: 3456 millis',
      '[INFO] something else',
      'db3 17',
    ];
    const [late, ...others] = found(lines, { system: 'akka', file: 'akka.log' });
    expect(late).toMatch(/10\.0\.0\.2:2552 late for the system 3456$/);
    expect(others).toEqual(['db3 17']);
  });
});
