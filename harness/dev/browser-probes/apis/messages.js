// Probes of message ports and Workers.
import { collectMessages, nameError, nextEvent, readEnding, sleep, startWorker } from './tools.js';

export const MESSAGE_PROBES = {
  async 'port-queues-until-started'() {
    const { port1, port2 } = new MessageChannel();
    const heard = [];
    port1.addEventListener('message', ({ data }) => heard.push(data));
    port2.postMessage(1);
    port2.postMessage(2);
    await sleep(50);
    return [heard.length, await collectMessages(port1, 2)];
  },

  'closed-broadcast-channel'() {
    const channel = new BroadcastChannel('closed');
    channel.close();
    return nameError(() => channel.postMessage(1));
  },

  async 'transfer-to-worker'() {
    const worker = startWorker(`onmessage = ({ data: { port, bytes }, ports }) => {
      port.onmessage = ({ data }) => port.postMessage([data, port === ports[0], bytes.byteLength]);
    };`);
    const { port1, port2 } = new MessageChannel();
    const bytes = new ArrayBuffer(4);
    port1.postMessage('early');
    worker.postMessage({ port: port2, bytes }, [port2, bytes]);
    return [bytes.byteLength, await collectMessages(port1, 1)];
  },

  'module-worker-scope'() {
    const source = `await null;
      setTimeout(function () { postMessage([self instanceof WorkerGlobalScope, this === self, name, typeof window]); });`;
    return collectMessages(startWorker(source, { type: 'module', name: 'beat' }), 1);
  },

  async 'error-in-worker-timer'() {
    const worker = startWorker(`onerror = (message) => message.includes('handled');
      for (const text of ['handled', 'passed on']) setTimeout(() => { throw new Error(text); });`);
    worker.onerror = (event) => event.preventDefault();
    return (await nextEvent(worker, 'error')).message;
  },

  async 'terminate-ends-connections'({ http, ws }) {
    const worker = startWorker(`
      self.socket = new WebSocket('${ws}/?name=socket');
      socket.onopen = socket.onclose = () => postMessage(null);
      self.source = new EventSource('${http}/silent?name=source');
      source.onopen = () => postMessage(null);
      fetch('${http}/silent?name=fetch').then((response) => { postMessage(null); return response.text(); });`);
    const messages = await collectMessages(worker, 3);
    worker.terminate();
    const endings = await Promise.all(['socket', 'source', 'fetch'].map((name) => readEnding(http, name)));
    return [endings, messages.length];
  },

  async 'worker-closes-itself'() {
    const worker = startWorker(`setTimeout(() => postMessage('timer')); close(); postMessage('last');`);
    const messages = await collectMessages(worker, 1);
    await sleep(50);
    return messages;
  },
};
