import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { type NameLookup, sharedLookup, shareLookups } from './shared-lookup.ts';

/** A shared lookup whose requests stay open until the test answers them. */
function createPendingLookups() {
  const requests: { hostname: string; answer: Parameters<NameLookup>[2] }[] = [];
  const answers: unknown[] = [];
  const lookup = shareLookups((hostname, _, answer) => requests.push({ hostname, answer }));
  const ask = (hostname: string, family = 4): void =>
    lookup(hostname, { family }, (error, address) => answers.push(error?.message ?? address));
  return { requests, answers, ask };
}

test('callers share the running request for a name, and a name that hangs holds up no other', () => {
  const { requests, answers, ask } = createPendingLookups();
  for (const hostname of ['dead', 'db', 'dead', 'db', 'db']) ask(hostname);
  expect(requests.map(({ hostname }) => hostname)).toEqual(['dead', 'db']);
  requests[1]!.answer(null, '10.0.0.1', 4);
  expect(answers).toEqual(['10.0.0.1', '10.0.0.1', '10.0.0.1']);
});

test('neither an answer nor an error is cached', () => {
  const { requests, answers, ask } = createPendingLookups();
  ask('db');
  requests[0]!.answer(null, '10.0.0.1', 4);
  ask('db');
  ask('db');
  requests[1]!.answer(new Error('ENOTFOUND'), '');
  ask('db');
  requests[2]!.answer(null, '10.0.0.2', 4);
  expect(answers).toEqual(['10.0.0.1', 'ENOTFOUND', 'ENOTFOUND', '10.0.0.2']);
});

test('requests with different options are not shared', () => {
  const { requests, ask } = createPendingLookups();
  ask('db', 4);
  ask('db', 6);
  expect(requests).toHaveLength(2);
});

test('sockets connect through the shared lookup', async () => {
  const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const connectByName = async (): Promise<string | undefined> => {
    const socket = connect({ host: 'localhost', port, lookup: sharedLookup }).resume();
    await once(socket, 'connect');
    const { remoteAddress } = socket;
    // Closing the server would reset a connection that it has not accepted yet.
    await once(socket, 'close');
    return remoteAddress;
  };
  expect(await Promise.all([connectByName(), connectByName()])).toEqual(['127.0.0.1', '127.0.0.1']);
});
