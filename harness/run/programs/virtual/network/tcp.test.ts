import { describe, expect, test } from 'vitest';
import { buildKeepAlive, StreamReader, TestNetwork } from '../../../../dev/testing/virtual-network.ts';

const PING = Buffer.from('ping');
const HOUR = 3_600_000;

function establish(seed?: number) {
  const net = new TestNetwork(seed);
  const [client, server] = net.establish();
  return { net, client, server };
}

describe('opening and closing', () => {
  test('data that is written before the handshake arrives after it, followed by one FIN', () => {
    const net = new TestNetwork();
    const client = net.connect();
    client.write(PING);
    client.shutdown();
    expect(net.measureUntil(() => client.isEstablished)).toBeCloseTo(2, 0);
    net.advance(10);
    const server = net.accepted[0]!;
    expect([server.remoteAddress, server.remotePort, server.localPort]).toEqual(['10.0.0.2', 32_768, 80]);
    expect([server.read(), server.read(), server.read()]).toEqual([PING, 'fin', undefined]);

    server.write(PING);
    server.close();
    net.advance(10);
    expect([client.read(), client.read(), client.error]).toEqual([PING, 'fin', undefined]);
    expect([net.client.connectionCount, net.server.connectionCount, net.queue.pending()]).toEqual([0, 0, []]);
  });

  test('a port without a listener refuses after one round trip', () => {
    const net = new TestNetwork();
    net.stopListening();
    const client = net.connect();
    expect(net.measureUntil(() => client.error)).toBeCloseTo(2, 0);
    expect(client.error).toBe('ECONNREFUSED');
  });

  test('closing with unread input resets the peer', () => {
    const { net, client, server } = establish();
    client.write(PING);
    net.advance(10);
    server.close();
    net.advance(10);
    expect([client.error, client.hasInput]).toEqual(['ECONNRESET', false]);
  });

  test('data for a closed socket resets the peer', () => {
    const { net, client, server } = establish();
    server.close();
    net.advance(10);
    expect([client.read(), client.error]).toEqual(['fin', undefined]);
    client.write(PING);
    net.advance(10);
    expect(client.error).toBe('ECONNRESET');
  });

  test('a closed socket delivers what the kernel took, and waits 60 s for the FIN of the peer', () => {
    const { net, client, server } = establish();
    const reader = new StreamReader(server);
    client.write(Buffer.alloc(1_000_000));
    client.close();
    expect(net.measureUntil(() => net.client.connectionCount === 0) / 1000).toBeCloseTo(60, 1);
    expect([reader.bytes, reader.finCount]).toEqual([70_000, 1]);
  });
});

