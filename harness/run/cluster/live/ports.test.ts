import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { PortPool } from './ports.ts';

test('lends each port once until it is given back', async () => {
  const ports = new PortPool(20_000, 20_000, async () => true);
  expect(await ports.take()).toBe(20_000);
  await expect(ports.take()).rejects.toThrow('no free port between 20000 and 20000');
  ports.giveBack(20_000);
  expect(await ports.take()).toBe(20_000);
});

test('does not lend a port on which a server listens', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  await expect(new PortPool(port, port).take()).rejects.toMatchObject({ code: 'network-unavailable' });
});

test('two runs in one process start at different ports', async () => {
  const pools = [0, 1].map(() => new PortPool(20_000, 29_999, async () => true));
  const [first, second] = await Promise.all(pools.map((pool) => pool.take()));
  expect(Math.abs(first! - second!)).toBeGreaterThan(1000);
});
