// Probes of response bodies and event streams.
import { collectMessages, readEnding } from './tools.js';

async function readEventStream(http, chunks, count) {
  const source = new EventSource(
    `${http}/chunks?${new URLSearchParams(chunks.map((chunk) => ['chunk', chunk]))}`,
  );
  const messages = await collectMessages(source, count);
  source.close();
  return messages.map(encodeURI);
}

export const STREAM_PROBES = {
  async 'cancel-during-read'({ http }) {
    const reader = (await fetch(`${http}/silent?name=read`)).body.getReader();
    await reader.read();
    const pending = reader.read();
    await reader.cancel();
    return [(await pending).done, await readEnding(http, 'read')];
  },

  async 'cancel-unread-body'({ http }) {
    await (await fetch(`${http}/silent?name=unread`)).body.cancel();
    return readEnding(http, 'unread');
  },

  async 'accept-header'({ http }) {
    return (await fetch(`${http}/accept`)).text();
  },

  'event-stream-lines'({ http }) {
    return readEventStream(http, ['\ufeffdata: a\u2028b\n\ndata: c\r', '\ndata: d\r\rda', 'ta\n\n'], 3);
  },

  'event-stream-cut-event'({ http }) {
    return readEventStream(http, ['retry: 10\nid: 1€\ndata: whole\n\nid: \0\n\nid: 2\ndata: cut\n'], 2);
  },
};