describe('the timers of Linux', () => {
  test('a connect into a partition times out after 131 s', () => {
    const net = new TestNetwork();
    net.impair({ cut: 'drop' });
    const client = net.connect();
    expect(net.measureUntil(() => client.error)).toBe(131_000);
    expect(client.error).toBe('ETIMEDOUT');
  });

  test.each([
    { healsAt: 3500, connectsAt: 4000 },
    { healsAt: 8000, connectsAt: 11_000 },
    { healsAt: 12_000, connectsAt: 19_000 },
    { healsAt: 33_000, connectsAt: 35_000 },
  ])('a connect that is cut for $healsAt ms succeeds at $connectsAt ms', ({ healsAt, connectsAt }) => {
    const net = new TestNetwork();
    net.queue.at(healsAt, net.impair({ cut: 'drop' }));
    const client = net.connect();
    expect(net.measureUntil(() => client.isEstablished)).toBeCloseTo(connectsAt + 2, 0);
  });

  test('a write into a partition times out after 924.6 s, plus 1023 round trips of backoff', () => {
    const { net, client } = establish();
    net.impair({ cut: 'drop' });
    client.write(PING);
    expect(net.measureUntil(() => client.error) / 1000).toBeCloseTo(926.6, 0);
    expect(client.error).toBe('ETIMEDOUT');
  });

  test.each([1, 400])(
    'a write 1 s into a partition of 30 s arrives 22 s after the heal (%i writes)',
    (writes) => {
      const { net, client, server } = establish();
      net.queue.at(net.queue.now() + 30_000, net.impair({ cut: 'drop' }));
      for (let i = 0; i < writes; i++)
        net.queue.at(net.queue.now() + 1000 + 125 * i, () => client.write(PING));
      net.advance(30_000);
      // The eighth retransmission follows 255 timeouts of 202 ms.
      expect(net.measureUntil(() => server.hasInput) / 1000).toBeCloseTo(22.5, 0);
    },
  );

  test('the timeout follows the measured round trip', () => {
    const { net, client, server } = establish();
    net.impair({ delay: 500 });
    for (let i = 0; i < 60; i++) {
      client.write(PING);
      net.advance(2000);
    }
    server.read();
    const heal = net.impair({ cut: 'drop' });
    client.write(PING);
    heal();
    expect(net.measureUntil(() => server.hasInput) / 1000).toBeCloseTo(1.2 + 0.5, 1);
  });

  test('keepalive after 5 s keeps a healthy connection, and ends a silent one after 15 s', () => {
    const { net, client, server } = establish();
    client.setKeepAlive(buildKeepAlive(5000));
    net.advance(HOUR);
    expect(client.error).toBeUndefined();
    server.write(PING);
    net.measureUntil(() => client.hasInput);
    net.impair({ cut: 'drop' });
    expect(net.measureUntil(() => client.error)).toBeCloseTo(15_000, 1);
    expect(client.error).toBe('ETIMEDOUT');
  });

  test('the idle time of keepalive counts from the last packet, not from the call', () => {
    const { net, client, server } = establish();
    server.write(PING);
    net.measureUntil(() => client.hasInput);
    net.impair({ cut: 'drop' });
    net.advance(3000);
    client.setKeepAlive(buildKeepAlive(5000));
    expect(net.measureUntil(() => client.error)).toBeCloseTo(12_000, 1);
  });

  test('keepalive takes an interval and a count, and can be turned off', () => {
    const { net, client, server } = establish();
    client.setKeepAlive({ idle: 5000, interval: 2000, count: 3 });
    server.setKeepAlive(buildKeepAlive(1000));
    server.setKeepAlive(undefined);
    server.write(PING);
    net.measureUntil(() => client.hasInput);
    net.impair({ cut: 'drop' });
    expect(net.measureUntil(() => client.error)).toBeCloseTo(11_000, 1);
    net.advance(HOUR);
    expect(server.error).toBeUndefined();
  });
});

describe('small writes', () => {
  /**
   * Returns how long the second of two writes takes, to a peer that has answered an earlier request at once.
   */
  function measureSecondWrite(hasNoDelay: boolean): number {
    const { net, client, server } = establish();
    const reader = new StreamReader(server);
    client.setNoDelay(hasNoDelay);
    client.write(PING);
    net.measureUntil(() => reader.bytes === PING.length);
    server.write(PING);
    net.advance(100);
    client.write(PING);
    client.write(PING);
    return net.measureUntil(() => reader.bytes === 3 * PING.length);
  }

  test("Nagle's algorithm holds a write back until the delayed acknowledgement of the one before", () => {
    expect(measureSecondWrite(false)).toBeCloseTo(40 + 3, 0);
    expect(measureSecondWrite(true)).toBeCloseTo(1, 0);
  });

  test('a pong carries the acknowledgement of its ping', () => {
    const { net, client, server } = establish();
    server.onChange = () => server.read() && server.write(PING);
    const exchange = (): number[] => {
      const before = [net.client.traffic.wireBytes, net.server.traffic.wireBytes];
      client.write(PING);
      net.advance(1000);
      return [net.client.traffic.wireBytes - before[0]!, net.server.traffic.wireBytes - before[1]!];
    };
    // The first ping is acknowledged at once, because the kernel does not yet expect a reply.
    expect(exchange()).toEqual([56 + 52, 52 + 56]);
    expect(exchange()).toEqual([56 + 52, 56]);
  });

  test('after a timeout, a new write waits for the next retransmission', () => {
    const { net, client, server } = establish();
    client.setNoDelay(true);
    net.queue.at(net.queue.now() + 30_000, net.impair({ cut: 'drop' }));
    client.write(PING);
    server.reset();
    net.advance(30_000);
    client.write(PING);
    expect(net.measureUntil(() => client.error) / 1000).toBeCloseTo(21.7, 0);
    expect(client.error).toBe('ECONNRESET');
  });
});

