import { describe, expect, test } from 'vitest';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../../base/model/fault.ts';
import {
  buildDatagramSocket,
  buildKeepAlive,
  StreamReader,
  TestNetwork,
} from '../../../../dev/testing/virtual-network.ts';

const PING = Buffer.from('ping');
const HOUR = 3_600_000;
const UPSTREAM = [{ from: 'client', to: 'server' }];

/** Sends numbered datagrams 1 ms apart under the impairments, and returns what arrives. */
function sendDatagrams(count: number, impairments: LinkImpairment[], seed?: number) {
  const net = new TestNetwork(seed);
  const arrivals: { number: number; delay: Ms }[] = [];
  const receive = (data: Buffer): void => {
    const number = Number(data.toString());
    arrivals.push({ number, delay: net.queue.now() - number });
  };
  net.server.bindDatagrams(53, buildDatagramSocket({ receive }));
  for (const impairment of impairments) net.network.impair(UPSTREAM, impairment);
  for (let number = 0; number < count; number++) {
    net.client.sendDatagram(5000, net.server.address, 53, Buffer.from(String(number)));
    net.advance(1);
  }
  net.advance(1000);
  return { numbers: arrivals.map(({ number }) => number), delays: arrivals.map(({ delay }) => delay) };
}

describe('hosts', () => {
  test('a host is found by its name and by its address', () => {
    const { network, client } = new TestNetwork();
    expect(network.findHost('client')).toBe(client);
    expect(network.findHost('10.0.0.2')).toBe(client);
    expect(network.findHost('10.0.0.3')).toBeUndefined();
    const addresses = Array.from({ length: 253 }, (_, i) => network.addHost(`n${i}`).address);
    expect(addresses.slice(-2)).toEqual(['10.0.0.254', '10.0.1.1']);
  });

  test('a port has one listener for each protocol', () => {
    const { server, stopListening } = new TestNetwork();
    expect(server.listen(80, () => {})).toBeUndefined();
    expect(server.bindDatagrams(80, buildDatagramSocket())).toBeDefined();
    expect(server.bindDatagrams(80, buildDatagramSocket())).toBeUndefined();
    stopListening();
    expect(server.listen(80, () => {})).toBeDefined();
    stopListening();
    expect(server.listen(80, () => {})).toBeUndefined();
  });

  test('ephemeral ports wrap around, and skip the ports in use', () => {
    const net = new TestNetwork();
    expect(net.connect().localPort).toBe(32_768);
    net.client.bindDatagrams(32_769, buildDatagramSocket());
    const ports = Array.from({ length: 28_231 }, () => net.client.allocatePort());
    expect([ports[0], ...ports.slice(-2)]).toEqual([32_770, 60_999, 32_770]);
  });

  test('loopback has no impairments, and is not traffic', () => {
    const net = new TestNetwork();
    net.network.impair([{ from: 'server', to: 'server' }, ...UPSTREAM], { cut: 'drop' });
    net.server.connect(net.server.address, 80).write(PING);
    net.advance(10);
    expect(net.accepted[0]!.read()).toEqual(PING);
    expect(net.network.readTraffic(net.server).writes).toBe(0);
  });

  test('traffic counts writes, payload and every packet that a host sends', () => {
    const net = new TestNetwork();
    const [client] = net.establish();
    client.write(PING);
    net.client.sendDatagram(5000, net.server.address, 53, PING);
    net.advance(10);
    // A SYN or SYN-ACK has 60 bytes, other segments have 52 bytes of headers, and a datagram has 28.
    expect(net.network.readTraffic(net.client)).toEqual({
      writes: 2,
      payloadBytes: 8,
      wireBytes: 60 + 52 + (52 + 4) + (28 + 4),
    });
    // The ICMP error for the closed port has 28 bytes of headers, and quotes the datagram.
    expect(net.network.readTraffic(net.server)).toEqual({
      writes: 0,
      payloadBytes: 0,
      wireBytes: 60 + 52 + (28 + 32),
    });
  });

  test('an idle connection has no events, and a closed one leaves nothing behind', () => {
    const net = new TestNetwork();
    const [client, server] = net.establish();
    const turnBefore = net.queue.turn;
    client.write(PING);
    net.advance(HOUR);
    // The segment, its acknowledgement and the end of the hour.
    expect(net.queue.turn - turnBefore).toBe(3);
    client.setKeepAlive(buildKeepAlive(1000));
    net.impair({ cut: 'drop' });
    client.close();
    server.close();
    net.advance(HOUR);
    expect([net.client.connectionCount, net.server.connectionCount, net.queue.pending()]).toEqual([0, 0, []]);
  });
});

