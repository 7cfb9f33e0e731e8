import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { parseAllowedPeers } from './allowed-peers.ts';
import { PeerAdmissionGate } from './gate.ts';
import { IgnoredMessageCounter } from './ignored.ts';

const SECOND = 1000;
const MINUTE = 60_000;
const HOUR = 3_600_000;

function gateFor(list?: string, interval = SECOND) {
  const file = join(createTestFolder(), 'peers.txt');
  writeFileSync(file, list ?? '*');
  const said: string[] = [];
  const peers = new Map<string, number[]>();
  const ignored = new IgnoredMessageCounter((line) => void said.push(line));
  const gate = new PeerAdmissionGate({
    interval,
    ignored,
    allowed: parseAllowedPeers([file]),
    isPeer: (name) => peers.has(name),
  });
  const send = (text: string, at: number, from = '10.0.0.1:999') => {
    for (const { heartbeat, source, at: came } of gate.received(Buffer.from(text), from, at)) {
      const name = heartbeat.peer ?? source;
      peers.set(name, [...(peers.get(name) ?? []), came]);
    }
  };
  return { gate, send, peers, said, counts: ignored.counts };
}

describe('a sender is a peer', () => {
  test.each([
    ['with rising numbers', ['db1 7', 'db1 8', 'db1 12'], 'db1'],
    ['although heartbeats overtake each other', ['db1 1', 'db1 0', 'db1 0', 'db1 2', 'db1 3'], 'db1'],
    ['after it has restarted', ['db1 500', 'db1 501', 'db1 0', 'db1 1', 'db1 2'], 'db1'],
    ['without numbers', Array(10).fill('db1'), 'db1'],
    ['without a name', [...Array(9).fill(''), '{"alive": true}'], '10.0.0.1:999'],
  ])('%s, and none of its heartbeats is lost', (_, texts, name) => {
    const { gate, send, peers, counts } = gateFor();
    texts.slice(0, -1).forEach((text, i) => send(text, i * SECOND));
    expect([peers.size, gate.newcomers]).toEqual([0, 1]);
    send(texts.at(-1)!, (texts.length - 1) * SECOND);
    gate.end(HOUR);
    expect([...peers]).toEqual([[name, texts.map((_, i) => i * SECOND)]]);
    expect([counts.stray, gate.newcomers]).toEqual([0, 0]);
  });

  test('although it sends once an hour, if that is the interval', () => {
    const { gate, send, peers } = gateFor(undefined, HOUR);
    for (let hour = 0; hour < 3; hour++) {
      gate.forgetSilent(hour * HOUR);
      send(`backup ${hour}`, hour * HOUR);
    }
    expect([...peers.keys()]).toEqual(['backup']);
  });

  test('amid a flood of strangers, who take no more memory than 10,000', () => {
    const { gate, send, peers, counts, said } = gateFor();
    for (let i = 0; i < 30_000; i++) {
      send('', i / 5, `10.9.9.9:${i}`);
      if (i % 5000 === 0) send(`db1 ${i / 5000}`, i / 5);
    }
    expect([...peers.keys()]).toEqual(['db1']);
    expect([gate.newcomers, counts.stray, said.length]).toEqual([10_000, 20_000, 1]);
  });
});

describe('nobody is a peer for', () => {
  test('one packet, which is named after ten intervals, and forgotten after ten minutes', () => {
    const { gate, send, peers, counts, said } = gateFor();
    send('hello', 0);
    gate.forgetSilent(10 * SECOND);
    expect(said).toHaveLength(0);
    gate.forgetSilent(11 * SECOND);
    expect(said).toHaveLength(1);
    gate.forgetSilent(10 * MINUTE - 1);
    expect([gate.newcomers, counts.stray]).toEqual([1, 0]);
    gate.forgetSilent(10 * MINUTE);
    expect([gate.newcomers, counts.stray, peers.size]).toEqual([0, 1, 0]);
    expect(said).toEqual([expect.stringContaining('hello at 10.0.0.1')]);
  });

  test('a health check of several lines, however often it comes', () => {
    const { gate, send, peers, counts, said } = gateFor();
    const request = ['GET /health HTTP/1.1\r', 'Host: watch\r', 'Content-Length: 0\r', 'Accept: */*\r', '\r'];
    for (let i = 0; i < 720; i++) {
      request.forEach((line, n) => send(line, i * 10 * SECOND + n, `10.0.0.9:${30_000 + i}`));
      gate.forgetSilent(i * 10 * SECOND);
    }
    gate.end(2 * HOUR);
    expect([peers.size, counts.stray, said.length]).toEqual([0, 5 * 720, 2]);
  });

  test('what is malformed, whose beginning is quoted as plain text', () => {
    const { gate, send, said } = gateFor();
    send(`db1,5 \u001b[2J${'x'.repeat(100)}`, 0);
    gate.end(0);
    expect(said).toEqual([expect.stringContaining(`"db1,5 ?[2J${'x'.repeat(30)}"`)]);
  });

  test('a client that tries again five times', () => {
    const { send, peers } = gateFor();
    for (const second of [0, 1, 2, 3, 4, 5]) send('hello', second * SECOND);
    expect(peers.size).toBe(0);
  });
});

describe('--peers', () => {
  test('lets in its names from its networks, and names each sender that it refuses once', () => {
    const { send, peers, counts, said } = gateFor('db*\n10.0.0.0/24');
    for (let seq = 0; seq < 10; seq++) {
      send(`db1 ${seq}`, seq * SECOND);
      send(`web1 ${seq}`, seq * SECOND);
      send(`db2 ${seq}`, seq * SECOND, '[::ffff:10.0.1.1]:5');
      send(`db3 ${seq}`, seq * SECOND, '[::ffff:10.0.0.3]:5');
    }
    expect([...peers.keys()]).toEqual(['db1', 'db3']);
    expect(counts['not allowed']).toBe(20);
    expect(said.map((line) => line.split(' ')[1])).toEqual(['web1', 'db2']);
  });

  test('lets no other network keep a dead peer alive', () => {
    const { send, peers } = gateFor('10.0.0.0/24');
    for (let seq = 0; seq < 10; seq++) send(`db1 ${seq}`, seq, seq < 4 ? '10.0.0.1:5' : '192.168.0.1:5');
    expect(peers.get('db1')).toEqual([0, 1, 2, 3]);
  });
});

test('each message is passed on or counted, once', () => {
  const random = new Rng(1, 'gate');
  const below = (count: number) => Math.floor(count * random.float());
  const { gate, send, peers, counts } = gateFor('n1*\nn2*');
  for (let i = 0, at = 0; i < 20_000; i++, at += below(3) * below(2000)) {
    send(['', `n${below(400)}`, `n${below(400)} ${below(4)}`][below(3)]!, at, `10.0.0.1:${below(900)}`);
    gate.forgetSilent(at);
  }
  gate.end(Number.POSITIVE_INFINITY);
  const all = [[...peers.values()].flat().length, counts.stray, counts['not allowed']];
  expect(Math.min(...all)).toBeGreaterThan(100);
  expect(all.reduce((sum, count) => sum + count)).toBe(20_000);
});