describe('half-open connections', () => {
  test('a reboot of the peer is noticed only by the next write', () => {
    const { net, client } = establish();
    net.server.forgetConnections();
    net.advance(HOUR);
    expect(client.error).toBeUndefined();
    client.write(PING);
    expect(net.measureUntil(() => client.error)).toBeCloseTo(2, 0);
    expect(client.error).toBe('ECONNRESET');
  });

  test('a sleeping host sends nothing and does not time out', () => {
    const { net, client, server } = establish();
    net.client.setPowered(false);
    client.write(PING);
    net.advance(HOUR);
    expect([server.hasInput, client.error]).toEqual([false, undefined]);
    net.client.setPowered(true);
    net.advance(10);
    expect(server.read()).toEqual(PING);
  });
});

describe('flow and congestion control', () => {
  test('a write of 20 MB waits until the peer reads', () => {
    const { net, client, server } = establish();
    client.write(Buffer.alloc(20_000_000));
    net.advance(HOUR);
    expect([client.excessBytes, client.error]).toEqual([20_000_000 - (256 + 128) * 1024, undefined]);
    const excessAtChanges: number[] = [];
    client.onChange = () => excessAtChanges.push(client.excessBytes);
    const reader = new StreamReader(server);
    expect(net.measureUntil(() => reader.bytes === 20_000_000)).toBeLessThan(1000);
    expect(excessAtChanges).toEqual([0]);
  });

  test.each([100, 10, 1])('1 MB at %i kB/s takes the time of its packets', (rate) => {
    const { net, client, server } = establish();
    const reader = new StreamReader(server);
    net.impair({ rate });
    client.write(Buffer.alloc(1_000_000));
    // 691 segments with 52 bytes of headers each.
    expect(net.measureUntil(() => reader.bytes === 1_000_000) / (1_035_932 / rate)).toBeCloseTo(1, 1);
  });

  test('small messages keep arriving while their acknowledgements wait behind an upload', () => {
    const { net, client, server } = establish();
    new StreamReader(server);
    const reader = new StreamReader(client);
    // Nagle's algorithm would wait for each acknowledgement that travels with the upload.
    server.setNoDelay(true);
    net.network.impair([{ from: 'client', to: 'server' }], { rate: 10 });
    client.write(Buffer.alloc(1_000_000));
    for (let sent = 20; sent <= 20 * 800; sent += 20) {
      server.write(Buffer.alloc(20));
      net.advance(125);
      expect(reader.bytes).toBe(sent);
    }
  });

  test('a lost segment is sent again without a timeout if later segments arrive', () => {
    const { net, client, server } = establish();
    const reader = new StreamReader(server);
    const heal = net.impair({ loss: 1 });
    client.write(Buffer.alloc(1448));
    heal();
    client.write(Buffer.alloc(5 * 1448));
    expect(net.measureUntil(() => reader.bytes === 6 * 1448)).toBeCloseTo(3, 0);
  });

  test('a slow sender whose retransmission is lost sends nothing new until the timeout', () => {
    const { net, client, server } = establish();
    const reader = new StreamReader(server);
    client.setNoDelay(true);
    const healFirst = net.impair({ loss: 1 });
    client.write(PING);
    healFirst();
    net.advance(50);
    client.write(PING);
    const healSecond = net.network.impair([{ from: 'client', to: 'server' }], { loss: 1 });
    net.advance(50);
    healSecond();
    client.write(PING);
    // The timeout of 202 ms began when the loss probe was due, 6 ms after the second write.
    expect(net.measureUntil(() => reader.bytes > 0) / 1000).toBeCloseTo(0.159, 2);
  });

  test('the throughput at 2% loss is near the formula of Mathis and others', () => {
    const { net, client, server } = establish();
    const reader = new StreamReader(server);
    net.network.impair([{ from: 'client', to: 'server' }], { loss: 0.02, delay: 48 });
    client.write(Buffer.alloc(5_000_000));
    const bytesPerMs = 5_000_000 / net.measureUntil(() => reader.bytes === 5_000_000);
    const predicted = (1448 / 50) * Math.sqrt(1.5 / 0.02);
    expect(bytesPerMs / predicted).toBeGreaterThan(0.7);
    expect(bytesPerMs / predicted).toBeLessThan(1.3);
  });
});