describe('datagrams', () => {
  test('the base delay varies by 10%, and depends only on the seed', () => {
    const { delays } = sendDatagrams(200, []);
    expect(Math.min(...delays)).toBeCloseTo(0.9, 1);
    expect(Math.max(...delays)).toBeCloseTo(1.1, 1);
    expect(sendDatagrams(200, []).delays).toEqual(delays);
    expect(sendDatagrams(200, [], 2).delays).not.toEqual(delays);
  });

  test('they count as stray only at a port that is never bound', () => {
    const net = new TestNetwork();
    net.server.bindDatagrams(51, buildDatagramSocket())!();
    for (const port of [51, 52, 53, 53]) net.client.sendDatagram(5000, net.server.address, port, PING);
    net.advance(10);
    net.server.bindDatagrams(52, buildDatagramSocket());
    expect([...net.server.strayDatagramCounts]).toEqual([[53, 2]]);
  });

  test('a closed port refuses six at once, and then one a second', () => {
    const net = new TestNetwork();
    let refusals = 0;
    const getPeer = () => ({ address: net.server.address, port: 53 });
    net.client.bindDatagrams(5000, buildDatagramSocket({ getPeer, receiveRefusal: () => refusals++ }));
    const refusalsSoFar = [1, 2].map(() => {
      for (let i = 0; i < 10; i++) net.client.sendDatagram(5000, net.server.address, 53, PING);
      net.advance(1500);
      return refusals;
    });
    expect(refusalsSoFar).toEqual([6, 7]);
  });

  test('impairments add up', () => {
    const impairment = { delay: 20, loss: 0.5 };
    const { delays } = sendDatagrams(1000, [impairment, impairment]);
    expect(delays.every((delay) => Math.round(delay) === 41)).toBe(true);
    // The tolerance is five standard errors.
    expect(Math.abs(delays.length - 250)).toBeLessThan(69);
  });

  test('a link duplicates and reorders them', () => {
    const copy = { adds: 'copy', share: 1, law: '5ms' } as const;
    expect(sendDatagrams(2, [{ draws: [copy] }]).numbers).toEqual([0, 1, 0, 1]);
    const { numbers } = sendDatagrams(50, [{ draws: [{ adds: 'delay', share: 0.5, law: '5ms' }] }]);
    expect(numbers).toHaveLength(50);
    expect(numbers).not.toEqual(numbers.toSorted((a, b) => a - b));
  });

  test.each<LinkImpairment>([{ cut: 'drop' }, { cut: 'refuse' }, { reset: true }])('%o loses them', (cut) => {
    expect(sendDatagrams(3, [cut]).numbers).toEqual([]);
  });
});

