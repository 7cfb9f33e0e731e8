// Probes from the HTML, DOM and WebSocket standards, on which a reconnecting client could depend.
import { nameError, nextEvent, sleep } from './tools.js';

const settle = () => sleep(40);
const outcome = (promise) =>
  promise.then(
    () => 'fulfilled',
    (error) => error?.name ?? 'rejected',
  );

// Returns what the body logged, even if it throws, and closes what it opened.
const probe =
  (body) =>
  async ({ http, ws }) => {
    const urls = {
      echo: ws,
      refused: `${ws}/refused`,
      stream: (text) => `${http}/silent?text=${encodeURIComponent(text)}`,
    };
    const observed = [];
    const cleanups = [];
    const log = (value) => void observed.push(value);
    const defer = (cleanup) => void cleanups.push(cleanup);
    const connect = (connection) => {
      defer(() => connection.close());
      for (const type of ['open', 'error', 'close']) {
        connection.addEventListener(type, () => log({ event: type, state: connection.readyState }));
      }
      return connection;
    };
    const tools = {
      urls,
      log,
      defer,
      newSocket: (url = urls.echo) => connect(new WebSocket(url)),
      newSource: (text) => connect(new EventSource(urls.stream(text))),
      newChannel() {
        const channel = new MessageChannel();
        defer(() => channel.port1.close());
        defer(() => channel.port2.close());
        return channel;
      },
      newWorker(script) {
        const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
        defer(() => URL.revokeObjectURL(url));
        const worker = new Worker(url);
        defer(() => worker.terminate());
        return worker;
      },
    };
    await body(tools).catch((error) => log({ threw: error?.name ?? 'unknown' }));
    const result = [...observed];
    cleanups.reverse().forEach(nameError);
    return result;
  };

