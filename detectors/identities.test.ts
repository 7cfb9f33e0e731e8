/** With certain parameters, two different detectors must give the same deadlines. */
import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import { fc, prop } from '../harness/dev/testing/scenarios.ts';
import { WeibullDistribution } from './shared/weibull.ts';

/**
 * Random heartbeat histories. Each entry is a gap in whole milliseconds, and the amount by which the sequence
 * number advances.
 */
const history = fc.array(fc.tuple(fc.integer({ min: 1, max: 400 }), fc.integer({ min: 1, max: 3 })), {
  minLength: 2,
  maxLength: 40,
});

type Setting = readonly [name: string, params: Record<string, unknown>];

function deadlines(
  [name, params]: Setting,
  gaps: readonly (readonly [number, number])[],
  phase = 0,
): number[] {
  const detector = createTestDetector(name, params, 100, phase);
  let at = 0;
  let seq = 0;
  return gaps.map(([gap, skip]) => {
    at += gap;
    seq += skip;
    return detector.heartbeat(at, seq, seq * 100);
  });
}

function expectEqual(
  first: Setting,
  second: Setting,
  gaps: readonly (readonly [number, number])[],
  from = 0,
): void {
  const expected = deadlines(second, gaps).slice(from);
  deadlines(first, gaps)
    .slice(from)
    .forEach((deadline, i) => expect(deadline).toBeCloseTo(expected[i]!, 6));
}

const equalPairs: [string, Setting, Setting][] = [
  ['two-window with equal windows = chen', ['two-window', { short: 7, long: 7 }], ['chen', { window: 7 }]],
  ['sfd that never corrects its margin = chen', ['sfd', { slot: 1_000_000 }], ['chen', {}]],
  [
    'bertier without margin = chen without margin',
    ['bertier', { beta: 0, phi: 0 }],
    ['chen', { alpha: '0ms' }],
  ],
  [
    'kappa with steps = chen with a longer margin',
    ['kappa', { shape: 'step', from: '30ms', threshold: 3 }],
    ['chen', { alpha: '230ms' }],
  ],
  [
    'nfd-u = nfd-s with the delay added to its margin',
    ['nfd-u', { alpha: '50ms', delay: '20ms' }],
    ['nfd-s', { delta: '70ms' }],
  ],
  ['missed with a timer = fixed', ['missed', { misses: 4 }], ['fixed', { timeout: '400ms' }]],
  [
    'increasing without increment = fixed',
    ['increasing', { timeout: '150ms', increment: '0ms' }],
    ['fixed', { timeout: '150ms' }],
  ],
  [
    'aten with theta 1 = quantile with p 1',
    ['aten', { theta: 1, scale: 2 }],
    ['quantile', { p: 1, margin: 1 }],
  ],
  [
    'satzger with bins of 1 ms = aten for gaps in whole milliseconds',
    ['satzger', { theta: 0.9 }],
    ['aten', { theta: 0.9 }],
  ],
  [
    'hazelcast that skips suspected gaps = akka',
    [
      'hazelcast',
      {
        threshold: 3,
        pause: '50ms',
        minStd: '10ms',
        firstEstimate: '100ms',
        window: 9,
        samples: 'skip-if-suspected',
      },
    ],
    ['akka', { threshold: 3, pause: '50ms', minStd: '10ms', firstEstimate: '100ms', window: 9 }],
  ],
  [
    'missed with a bitmap = missed with slots',
    ['missed', { mode: 'bitmap', misses: 4 }],
    ['missed', { mode: 'slot', misses: 4 }],
  ],
];

for (const [name, first, second] of equalPairs)
  prop.prop([history])(name, (gaps) => expectEqual(first, second, gaps));

prop.prop([history])(
  'cassandra = exponential that drops long gaps, once the first sample is forgotten',
  (gaps) => {
    const cap = 250;
    const learnt = gaps.slice(1).filter(([gap]) => gap <= cap).length;
    fc.pre(gaps.slice(1, 3).filter(([gap]) => gap <= cap).length === 2 && learnt >= 2);
    expectEqual(
      ['cassandra', { threshold: 2, window: 2, maxInterval: `${cap}ms` }],
      ['exponential', { threshold: 2, window: 2, samples: `drop-above:${cap}ms` }],
      gaps,
      3,
    );
  },
);

prop.prop([history])('missed with a bitmap = a brute-force ring of bits', (gaps) => {
  const period = 100;
  const bits = 3;
  const [gap] = gaps[0]!;
  // The first check is at the first heartbeat.
  const ring = new Array<boolean>(bits).fill(false);
  let at = 0;
  const beats = gaps.map(([next]) => {
    at += next;
    return at;
  });
  const deadline = deadlines(['missed', { mode: 'bitmap', misses: bits }], gaps).at(-1)!;
  let slot = 0;
  let look = gap;
  const last = beats.at(-1)!;
  for (;;) {
    for (const beat of beats) if (look <= beat && beat < look + period) ring[slot] = true;
    look += period;
    if (look > last && ring.every((bit) => !bit)) break;
    slot = (slot + 1) % bits;
    ring[slot] = false;
  }
  expect(deadline).toBe(look);
});

test('hazelcast with regular gaps = a fixed timeout that depends on minStd', () => {
  const even = Array.from({ length: 300 }, () => [100, 1] as const);
  const [akka] = deadlines(['hazelcast', { window: 200, threshold: 8, pause: '1s' }], even).slice(-1);
  expect(akka! - 30_000).toBeCloseTo(100 + 1000 + 5.225986644 * 100, 4);
});

test('Weibull distribution with equal mean and deviation = exponential distribution', () => {
  const law = new WeibullDistribution();
  law.fit(130, 130);
  const { shape, scale } = law;
  expect(shape).toBeCloseTo(1, 9);
  expect(scale).toBeCloseTo(130, 7);
});

test('rto that does not learn = fixed at three times the first gap', () => {
  const setting: Setting = ['rto', { a: 1e-300, b: 1e-300 }];
  const after = deadlines(setting, [
    [0, 1],
    [90, 1],
    [140, 1],
    [70, 1],
  ]);
  expect(after.slice(1).map((deadline, i) => deadline - [90, 230, 300][i]!)).toEqual([270, 270, 270]);
});
