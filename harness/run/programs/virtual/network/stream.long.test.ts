/** A property of TCP: whatever a link does, a stream arrives once and in order. */
import { expect, test } from 'vitest';
import type { LinkImpairment } from '../../../../base/model/fault.ts';
import { Rng } from '../../../../base/stats/random.ts';
import { StreamReader, TestNetwork } from '../../../../dev/testing/virtual-network.ts';
import type { TcpConnection } from './tcp.ts';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);
const FAULTY_TIME = 60_000;
const STREAM = Buffer.from(Uint32Array.from({ length: 500_000 }, (_, index) => index).buffer);

function drawImpairment(random: Rng): LinkImpairment {
  const choices: LinkImpairment[] = [
    { delay: random.below(2000), jitter: random.below(500) },
    { loss: 0.6 * random.float() },
    { cut: 'drop' },
    { cut: 'hold' },
    { rate: 1 + random.below(200) },
    { draws: [{ adds: 'copy', share: random.float(), law: 'exponential:mean=2s' }] },
    { draws: [{ adds: 'delay', share: random.float(), law: 'exponential:mean=300ms' }] },
  ];
  return choices[random.below(choices.length)]!;
}

function scheduleImpairments(net: TestNetwork, random: Rng, count: number, draw = drawImpairment): void {
  for (let i = 0; i < count; i++) {
    const link = random.below(2) === 0 ? { from: 'client', to: 'server' } : { from: 'server', to: 'client' };
    const impairment = draw(random);
    const [start, end] = [random.below(FAULTY_TIME), random.below(FAULTY_TIME)].sort((a, b) => a - b);
    net.queue.at(start!, () => net.queue.at(end!, net.network.impair([link], impairment)));
  }
}

/** Schedules writes of 1 byte to 100 kB, a shutdown after the last, and the start of reading. */
function scheduleProgram(net: TestNetwork, random: Rng, end: TcpConnection) {
  const program: { written: number; reader?: StreamReader } = { written: 0 };
  let writesLeft = 1 + random.below(20);
  const write = (): void => {
    const size = Math.ceil(100_000 ** Math.sqrt(random.float()));
    end.write(STREAM.subarray(program.written, program.written + size));
    program.written += size;
    if (--writesLeft === 0) end.shutdown();
  };
  for (let i = 0; i < writesLeft; i++) net.queue.at(random.below(FAULTY_TIME), write);
  net.queue.at(random.below(2) * random.below(FAULTY_TIME), () => {
    program.reader = new StreamReader(end);
  });
  return program;
}

function runPrograms(seed: number, addFaults?: (net: TestNetwork, random: Rng) => void) {
  const net = new TestNetwork(seed);
  const random = new Rng(seed, 'stream');
  const ends = net.establish();
  const programs = ends.map((end) => scheduleProgram(net, random, end));
  scheduleImpairments(net, random, 1 + random.below(8));
  addFaults?.(net, random);
  net.advance(3_600_000);
  expect(net.queue.pending(), `seed ${seed}`).toEqual([]);
  return ends.map((end, index) => {
    const { data, finCount } = programs[index]!.reader!;
    const missingBytes = programs[1 - index]!.written - data.length;
    return {
      isPrefix: data.equals(STREAM.subarray(0, data.length)),
      missingBytes,
      finCount,
      error: end.error,
    };
  });
}

test('under delay, loss, partitions, limits, duplicates and reordering, both streams arrive whole', () => {
  const whole = { isPrefix: true, missingBytes: 0, finCount: 1, error: undefined };
  for (const seed of SEEDS) expect(runPrograms(seed), `seed ${seed}`).toEqual([whole, whole]);
});

test('with resets and refusals too, a stream arrives whole or is cut short with an error', () => {
  const drawReset = (random: Rng): LinkImpairment =>
    random.below(2) === 0 ? { reset: true } : { cut: 'refuse' };
  const results = SEEDS.flatMap((seed) =>
    runPrograms(seed, (net, random) => scheduleImpairments(net, random, 1, drawReset)),
  );
  const cutShort = results.filter(({ missingBytes }) => missingBytes > 0);
  expect(results.every(({ isPrefix }) => isPrefix)).toBe(true);
  expect(cutShort.length).toBeGreaterThan(SEEDS.length);
  expect(cutShort.filter(({ finCount, error }) => finCount > 0 || error !== 'ECONNRESET')).toEqual([]);
});
