import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ShellCommandRunner } from './commands.ts';
import { createOutageWriter, writesToAddress } from './writers.ts';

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

test('an address is not taken for a command, whatever its scheme contains', async () => {
  await expect(write('mongodb+srv://me:secret@localhost/shop')).rejects.toMatchObject({
    code: 'unsupported',
  });
  await expect(write('redis+sentinel://localhost/shop/x')).rejects.toMatchObject({ code: 'invalid-value' });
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

test.each([
  ['postgress', 'postgres'],
  ['htp', 'http'],
  ['mongo', 'mongodb'],
])('the scheme %s gets the suggestion %s', async (typed, meant) => {
  await expect(write(`${typed}://127.0.0.1`)).rejects.toMatchObject({
    code: 'unknown-name',
    message: `unknown scheme "${typed}"; did you mean "${meant}"?`,
  });
});

test('every scheme that the error for an unknown one lists makes an address', async () => {
  const { fix } = await write('gopher://127.0.0.1').catch((error) => error);
  const schemes: string[] = fix.split('schemes: ')[1].split(', ');
  expect(schemes).toContain('zookeeper');
  const runAsCommands = schemes.filter(
    (scheme) => !writesToAddress({ write: `${scheme}://db`, patience: 1 }),
  );
  expect(runAsCommands).toEqual([]);
});
