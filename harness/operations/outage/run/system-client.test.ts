import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { parseUrlWithCredentials } from '../../../base/secrets/address.ts';
import { createSystemAddressWriter } from './system-client.ts';

const hasIpv6 = Object.values(networkInterfaces()).some((list) =>
  list?.some(({ address }) => address === '::1'),
);

async function listen(server: Server, host: string): Promise<number> {
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return (server.address() as AddressInfo).port;
}

/** Returns the host and port of a server that closes every connection. */
async function startBrokenMember(): Promise<string> {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .end(),
  );
  return `127.0.0.1:${await listen(server, '127.0.0.1')}`;
}

async function write(address: string, warn?: (line: string) => void): Promise<void> {
  const writer = await createSystemAddressWriter(parseUrlWithCredentials(address, 'test'), 30_000, warn);
  await writer.write(17, new AbortController().signal);
}

test.skipIf(!hasIpv6)('reaches the second member of etcd over IPv6', async () => {
  const paths: unknown[] = [];
  const member = createHttpServer((request, response) => {
    paths.push(request.url);
    response.end('{}');
  });
  await write(`etcd://${await startBrokenMember()},[::1]:${await listen(member, '::1')}`);
  expect(paths).toEqual(['/v3/maintenance/status', '/v3/kv/put']);
});

test.skipIf(!hasIpv6)(
  'follows MongoDB to a primary with an IPv6 address, and reports unused parts',
  async () => {
    const requests: string[] = [];
    const member = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', (request) => {
        requests.push(/hello|insert/.exec(String(request))![0]);
        const reply = Buffer.from(`....\u0002primary\0....[::1]:${socket.localPort}\0`);
        reply.writeInt32LE(reply.length);
        socket.write(reply);
      });
    });
    const notices: string[] = [];
    const hosts = `${await startBrokenMember()},[::1]:${await listen(member, '::1')}`;
    await write(`mongodb://${hosts}/shop?tls=true`, (line) => notices.push(line));
    expect(requests).toEqual(['hello', 'insert']);
    expect(notices).toHaveLength(1);
  },
);

/** Returns the host and port of an etcd member that answers a read with `range`. */
async function startEtcdMember(range: { readonly status: number; readonly body: object }): Promise<string> {
  const member = createHttpServer(({ url }, response) => {
    if (url === '/v3/kv/range') response.writeHead(range.status).end(JSON.stringify(range.body));
    else response.end('{}');
  });
  return `127.0.0.1:${await listen(member, '127.0.0.1')}`;
}

test('reads the writes back from the last member if the others cannot serve the read', async () => {
  const isolated = await startEtcdMember({ status: 503, body: { error: 'etcdserver: no leader' } });
  const healthy = await startEtcdMember({ status: 200, body: { kvs: [{ key: btoa('flatline/17') }] } });
  const read = async (hosts: readonly string[], stop = new AbortController().signal) => {
    const address = parseUrlWithCredentials(`etcd://${hosts.join(',')}`, 'test');
    return (await createSystemAddressWriter(address, 30_000)).read!(stop);
  };
  expect(await read([isolated, isolated, healthy])).toEqual([17]);
  await expect(read([isolated, isolated, isolated])).rejects.toThrow('no leader');
  await expect(read([isolated, healthy], AbortSignal.abort(new Error('Ctrl-C')))).rejects.toThrow('Ctrl-C');
});

test('keeps the reason why no member is usable', async () => {
  const member = await startBrokenMember();
  await expect(write(`mongodb://${member}`)).rejects.toThrow(`${member} closed the connection`);
  await expect(write(`etcd://${member}`)).rejects.toThrow(/responded: no response$/);
});
