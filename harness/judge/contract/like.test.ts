import { describe, expect, test } from 'vitest';
import { type DetectorDefinition, defineDetector } from '../../base/detector.ts';
import { parseDetectorInputs, resolveCandidatesOrThrow } from '../../candidates/loading/resolve.ts';
import { CheckedDetector } from './checked-detector.ts';
import { formatHeartbeatInput } from './format-input.ts';
import { compareWithOriginal, type LikenessResult } from './like.ts';

type Spec = Parameters<typeof parseDetectorInputs>[0][number];

async function load(spec: Spec): Promise<CheckedDetector> {
  const parsed = { ...parseDetectorInputs([spec], '.'), smokeTest: () => undefined };
  const [candidate] = await resolveCandidatesOrThrow(parsed, 1000);
  return CheckedDetector.load(candidate!);
}

async function compare(port: Spec, original: Spec, tolerance = 2): Promise<LikenessResult> {
  const sides = { port: await load(port), original: await load(original) };
  return compareWithOriginal(sides, { interval: 1000, tolerance, onProgress: () => undefined });
}

function listDifferences(result: LikenessResult): string[] {
  if (result.verdict !== 'different') return [result.verdict];
  return result.differences.map(({ kind, heartbeats }) => `${kind}: ${formatHeartbeatInput(heartbeats)}`);
}

type Mistake = 'learns outages' | 'one first sample' | 'divides by n - 1' | 'no minimum' | 'skips short gaps';

/** Akka's detector with its defaults, written as a level on a clock that counts whole milliseconds. */
function portAkka(...mistakes: Mistake[]) {
  const has = (mistake: Mistake): boolean => mistakes.includes(mistake);
  return defineDetector({
    name: 'port',
    level: {
      threshold: () => 8,
      create() {
        const gaps = has('one first sample') ? [1000] : [750, 1250];
        let last: number | undefined;
        let mean = 0;
        let deviation = 0;
        const suspicion = (now: number): number => {
          const y = (Math.floor(now) - last! - mean - 3000) / deviation;
          return Math.log10(1 + Math.exp(y * (1.5976 + 0.070566 * y * y)));
        };
        return {
          suspicion,
          heartbeat(at) {
            const isLearned = last !== undefined && (has('learns outages') || suspicion(at) < 8);
            if (isLearned && (at - last! > 100 || !has('skips short gaps'))) gaps.push(at - last!);
            if (gaps.length > 1000) gaps.shift();
            last = at;
            mean = gaps.reduce((sum, gap) => sum + gap) / gaps.length;
            const squares = gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0);
            const variance = squares / (gaps.length - Number(has('divides by n - 1')));
            deviation = Math.max(has('no minimum') ? 1 : 100, Math.sqrt(variance));
          },
        };
      },
    },
  });
}

function defineTimeout(timeout: (seq: number) => number): DetectorDefinition {
  return defineDetector({ name: 'timeout', create: () => ({ heartbeat: (at, seq) => at + timeout(seq) }) });
}

describe('a port of Akka', () => {
  test('that is faithful differs only by its millisecond clock', async () => {
    const result = await compare(portAkka(), 'akka');
    expect(result).toMatchObject({ verdict: 'alike', inputs: 22, notCompared: [] });
    expect(result).toHaveProperty('largestDifference', expect.closeTo(1, 1));
  });

  test.each<[Mistake, string]>([
    ['learns outages', 'outage: 2 heartbeats, the first at 10000 ms, then a gap of 10000 ms'],
    ['one first sample', 'first-heartbeat: 1 heartbeat, at 10000 ms'],
    ['divides by n - 1', 'first-heartbeat: 1 heartbeat, at 10000 ms'],
    // The deviation of 750, 1250 and n gaps of 1000 is 250 · √(2 / (n + 2)), which is below 100 from n = 11.
    ['no minimum', 'steady: 12 heartbeats, the first at 10000 ms, then gaps of 11 × 1000 ms'],
    ['skips short gaps', 'uneven-gaps: 2 heartbeats, the first at 10000 ms, then a gap of 100 ms'],
  ])('with the mistake "%s" gets the simplest input, once', async (mistake, expected) => {
    expect(listDifferences(await compare(portAkka(mistake), 'akka'))).toEqual([expected]);
  });

  test('with two mistakes gets an input for each', async () => {
    expect(listDifferences(await compare(portAkka('learns outages', 'no minimum'), 'akka'))).toEqual([
      expect.stringMatching(/^outage: 2 heartbeats/),
      expect.stringMatching(/^steady: 12 heartbeats/),
    ]);
  });

  test('with a shorter window differs when that window overflows', async () => {
    expect(listDifferences(await compare('akka:window=5', 'akka'))).toEqual([
      'steady: 5 heartbeats, the first at 10000 ms, then gaps of 4 × 1000 ms',
    ]);
  });
});

test('a window above the default is filled, and one that is too large to fill is named', async () => {
  const wrongWhenFull = defineDetector({
    name: 'wrong-when-full',
    params: { window: 1500 },
    create: ({ window }) => ({ heartbeat: (at, seq) => at + (seq > window ? 4000 : 3000) }),
  });
  expect(await compare(wrongWhenFull, 'fixed:timeout=3s')).toMatchObject({ verdict: 'different' });
  expect(await compare('akka:window=1500', 'akka:window=1500')).toMatchObject({ notCompared: [] });
  expect(await compare('akka:window=20000', 'akka:window=30000')).toMatchObject({
    notCompared: ['a full window'],
  });
});

test('a difference of exactly the tolerance is accepted, and a larger one is shown with both values', async () => {
  expect(await compare('fixed:timeout=3002ms', 'fixed:timeout=3s')).toMatchObject({ largestDifference: 2 });
  expect(await compare('fixed:timeout=3003ms', 'fixed:timeout=3s')).toMatchObject({
    differences: [{ timeouts: { port: 3003, original: 3000 } }],
  });
});

test('an infinite deadline differs from a finite one, and two alone prove nothing', async () => {
  const never = defineTimeout(() => Number.POSITIVE_INFINITY);
  expect(await compare(never, 'fixed:timeout=3s')).toMatchObject({
    differences: [{ timeouts: { port: Number.POSITIVE_INFINITY, original: 3000 } }],
  });
  expect(await compare(never, never)).toEqual({ verdict: 'nothing-compared' });
});

test('wrappers take part, and events that no input contains are named', async () => {
  expect(await compare('akka:maxTimeout=5s', 'akka')).toMatchObject({ verdict: 'different' });
  expect(await compare('akka:cutoff=5s', 'akka')).toMatchObject({ verdict: 'different' });
  expect(await compare('akka:pauseGuard=5s', 'akka')).toMatchObject({
    notCompared: ['pauses of the observer'],
  });
});

test('state that survives a restart is reported instead of an input that would not reproduce', async () => {
  let heartbeats = 0;
  expect(
    await compare(
      defineTimeout(() => 3000 + heartbeats++),
      'fixed:timeout=3s',
    ),
  ).toMatchObject({ verdict: 'failed', rule: { sentence: 'starts without history when a peer restarts' } });
});

test('a NaN of the original is blamed on the original', async () => {
  const original = defineTimeout((seq) => (seq > 500 ? Number.NaN : 3000));
  expect(await compare('fixed:timeout=3s', original)).toMatchObject({
    verdict: 'failed',
    detector: 'timeout',
    rule: { broken: { what: expect.stringContaining('the deadline is NaN') } },
  });
});
