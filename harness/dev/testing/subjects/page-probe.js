/** A page that prints what its browser does, one `name: value` in each line, and then connects. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { WebSocketServer } from 'ws';

export const environment = 'browser';
export const settings = { interval: 10_000, timeout: 10_000 };
export const watchers = ['client'];

function print(name, value) {
  console.log(`${name}: ${JSON.stringify(value)}`);
}

function answerRequest(request, response) {
  const path = request.url.split('?')[0];
  if (path === '/negotiate') {
    response.write(`${request.method} ${request.headers.host} `);
    request.pipe(response);
  } else if (path === '/events') {
    const id = request.headers['last-event-id'];
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.end(id ? `data: after ${id}\n\n` : ': hello\nretry: 5\nid: 7\ndata: a\ndata: b\n\n');
  } else if (path !== '/hang') response.writeHead(404).end();
}

export async function server({ host, port }) {
  const http = createServer(answerRequest);
  new WebSocketServer({ server: http }).on('connection', (socket, { url, headers }) => {
    const timer = setTimeout(() => undefined);
    const globals = ['window' in globalThis, 'leaked' in globalThis, typeof timer, 'onLine' in navigator];
    socket.send(JSON.stringify({ url, host: headers.host, origin: headers.origin, globals }));
    socket.on('error', () => undefined);
    socket.on('message', (data, binary) => {
      if (`${data}` === 'close') socket.close(4000, 'bye');
      else if (`${data}` === 'cut') socket.terminate();
      else socket.send(data, { binary });
    });
  });
  await once(http.listen(port, host), 'listening');
}

function nextEvent(target, type) {
  return new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));
}

function nameError(call) {
  try {
    call();
    return 'none';
  } catch (error) {
    return error.name;
  }
}

async function probeWindow() {
  print('fresh', [window.leaked ?? null, localStorage.getItem('visits')]);
  window.leaked = true;
  localStorage.setItem('visits', '1');
  window.process = { env: {} };
  print(
    'window',
    [self, globalThis, document.defaultView].every((alias) => alias === window),
  );
  print('origin', location.origin);
  print('Node.js', [typeof process, typeof setImmediate, typeof Buffer]);
  await nextEvent(document, 'DOMContentLoaded');
  const custom = nextEvent(window, 'custom');
  dispatchEvent(new CustomEvent('custom', { detail: 1 }));
  print('event', [(await custom).detail, (await custom).target === window]);
  const { port1, port2 } = new MessageChannel();
  port2.postMessage('soon');
  port1.start();
  print('channel', (await nextEvent(port1, 'message')).data);
  // The server must not notice a global that the page redefines or deletes long after loading.
  await new Promise((resolve) => setTimeout(resolve, 1));
  Object.defineProperty(window, 'setTimeout', { value: setTimeout });
  Reflect.deleteProperty(window, 'BroadcastChannel');
  location.reload();
}

async function probeErrors() {
  const message = new Promise((resolve) => {
    window.onerror = resolve;
  });
  setTimeout(() => {
    throw new Error('thrown');
  });
  print('onerror', await message);
  void Promise.reject(new Error('rejected'));
  print('rejection', (await nextEvent(window, 'unhandledrejection')).reason.message);
}

function sendXmlHttpRequest(url, timeout) {
  const request = new XMLHttpRequest();
  request.open('POST', url);
  request.timeout = timeout;
  request.send('xhr');
  return new Promise((resolve) => {
    request.ontimeout = () => resolve(['timeout', request.readyState]);
    request.onload = function () {
      resolve([this.status, this.responseText]);
    };
  });
}

async function probeRequests() {
  const negotiated = await fetch('https://live.example/negotiate', { method: 'POST', body: 'fetch' });
  print('server', await negotiated.text());
  print('unknown to server', await (await fetch('/token?secret=1')).json());
  print('missing on server', (await fetch('https://live.example/missing')).status);
  print('xhr', await sendXmlHttpRequest('https://live.example/negotiate', 0));
  print('xhr timeout', await sendXmlHttpRequest('https://live.example/hang', 20));
  const aborted = fetch('https://live.example/hang', { signal: AbortSignal.timeout(20) });
  print('abort', await aborted.catch((error) => error.name));
  const source = new EventSource('https://live.example/events');
  print('events', [(await nextEvent(source, 'message')).data, (await nextEvent(source, 'message')).data]);
  source.close();
}

async function probeSocket() {
  const socket = new WebSocket('wss://live.example:8443/feed?room=1', ['chat']);
  print(
    'early send',
    nameError(() => socket.send('early')),
  );
  print('handshake', JSON.parse((await nextEvent(socket, 'message')).data));
  print('socket', [socket.protocol, socket.readyState === WebSocket.OPEN, 'terminate' in socket]);
  print('bad arguments', [nameError(() => socket.close(1001)), nameError(() => new WebSocket('ftp://a'))]);
  socket.send(new TextEncoder().encode('bytes'));
  const reader = new FileReader();
  reader.readAsText((await nextEvent(socket, 'message')).data);
  print('blob', (await nextEvent(reader, 'load')).target.result);
  socket.close();
}

async function probeClosing(name, close) {
  const socket = new WebSocket('/relative');
  let hasFailed = false;
  socket.onerror = () => {
    hasFailed = true;
  };
  if (name !== 'while connecting') await nextEvent(socket, 'open');
  close(socket);
  const { code, reason, wasClean } = await nextEvent(socket, 'close');
  print(`closed ${name}`, [code, reason, wasClean, hasFailed]);
}

async function probeOtherHosts() {
  print('other host', await sendXmlHttpRequest('https://other.example/negotiate', 0));
  navigator.sendBeacon('https://stats.example/log?user=1', 'data');
  const script = Object.assign(document.createElement('script'), { src: 'https://cdn.example/a.js' });
  document.head.append(script);
  globalThis.fetch = async () => Response.json({ token: 'mine' });
  print('replaced fetch', await (await window.fetch('/token')).json());
}

export async function client({ up }) {
  await probeWindow();
  await probeErrors();
  await probeRequests();
  await probeSocket();
  await probeClosing('by page', (socket) => socket.close(3000, 'done'));
  await probeClosing('by server', (socket) => socket.send('close'));
  await probeClosing('by cut', (socket) => socket.send('cut'));
  await probeClosing('while connecting', (socket) => socket.close());
  await probeOtherHosts();
  const socket = new WebSocket('/feed');
  socket.onopen = () => up(socket);
}
