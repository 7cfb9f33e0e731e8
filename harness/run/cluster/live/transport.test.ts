import { expect, test } from 'vitest';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { encodeFrame, FrameDecoder, type MessageFrame } from './frames.ts';

const HEADER = 32;
const message = fc.record({
  kind: fc.constant('heartbeat' as const),
  seq: fc.integer({ min: 0, max: 4_294_967_295 }),
  incarnation: fc.integer({ min: 0, max: 1000 }),
  sentAt: fc.double({ noNaN: true }),
});
/** Random frames of equal size. Half of them have a body, as protocol messages do. */
const stream = fc.integer({ min: HEADER, max: 200 }).chain((size) => {
  const length = size - HEADER;
  const full = fc.uint8Array({ minLength: length, maxLength: length }).map((bytes) => Buffer.from(bytes));
  const body = fc.oneof(fc.constant(Buffer.alloc(length)), full);
  const frame = fc.record({ from: fc.integer({ min: 0, max: 65_535 }), message, body });
  return fc.record({ size: fc.constant(size), sent: fc.array(frame, { minLength: 1, maxLength: 8 }) });
});

/** Splits a byte stream into chunks, cycling through the given lengths. */
function pieces(bytes: Buffer, lengths: readonly number[]): Buffer[] {
  const cut: Buffer[] = [];
  for (let at = 0, i = 0; at < bytes.length; i++) {
    const length = lengths[i % lengths.length]!;
    cut.push(bytes.subarray(at, at + length));
    at += length;
  }
  return cut;
}

prop.prop([stream, fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1, maxLength: 5 })])(
  'decodes all frames, however the stream is cut into pieces',
  ({ sent, size }, lengths) => {
    const decoder = new FrameDecoder();
    const bytes = Buffer.concat(sent.map((frame) => encodeFrame(frame, size)));
    expect(pieces(bytes, lengths).flatMap((piece) => decoder.push(piece))).toEqual(sent);
  },
);

prop.prop([stream, fc.nat(), fc.integer({ min: 1, max: 150 })])(
  'loses only the frames that a missing piece touches',
  ({ sent, size }, position, length) => {
    const bytes = Buffer.concat(sent.map((frame) => encodeFrame(frame, size)));
    const from = position % bytes.length;
    const until = Math.min(bytes.length, from + length);
    const decoder = new FrameDecoder();
    const heard = [bytes.subarray(0, from), bytes.subarray(until)].flatMap((piece) => decoder.push(piece));
    const touched = (i: number): boolean => i * size < until && (i + 1) * size > from;
    for (const whole of sent.filter((_, i) => !touched(i))) expect(heard).toContainEqual(whole);
    // Two truncated bodies of zeros can combine into a valid body.
    for (const frame of heard) expect(sent).toContainEqual(frame);
  },
);

const frame: MessageFrame = {
  from: 1,
  message: { kind: 'heartbeat', seq: 7, incarnation: 0, sentAt: 1.5 },
  body: Buffer.alloc(100 - HEADER),
};

test('returns a frame when its last byte has arrived', () => {
  const decoder = new FrameDecoder();
  const bytes = encodeFrame(frame, 100);
  expect(decoder.push(bytes.subarray(0, 99))).toEqual([]);
  expect(decoder.push(bytes.subarray(99))).toEqual([frame]);
});

test('a frame is as large as its body needs', () => {
  expect(encodeFrame(frame, 64)).toHaveLength(100);
});

test.each([
  ['header', 9],
  ['body', 80],
])('ignores noise and frames with a wrong %s', (_, place) => {
  const decoder = new FrameDecoder();
  const broken = encodeFrame(frame, 100);
  broken[place]! ^= 1;
  const noise = Buffer.from('GET / HTTP/1.1\r\n');
  expect(decoder.push(Buffer.concat([noise, broken, encodeFrame(frame, 100)]))).toEqual([frame]);
});
