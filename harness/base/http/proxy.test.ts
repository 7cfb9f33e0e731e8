import { once } from 'node:events';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { startEnvironmentProxy, startHttpServer } from '../../dev/testing/http-proxy.ts';
import type { NameLookup } from '../util/shared-lookup.ts';
import { openDownload } from './download.ts';
import { findProxy } from './proxy.ts';
import { sendHttpRequest } from './request.ts';

const never = new AbortController().signal;

const resolveToLoopback: NameLookup = (_, __, answer) =>
  setImmediate(answer, null, [{ address: '127.0.0.1', family: 4 }]);

async function get(address: string, signal = never): Promise<string> {
  const url = new URL(address);
  const { body } = await sendHttpRequest(url, { signal, proxy: findProxy(url), lookup: resolveToLoopback });
  return text(body);
}

test('uses the proxy, except for loopback and the hosts in NO_PROXY', async () => {
  await startEnvironmentProxy((_, response) => response.end('proxy'));
  const { port } = await startHttpServer((_, response) => response.end('direct'));
  vi.stubEnv('NO_PROXY', 'db.test, .inside.test');
  const hosts = ['outside.test', 'db.test', 'a.inside.test', 'localhost', '127.0.0.1'];
  const answers = await Promise.all(hosts.map((host) => get(`http://${host}:${port}`)));
  expect(answers).toEqual(['proxy', 'direct', 'direct', 'direct', 'direct']);
});

test('reads a lower-case variable with a login and without a scheme, and rejects a SOCKS proxy', async () => {
  const { port } = await startEnvironmentProxy(({ headers }, response) =>
    response.end(headers['proxy-authorization']),
  );
  vi.stubEnv('http_proxy', `me:hunter2@127.0.0.1:${port}`);
  expect(await get('http://outside.test')).toBe(`Basic ${btoa('me:hunter2')}`);
  vi.stubEnv('http_proxy', `socks5://127.0.0.1:${port}`);
  await expect(get('http://outside.test')).rejects.toMatchObject({
    code: 'invalid-value',
    where: 'variable http_proxy',
  });
});

test('a download follows redirects through the proxy', async () => {
  const { requested } = await startEnvironmentProxy(({ url }, response) => {
    if (url === 'http://releases.test/a') response.writeHead(302, { location: 'http://files.test/b' });
    response.end('content');
  });
  expect(await (await openDownload('http://releases.test/a', never)).text()).toBe('content');
  expect(requested).toEqual(['http://releases.test/a', 'http://files.test/b']);
});

test('a download gives up on a redirect loop', async () => {
  const { port } = await startHttpServer((_, response) => response.writeHead(302, { location: '/' }).end());
  await expect(openDownload(`http://127.0.0.1:${port}`, never)).rejects.toThrow('redirect count exceeded');
});

test('a refused tunnel names the status and the variable, but not the password', async () => {
  const { server, port } = await startEnvironmentProxy((_, response) => response.end());
  server.on('connect', (_, socket) => socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n'));
  vi.stubEnv('HTTPS_PROXY', `http://me:hunter2@127.0.0.1:${port}`);
  const message = await openDownload('https://releases.test/a', never).catch(String);
  expect(message).toMatch(/Proxy response \(407\).*HTTPS_PROXY is set/s);
  expect(message).not.toContain('hunter2');
});

test('aborting closes a tunnel that the proxy never opens', async () => {
  const { server } = await startEnvironmentProxy((_, response) => response.end());
  const stop = new AbortController();
  const outcome = get('https://outside.test', stop.signal).catch(String);
  const [, socket] = (await once(server, 'connect')) as [unknown, Socket];
  const ended = once(socket.resume(), 'end');
  stop.abort(new Error('too slow'));
  expect(await outcome).toBe('Error: too slow');
  await ended;
  socket.destroy();
});