describe('resets and refusals', () => {
  test('a reset of 1 ms closes an idle connection at both ends, and no other', () => {
    const net = new TestNetwork();
    const [client, server] = net.establish();
    const other = net.network.addHost('other').connect(net.server.address, 80);
    net.advance(10);
    net.queue.at(net.queue.now() + 1, net.network.impair(UPSTREAM, { reset: true }));
    expect([client.error, server.error]).toEqual(['ECONNRESET', 'ECONNRESET']);

    const next = net.connect();
    next.write(PING);
    net.advance(10);
    expect(net.accepted.map(({ error }) => error)).toEqual(['ECONNRESET', undefined, undefined]);
    expect([net.accepted[2]!.read(), next.error, other.error]).toEqual([PING, undefined, undefined]);
  });

  test('while a reset lasts, a connection opens, and its first data breaks it', () => {
    const net = new TestNetwork();
    net.impair({ reset: true });
    const [client, server] = net.establish();
    client.write(PING);
    net.advance(10);
    expect([client.error, server.error, server.hasInput]).toEqual(['ECONNRESET', 'ECONNRESET', false]);
  });

  test('a refusing partition closes connections, and refuses new ones until it heals', () => {
    const net = new TestNetwork();
    const [client, server] = net.establish();
    const heal = net.impair({ cut: 'refuse' });
    const refused = net.connect();
    net.advance(10);
    expect([client.error, server.error, refused.error]).toEqual(['ECONNRESET', 'ECONNRESET', 'ECONNREFUSED']);
    heal();
    expect(net.establish()[0].isEstablished).toBe(true);
  });
});

describe('a partition that holds', () => {
  test('keeps sockets open, and delivers data and the close at the heal', () => {
    const net = new TestNetwork();
    const [client, server] = net.establish();
    const reader = new StreamReader(server);
    server.setKeepAlive(buildKeepAlive(5000));
    const heal = net.impair({ cut: 'hold' });
    client.write(PING);
    net.advance(HOUR);
    client.close();
    net.advance(HOUR);
    expect([client.error, server.error, reader.bytes, reader.finCount]).toEqual([undefined, undefined, 0, 0]);
    heal();
    net.advance(2);
    expect([reader.data, reader.finCount]).toEqual([PING, 1]);
  });

  test('does not count as a slow round trip', () => {
    const net = new TestNetwork();
    const [client, server] = net.establish();
    net.queue.at(60_000, net.impair({ cut: 'hold' }));
    client.write(PING);
    net.advance(61_000);
    server.read();
    const heal = net.impair({ cut: 'drop' });
    client.write(PING);
    heal();
    expect(net.measureUntil(() => server.hasInput) / 1000).toBeCloseTo(0.2, 1);
  });

  test('lets a connect succeed at the heal, unless a reset has ended it', () => {
    const net = new TestNetwork();
    const heal = net.impair({ cut: 'hold' });
    const ended = net.connect();
    net.advance(10_000);
    net.impair({ reset: true })();
    const waiting = net.connect();
    net.advance(10_000);
    expect([ended.error, waiting.isEstablished]).toEqual(['ECONNREFUSED', false]);
    heal();
    net.advance(5);
    expect(net.accepted.map(({ remotePort }) => remotePort)).toEqual([waiting.localPort]);
    expect(net.server.connectionCount).toBe(1);
  });
});

test('a UDP socket listens unless it is connected, and leaves the TCP port free', () => {
  const { server, client } = new TestNetwork();
  const unbind = server.bindDatagrams(53, buildDatagramSocket())!;
  server.bindDatagrams(54, buildDatagramSocket({ getPeer: () => ({ address: client.address, port: 1 }) }));
  expect([53, 54, 55].map((port) => server.isListening(port))).toEqual([true, false, false]);
  const stopListening = server.listen(53, () => {})!;
  unbind();
  expect(server.isListening(53)).toBe(true);
  stopListening();
  expect(server.isListening(53)).toBe(false);
});

test('TCP listeners share a port only if all of them reuse it', () => {
  const net = new TestNetwork();
  const accepted: string[] = [];
  const stopFirst = net.server.listen(81, () => accepted.push('first'), true)!;
  net.server.listen(81, () => accepted.push('second'), true);
  expect(net.server.listen(81, () => {})).toBeUndefined();
  expect(net.server.listen(80, () => {}, true)).toBeUndefined();
  const connectTenTimes = (): Set<string> => {
    for (let count = 0; count < 10; count++) net.client.connect(net.server.address, 81);
    net.advance(100);
    expect(accepted).toHaveLength(10);
    return new Set(accepted.splice(0));
  };
  expect(connectTenTimes()).toEqual(new Set(['first', 'second']));
  stopFirst();
  expect(connectTenTimes()).toEqual(new Set(['second']));
});
