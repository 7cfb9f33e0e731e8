// A stub of RabbitMQ, which sends a heartbeat twice per interval, and drops a silent client. It uses the codec
// of amqplib.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';

// amqplib does not export its codec, so this loads it by its path.
const requireFromAmqplib = createRequire(import.meta.resolve('amqplib'));
const defs = requireFromAmqplib('./lib/defs.js');
const frames = requireFromAmqplib('./lib/frame.js');

const MAX_FRAME_BYTES = 131_072;
const MAX_BODY_BYTES = 4088;

function serve(socket, { up, down }, { interval, timeout }) {
  let unread = Buffer.alloc(0);
  let isGreeted = false;
  let publishedCount = 0;
  let deliveredCount = 0;
  let heartbeats;
  const deadline = setTimeout(() => socket.destroy(), 2 * (interval + timeout));
  const write = (data) => socket.writable && socket.write(data);
  const sendMethod = (name, channel, fields = {}) => write(defs.encodeMethod(defs[name], channel, fields));

  function deliver(channel, text) {
    const body = Buffer.from(text);
    const deliveryTag = ++deliveredCount;
    sendMethod('BasicDeliver', channel, { consumerTag: 'c', deliveryTag, exchange: '', routingKey: 'in' });
    write(defs.encodeProperties(defs.BasicProperties, channel, body.length, {}));
    for (let start = 0; start < body.length; start += MAX_BODY_BYTES) {
      write(frames.makeBodyFrame(channel, body.subarray(start, start + MAX_BODY_BYTES)));
    }
  }

  function answer({ id, channel }) {
    switch (id) {
      case defs.ConnectionStartOk:
        return sendMethod('ConnectionTune', 0, {
          channelMax: 2047,
          frameMax: MAX_FRAME_BYTES,
          heartbeat: 60,
        });
      case defs.ConnectionOpen:
        heartbeats = setInterval(() => write(frames.HEARTBEAT_BUF), interval / 2);
        return sendMethod('ConnectionOpenOk', 0);
      case defs.ChannelOpen:
        return sendMethod('ChannelOpenOk', channel, { channelId: Buffer.alloc(0) });
      case defs.ConfirmSelect:
        return sendMethod('ConfirmSelectOk', channel);
      case defs.BasicConsume:
        sendMethod('BasicConsumeOk', channel, { consumerTag: 'c' });
        return up(socket, (text) => deliver(channel, text));
      case defs.BasicPublish:
        return sendMethod('BasicAck', channel, { deliveryTag: ++publishedCount, multiple: false });
      case defs.ChannelClose:
        return sendMethod('ChannelCloseOk', channel);
      case defs.ConnectionClose:
        sendMethod('ConnectionCloseOk', 0);
        return socket.end();
    }
  }

  socket.on('error', () => {});
  socket.on('close', () => {
    clearInterval(heartbeats);
    clearTimeout(deadline);
    down(socket, 'closed');
  });
  socket.on('data', (data) => {
    deadline.refresh();
    unread = Buffer.concat([unread, data]);
    if (!isGreeted) {
      if (unread.length < frames.PROTOCOL_HEADER.length) return;
      isGreeted = true;
      unread = unread.subarray(frames.PROTOCOL_HEADER.length);
      sendMethod('ConnectionStart', 0, {
        serverProperties: {},
        mechanisms: Buffer.from('PLAIN'),
        locales: Buffer.from('en_US'),
      });
    }
    for (;;) {
      const frame = frames.parseFrame(unread, MAX_FRAME_BYTES);
      if (!frame) return;
      unread = frame.rest;
      answer(frames.decodeFrame(frame));
    }
  });
}

export async function server(context, settings) {
  const broker = createServer({ noDelay: true }, (socket) => serve(socket, context, settings));
  await once(broker.listen(context.port, context.host), 'listening');
}
