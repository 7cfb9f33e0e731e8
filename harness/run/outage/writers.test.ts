import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ShellCommandRunner } from './commands.ts';
import { createOutageWriter } from './writers.ts';

const nobody = {
  watch: () => undefined,
  forget: () => undefined,
  remove: () => undefined,
  close: async () => undefined,
};
const never = new AbortController().signal;

async function portOf(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/** Starts a fake Redis that requires a password and stores numbers. It also answers as its own Sentinel. */
async function redis(password: string): Promise<{ port: number; stored: number[] }> {
  const stored: number[] = [];
  const server = createServer((socket) => {
    let isKnown = password === '';
    socket.on('data', (data) => {
      const text = data.toString();
      const words = text.match(/[^\s*$]+/g)!.filter((_, i) => text[0] !== '*' || i % 2 === 0);
      const [name] = text[0] === '*' ? words.slice(1) : words;
      if (name === 'AUTH') {
        isKnown = words.at(-1) === password;
        socket.write(isKnown ? '+OK\r\n' : '-WRONGPASS no\r\n');
      } else if (!isKnown) socket.write('-NOAUTH Authentication required.\r\n');
      else if (name === 'SENTINEL') {
        const { port } = server.address() as AddressInfo;
        socket.write(
          words[2] === 'shop' ? `*2\r\n$9\r\n127.0.0.1\r\n$${String(port).length}\r\n${port}\r\n` : '*-1\r\n',
        );
      } else {
        stored.push(Number(words[2]));
        socket.write(':1\r\n');
      }
    });
    socket.on('error', () => undefined);
  });
  return { port: await portOf(server), stored };
}

/** Writes the number 17, and returns "stored" or the error message. */
async function write(to: string, ok?: RegExp): Promise<string> {
  const writer = await createOutageWriter(
    { write: to, ok, patience: 2000 },
    new ShellCommandRunner(nobody),
    never,
  );
  return writer.write(17, never).then(
    () => 'stored',
    (error: Error) => error.message,
  );
}

test('logs in to Redis, also through a Sentinel with a port and a master of its own', async () => {
  const { port, stored } = await redis('p@ss');
  expect(await write(`redis://:p%40ss@127.0.0.1:${port}`)).toBe('stored');
  expect(await write(`redis-sentinel://:p%40ss@127.0.0.1:1,127.0.0.1:${port}/shop`)).toBe('stored');
  expect(stored).toEqual([17, 17]);
  expect(await write(`redis://:wrong@127.0.0.1:${port}`)).toMatch(/^WRONGPASS/);
  expect(await write(`redis://127.0.0.1:${port}`)).toMatch(/NOAUTH/);
});

test('sends the number and the login of an address over HTTP', async () => {
  const asked: unknown[] = [];
  const port = await portOf(
    createHttpServer(({ method, url, headers: { authorization } }, response) => {
      asked.push([method, url, authorization]);
      response.writeHead(url === '/orders/17' ? 201 : 503).end();
    }),
  );
  expect(await write(`POST http://me:secret@127.0.0.1:${port}/orders/{n}`)).toBe('stored');
  expect(asked).toEqual([['POST', '/orders/17', `Basic ${btoa('me:secret')}`]]);
  expect(await write(`http://127.0.0.1:${port}/`)).toMatch(/^503/);
});

test('a client that has no passwords refuses one', async () => {
  await expect(write('etcd://me:secret@127.0.0.1')).rejects.toMatchObject({ code: 'unsupported' });
});
