import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseUrlWithCredentials } from '../../../../base/secrets/address.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { type OutageWriter, RejectedLoginError } from '../writer.ts';
import { createPostgresWriter } from './writer.ts';

const SSL_REQUEST_BYTES = 8;

function encode(kind: string, body: string): Buffer {
  return Buffer.from(`${kind}\0\0\0${String.fromCharCode(body.length + 4)}${body}`, 'latin1');
}

async function listen(serve: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => serve(socket.on('error', () => undefined).resume()));
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts a fake server without TLS that answers the login with `welcome`, and statements with `answer`. */
function startServer(welcome: readonly Buffer[], answer: readonly Buffer[] = []): Promise<string> {
  return listen((socket) => {
    let turns = 0;
    socket.on('data', (data) => {
      if (turns === 0 && data.length === SSL_REQUEST_BYTES) socket.write('N');
      else socket.write(Buffer.concat(turns++ === 0 ? welcome : answer));
    });
  });
}

/** Starts a server that reports its role at login, and rejects each statement with that role. */
function startServerAs(role: 'primary' | 'standby' | 'read-only primary'): Promise<string> {
  const welcome = [
    encode('R', '\0\0\0\0'),
    encode('S', `in_hot_standby\0${role === 'standby' ? 'on' : 'off'}\0`),
    encode('S', `default_transaction_read_only\0${role === 'read-only primary' ? 'on' : 'off'}\0`),
    encode('K', '\0'.repeat(8)),
    encode('Z', 'I'),
  ];
  return startServer(welcome, [encode('E', `SERROR\0C25006\0Masked the ${role}\0\0`), encode('Z', 'I')]);
}

function createWriter(address: string): OutageWriter {
  return createPostgresWriter(parseUrlWithCredentials(address, 'test'), () => undefined);
}

/** Writes once, and returns the error message. */
function write(writer: OutageWriter): Promise<string> {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  return writer.write(1, stop.signal).then(() => 'stored', getErrorMessage);
}

test.each([
  ['', ['standby', 'primary'], 'primary'],
  ['any', ['standby', 'primary'], 'standby'],
  ['primary', ['standby', 'read-only primary', 'primary'], 'read-only primary'],
  ['read-write', ['standby', 'read-only primary', 'primary'], 'primary'],
  ['read-only', ['primary', 'standby'], 'standby'],
  ['standby', ['read-only primary', 'standby'], 'standby'],
  ['prefer-standby', ['primary', 'standby'], 'standby'],
  ['prefer-standby', ['primary'], 'primary'],
] as const)('target_session_attrs=%s chooses among %j', async (kind, roles, chosen) => {
  const hosts = await Promise.all(roles.map(startServerAs));
  const writer = createWriter(`postgres://me@${hosts.join(',')}/db?target_session_attrs=${kind}`);
  expect(await write(writer)).toBe(`asked the ${chosen}`);
});

test('takes PGTARGETSESSIONATTRS=any, and then keeps the order of the hosts', async () => {
  vi.stubEnv('PGTARGETSESSIONATTRS', 'any');
  onTestFinished(() => void vi.unstubAllEnvs());
  const writer = createWriter(
    `postgres://${await startServerAs('standby')},${await startServerAs('primary')}`,
  );
  expect([await write(writer), await write(writer)]).toEqual(['asked the standby', 'asked the standby']);
});

test('load_balance_hosts=random reaches every host', async () => {
  const hosts = `${await startServerAs('standby')},${await startServerAs('primary')}`;
  const writer = createWriter(`postgres://${hosts}?load_balance_hosts=random&target_session_attrs=any`);
  const answers = new Set<string>();
  for (let i = 0; i < 60 && answers.size < 2; i++) answers.add(await write(writer));
  expect([...answers].sort()).toEqual(['asked the primary', 'asked the standby']);
});

test('a silent host holds up only the writes that begin with it', async () => {
  const writer = createWriter(
    `postgres://me:a,b@${await listen(() => undefined)},${await startServerAs('primary')}/db`,
  );
  void write(writer);
  expect(await write(writer)).toBe('asked the primary');
});

test('gives the reason for each host, without retrying any', async () => {
  const closing = await listen((socket) => socket.end());
  const full = await startServer([encode('E', 'SFATAL\0C53300\0Mtoo many clients\0\0')]);
  const standby = await startServerAs('standby');
  expect(await write(createWriter(`postgres://me@${closing},${full},${standby}/db`))).toBe(
    `${closing}: the server closed the connection; ${full}: too many clients; ${standby}: the server is a standby`,
  );
});

test('gives up on a password only if every host rejects it', async () => {
  const rejection = [encode('E', 'SFATAL\0C28P01\0Mwrong password\0\0')];
  const [first, second] = [await startServer(rejection), await startServer(rejection)];
  const closing = await listen((socket) => socket.end());
  const writeTo = (hosts: string): Promise<void> =>
    createWriter(`postgres://me@${hosts}/db`).write(1, new AbortController().signal);
  await expect(writeTo(`${first},${second}`)).rejects.toThrow(RejectedLoginError);
  await expect(writeTo(`${first},${closing}`)).rejects.toThrow(AggregateError);
});

test.each(['require', 'verify-full'])('sslmode=%s never logs in without TLS', async (mode) => {
  const writer = createWriter(`postgres://me@${await startServerAs('primary')}/db?sslmode=${mode}`);
  expect(await write(writer)).toContain('does not support SSL');
});

test('reads back from the primary, even if any session may write', async () => {
  const hosts = `${await startServerAs('standby')},${await startServerAs('primary')}`;
  const writer = createWriter(`postgres://${hosts}?target_session_attrs=any`);
  await expect(writer.read!(new AbortController().signal)).rejects.toThrow('asked the primary');
});