export const STANDARD_PROBES = {
  'listeners-changed-during-dispatch': probe(async ({ log }) => {
    const target = new EventTarget();
    const removed = () => log('removed');
    const added = () => log('added');
    target.addEventListener('beat', () => {
      log('first');
      target.removeEventListener('beat', removed);
      target.addEventListener('beat', added);
    });
    target.addEventListener('beat', removed);
    target.dispatchEvent(new Event('beat'));
    target.dispatchEvent(new Event('beat'));
  }),
  'event-forwarded-during-and-after-dispatch': probe(async ({ log }) => {
    const inner = new EventTarget();
    const outer = new EventTarget();
    const event = new Event('beat');
    inner.addEventListener('beat', () => log(nameError(() => outer.dispatchEvent(event))));
    inner.dispatchEvent(event);
    log(nameError(() => outer.dispatchEvent(event)));
    log({ retargeted: event.target === outer, phase: event.eventPhase });
  }),
  'handler-attribute-position': probe(async ({ log }) => {
    const { signal } = new AbortController();
    signal.onabort = () => log('original');
    signal.addEventListener('abort', () => log('listener'));
    signal.onabort = () => log('replaced');
    signal.dispatchEvent(new Event('abort'));
    signal.onabort = null;
    signal.onabort = () => log('set after null');
    signal.dispatchEvent(new Event('abort'));
  }),

  'abort-removes-listeners-before-its-event': probe(async ({ log }) => {
    const controller = new AbortController();
    const { signal } = controller;
    const target = new EventTarget();
    signal.onabort = () => {
      log('abort');
      target.dispatchEvent(new Event('beat'));
    };
    target.addEventListener('beat', () => log('beat'), { signal });
    target.dispatchEvent(new Event('beat'));
    controller.abort();
    controller.abort();
  }),
  'abort-any-order-and-reason': probe(async ({ log }) => {
    const controller = new AbortController();
    const combined = AbortSignal.any([controller.signal]);
    combined.onabort = () => log({ sameReason: combined.reason === controller.signal.reason });
    controller.signal.onabort = () => log({ combinedAlreadyAborted: combined.aborted });
    controller.abort();
  }),
  'abort-timeout-zero': probe(async ({ log }) => {
    const signal = AbortSignal.timeout(0);
    log({ abortedAtOnce: signal.aborted });
    await nextEvent(signal, 'abort');
    log(nameError(() => signal.throwIfAborted()));
  }),

  'microtasks-between-timers': probe(async ({ log }) => {
    setTimeout(() => {
      log('first timer');
      queueMicrotask(() => log('microtask'));
    }, 0);
    setTimeout(() => log('second timer'), 0);
    await settle();
  }),
  'timer-delays-out-of-range': probe(async ({ log, defer }) => {
    const fired = {};
    for (const delay of [-1, NaN, Infinity, 2 ** 31 - 1, 2 ** 31, 2 ** 32 + 60000]) {
      const key = `delay ${delay}`;
      fired[key] = false;
      const timer = setTimeout(() => {
        fired[key] = true;
      }, delay);
      defer(() => clearTimeout(timer));
    }
    await settle();
    log(fired);
  }),
  'interval-cancels-itself-and-due-timer': probe(async ({ log, defer }) => {
    const interval = setInterval(() => {
      log('tick');
      clearTimeout(interval);
      clearInterval(watchdog);
    }, 5);
    const watchdog = setTimeout(() => log('watchdog'), 5);
    defer(() => clearInterval(interval));
    await settle();
  }),

  'worker-queues-early-messages': probe(async ({ log, newWorker }) => {
    const worker = newWorker('onmessage = ({ data }) => setTimeout(() => postMessage(data), 0);');
    const beats = [1, 2, 3];
    for (const beat of beats) worker.postMessage(beat);
    for (const sent of beats) log({ sent, received: (await nextEvent(worker, 'message')).data });
  }),
  'worker-close-finishes-task-and-drops-timers': probe(async ({ log, newWorker }) => {
    const worker = newWorker(
      'setTimeout(() => postMessage("timer"), 0); postMessage("before"); close(); postMessage("after");',
    );
    worker.onmessage = ({ data }) => log(data);
    await nextEvent(worker, 'message');
    await settle();
  }),
  'worker-terminate-with-queued-messages': probe(async ({ log, newWorker }) => {
    const worker = newWorker('postMessage(1); postMessage(2);');
    worker.onmessage = ({ data }) => {
      log(data);
      worker.terminate();
    };
    await nextEvent(worker, 'message');
    log(nameError(() => worker.postMessage('late')));
    await settle();
  }),
  'worker-survives-uncaught-error': probe(async ({ log, newWorker }) => {
    const worker = newWorker(
      'onmessage = ({ data }) => { if (data === "fail") throw new Error(); postMessage(data); };',
    );
    worker.onerror = (event) => {
      event.preventDefault();
      log(event.constructor.name);
    };
    worker.postMessage('fail');
    await nextEvent(worker, 'error');
    worker.postMessage('alive');
    log((await nextEvent(worker, 'message')).data);
  }),

  'port-waits-for-start': probe(async ({ log, newChannel }) => {
    const { port1, port2 } = newChannel();
    const delivered = nextEvent(port2, 'message').then(() => log('delivered'));
    port1.postMessage('beat');
    await settle();
    port2.start();
    log('started');
    await delivered;
  }),
  'port-clones-and-transfers': probe(async ({ log, newChannel }) => {
    const { port1, port2 } = newChannel();
    log(nameError(() => port1.postMessage(() => {})));
    const payload = { count: 1, buffer: new ArrayBuffer(4) };
    port1.postMessage(payload, [payload.buffer]);
    payload.count = 2;
    port2.start();
    const { data } = await nextEvent(port2, 'message');
    log({ count: data.count, bytesKept: payload.buffer.byteLength, bytesReceived: data.buffer.byteLength });
  }),
  'broadcast-skips-sender-and-closed-channels': probe(async ({ log, defer }) => {
    const name = `probe-${Math.random()}`; // Keeps concurrent runs apart; never reported.
    const [sender, closed, receiver] = ['sender', 'closed', 'receiver'].map((role) => {
      const channel = new BroadcastChannel(name);
      defer(() => channel.close());
      channel.onmessage = () => log(role);
      return channel;
    });
    sender.postMessage('beat');
    closed.close();
    await nextEvent(receiver, 'message');
    log(nameError(() => closed.postMessage('late')));
  }),

  'stream-pending-read-on-release-and-cancel': probe(async ({ log }) => {
    const stream = new ReadableStream({ cancel: () => log('source cancelled') });
    const first = stream.getReader();
    const released = outcome(first.read());
    first.releaseLock();
    log(await released);
    const second = stream.getReader();
    const [{ done }] = await Promise.all([second.read(), second.cancel()]);
    log({ done });
  }),
  'stream-decodes-split-character': probe(async ({ log }) => {
    const reader = new ReadableStream({
      start(controller) {
        for (const byte of new TextEncoder().encode('\uFEFF€')) controller.enqueue(Uint8Array.of(byte));
        controller.close();
      },
    })
      .pipeThrough(new TextDecoderStream())
      .getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) log(chunk.value);
  }),
  'fetch-aborted-while-reading-body': probe(async ({ log, defer, urls }) => {
    const controller = new AbortController();
    defer(() => controller.abort());
    const response = await fetch(urls.stream('data: beat\n\n'), { signal: controller.signal });
    const reader = response.body.getReader();
    await reader.read();
    controller.abort();
    log({ closed: await outcome(reader.closed), read: await outcome(reader.read()) });
  }),

  'socket-send-and-close-while-connecting': probe(async ({ log, newSocket }) => {
    const socket = newSocket();
    log(nameError(() => socket.send('early')));
    socket.close(4000);
    log({ stateAfterCall: socket.readyState });
    const { code, wasClean } = await nextEvent(socket, 'close');
    log({ code, wasClean });
  }),
  'socket-refused': probe(async ({ log, newSocket, urls }) => {
    const socket = newSocket(urls.refused);
    socket.onerror = (event) => log(event.constructor.name);
    const { code, wasClean } = await nextEvent(socket, 'close');
    log({ code, wasClean });
  }),
  'socket-invalid-close-arguments': probe(async ({ log, newSocket }) => {
    const socket = newSocket();
    await nextEvent(socket, 'open');
    for (const code of [1001, 1006, 2999, 5000, null]) log([code, nameError(() => socket.close(code))]);
    log({ longReason: nameError(() => socket.close(1000, 'é'.repeat(62))), state: socket.readyState });
  }),
  'socket-closed-twice-with-echo-in-flight': probe(async ({ log, newSocket }) => {
    const socket = newSocket();
    socket.onmessage = () => log('echo');
    await nextEvent(socket, 'open');
    socket.send('beat');
    socket.close(4001);
    socket.close(4002);
    log({ stateAfterCalls: socket.readyState });
    const { code, wasClean } = await nextEvent(socket, 'close');
    log({ code, wasClean });
  }),
  'socket-send-after-close': probe(async ({ log, newSocket }) => {
    const socket = newSocket();
    await nextEvent(socket, 'open');
    socket.close(1000);
    await nextEvent(socket, 'close');
    log({ send: nameError(() => socket.send('€')), buffered: socket.bufferedAmount });
  }),
  'socket-mixed-payload-order': probe(async ({ log, newSocket }) => {
    const socket = newSocket();
    log(socket.binaryType);
    socket.binaryType = 'arraybuffer';
    await nextEvent(socket, 'open');
    const payloads = [new Blob(['abc']), '', new Uint8Array(8).subarray(2, 4)];
    for (const payload of payloads) socket.send(payload);
    log({ buffered: socket.bufferedAmount });
    let remaining = payloads.length;
    await new Promise((resolve) => {
      socket.onmessage = ({ data }) => {
        log([data.constructor.name, data.byteLength ?? data.size ?? data.length]);
        if (--remaining === 0) resolve();
      };
    });
  }),

  'source-heartbeat-forms': probe(async ({ log, newSource }) => {
    const source = newSource(
      ': comment\n\nevent: ping\n\ndata\n\nevent: ping\ndata:\n\nevent: end\ndata:\n\n',
    );
    for (const type of ['message', 'ping']) source.addEventListener(type, ({ data }) => log([type, data]));
    await nextEvent(source, 'end');
  }),
  'source-last-event-id': probe(async ({ log, newSource }) => {
    const source = newSource(
      'id: 1\ndata: set\n\ndata: kept\n\nid: 2\n\ndata: inherited\n\nid\ndata: reset\n\nevent: end\ndata:\n\n',
    );
    source.onmessage = ({ data, lastEventId }) => log([data, lastEventId]);
    await nextEvent(source, 'end');
  }),
  'source-line-endings-and-unfinished-event': probe(async ({ log, newSource }) => {
    const source = newSource('\uFEFFdata:a\rdata:  b\r\ndata: c\n\ndata: unfinished\n');
    source.onmessage = ({ data }) => log(data);
    await nextEvent(source, 'message');
    await settle();
  }),
  'source-closed-inside-handler': probe(async ({ log, newSource }) => {
    const source = newSource('data: first\n\ndata: second\n\n');
    source.onmessage = ({ data }) => {
      source.close();
      log([data, source.readyState]);
    };
    await nextEvent(source, 'message');
    await settle();
  }),
  'source-server-event-named-error': probe(async ({ log, newSource }) => {
    const source = newSource('event: error\ndata: beat\n\nevent: end\ndata:\n\n');
    source.onerror = (event) => log(event.constructor.name);
    await nextEvent(source, 'end');
  }),
};
