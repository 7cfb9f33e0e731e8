/** Tests the delay line on loopback. The sender connects to it directly, in place of Toxiproxy. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { LiveClock } from '../../../trace/live-clock.ts';
import { HeartbeatDelayLine } from './delay-line.ts';
import { encodeFrame, FrameDecoder } from './frames.ts';

const HOST = '127.0.0.1';

async function openLine(transport = 'oneshot') {
  const origin = process.hrtime.bigint();
  const clock = new LiveClock(origin);
  const heard = [];
  const accepted = [];
  const observer = createServer((socket) => {
    const decoder = new FrameDecoder();
    accepted.push(socket.on('error', () => undefined));
    socket.on('data', (chunk) => {
      for (const { message } of decoder.push(chunk))
        heard.push({ seq: message.seq, delay: clock.now() - message.sentAt });
    });
  });
  await once(observer.listen(0, HOST), 'listening');
  const line = new HeartbeatDelayLine();
  const port = await line.open(observer.address().port, 1, transport, Infinity);
  line.start(origin);
  onTestFinished(() => {
    line.close();
    observer.close();
  });
  const dial = () =>
    connect({ host: HOST, port })
      .on('error', () => undefined)
      .resume();
  const frame = (seq) =>
    encodeFrame({ from: 0, message: { kind: 'heartbeat', seq, incarnation: 0, sentAt: clock.now() } }, 64);
  const nextInstant = (after = 1) => new Promise((resolve) => clock.at(clock.now() + after, resolve));
  return { line, heard, accepted, dial, frame, nextInstant };
}

test('a heartbeat gets the delay of its send time, even if it is read after that delay has ended', async () => {
  const { line, heard, accepted, dial, frame, nextInstant } = await openLine();
  line.set({ delay: 300 });
  await nextInstant();
  const slowInProxy = frame(1);
  await nextInstant();
  line.set({});
  dial().end(slowInProxy);
  await expect.poll(() => heard.length).toBe(1);
  expect(heard[0].delay).toBeGreaterThanOrEqual(300);
  await expect.poll(() => accepted[0].closed).toBe(true);
});

test('a refusal closes both sides, and loses what waits', async () => {
  const { line, heard, accepted, dial, frame, nextInstant } = await openLine();
  line.set({ cut: 'hold' });
  await nextInstant();
  const sender = dial();
  sender.write(frame(1));
  await expect.poll(() => accepted.length).toBe(1);
  line.set({ cut: 'refuse' });
  await expect.poll(() => sender.closed && accepted[0].closed).toBe(true);
  line.set({});
  dial().end(frame(2));
  await expect.poll(() => heard.map(({ seq }) => seq)).toEqual([2]);
});

test('the sender sees the connection of a crashed observer close', async () => {
  const { accepted, dial } = await openLine();
  const sender = dial();
  await expect.poll(() => accepted.length).toBe(1);
  accepted[0].destroy();
  await expect.poll(() => sender.closed).toBe(true);
});

test.each(['oneshot', 'stream'])(
  'on %s, an outage delays held and new heartbeats by TCP’s backoff',
  async (transport) => {
    const { line, heard, accepted, dial, frame, nextInstant } = await openLine(transport);
    const stream = transport === 'stream' && dial();
    const send = (seq) => (stream ? stream.write(frame(seq)) : dial().end(frame(seq)));
    line.set({ cut: 'hold' });
    await nextInstant();
    send(1);
    await expect.poll(() => accepted.length).toBe(1);
    await nextInstant(50);
    line.set({ cut: 'retransmit' });
    await nextInstant();
    send(2);
    await nextInstant(450);
    line.set({});
    send(3);
    await expect.poll(() => heard.map(({ seq }) => seq).sort()).toEqual([1, 2, 3]);
    // The attempts after 208 and 416 ms are lost.
    expect(heard[0]).toEqual({ seq: 1, delay: expect.toSatisfy((delay) => delay >= 832) });
  },
);
