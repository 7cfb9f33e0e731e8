/** Detection times of assumed crashes, against arithmetic and against real crashes. */
import { expect, test } from 'vitest';
import { defineDetector } from '../../../base/detector.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';

const HOLD = { fault: 'partition', kind: 'hold', for: '10s', every: '100s', staggered: true } as const;

function score(detectors: Parameters<typeof parseDetectorInputs>[0], scenario: Partial<ScenarioInput> = {}) {
  return scoreSimulatedScenario(
    {
      heartbeat: { interval: '1s' },
      topology: { shape: 'star', senders: 2 },
      warmup: '30s',
      phases: [
        { name: 'service', for: '30m' },
        { name: 'crashes', for: '1m', faults: [{ fault: 'crash', node: 'senders' }] },
      ],
      assumeCrashes: true,
      ...scenario,
    },
    { detectors: parseDetectorInputs(detectors, '.') },
    { hasCurves: true },
  );
}

test('on a calm link, detection takes the timeout less a uniform part of the interval', async () => {
  const thresholds = { detection_time: ['p(99) < 2.6s', { limit: 'avg < 1.9s', level: 'warn' as const }] };
  const { rows, checks } = await score(['fixed:2.5s'], { thresholds });
  const { metrics, figures } = rows[0]!;
  expect(metrics['detection_time_mean']).toMatchObject({
    value: expect.closeTo(2000, -0.7),
    low: expect.closeTo(2000, -1.3),
    high: expect.closeTo(2000, -1.3),
    n: expect.closeTo(16_384, -1.5),
    note: expect.stringContaining('2 real crashes'),
  });
  expect(figures).toMatchObject({ p99: expect.closeTo(2490, -0.7), crashes: 2, assumesCrashes: true });
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
});

test.each(['oneshot', 'stream'] as const)(
  'a hold on %s delays the crashes in it, in rows and curves',
  async (transport) => {
    const heartbeat = { interval: '1s', transport };
    const thresholds = { detection_time: 'p(99) < 5s' };
    const { rows, curves, checks } = await score(['fixed:2.5s'], {
      heartbeat,
      background: [HOLD],
      thresholds,
    });
    // A crash x s after the first held heartbeat takes 12 − x s instead of 2 s, for about 9.5 s in 100 s.
    const { mean } = rows[0]!.figures;
    expect(mean).toBeCloseTo(2500, -2);
    expect(checks[0]!.verdict).toBe('fail');
    expect(curves).toMatchObject([
      {
        points: expect.arrayContaining([
          expect.objectContaining({ margin: 2500, mean: expect.closeTo(mean!, 1) }),
        ]),
      },
    ]);
  },
);

test('a scenario without the key keeps its crashes, and so does a phase', async () => {
  const scripted = await score(['fixed:2.5s'], { assumeCrashes: false });
  expect(scripted.rows[0]!.metrics['detection_time_mean']!.n).toBe(2);
  expect((await score(['fixed:2.5s'])).rows[0]!.phases).toEqual(scripted.rows[0]!.phases);
});

test('a detector is told of the observer’s pauses after the crash', async () => {
  const patient = defineDetector({
    name: 'patient',
    params: {},
    memory: () => 0,
    create: () => {
      let deadline = 0;
      return {
        heartbeat: (at) => (deadline = at + 10_000),
        stalled: (from, until) => (deadline += until - from),
      };
    },
  });
  const background = [{ fault: 'pause', node: 'observer', for: '2s', every: '5s', staggered: true }] as const;
  const { rows } = await score([patient, 'fixed:10s'], { background: [...background] });
  // The observer runs for 3 s in 5 s, so 10 s of its time take over 16 s.
  expect(rows.map(({ figures }) => Math.round(figures.mean! / 1000))).toEqual([16, 10]);
});

test('a timeout beyond the ceiling detects no crash, and fails a threshold', async () => {
  const { rows, checks } = await score(['missed:3600'], { thresholds: { detection_time: 'p(50) < 2h' } });
  expect(rows[0]!.metrics['detection_time_p50']).toMatchObject({ value: null, low: 220_000, high: null });
  expect(checks[0]!.verdict).toBe('fail');
});

test('a fault that never occurred leaves no upper bound', async () => {
  const background = [{ ...HOLD, every: { mean: '10000h' }, staggered: false }];
  const { rows } = await score(['fixed:2.5s'], { background });
  expect(rows[0]!.metrics['detection_time_mean']).toMatchObject({
    value: expect.closeTo(2000, -1),
    high: null,
  });
});

test('the upper bounds allow for a long fault that a short run may lack', async () => {
  // These partitions delay no detection, so the allowance alone sets the bounds.
  const background = [{ fault: 'partition', every: { mean: '10m' }, for: { mean: '10s' } }];
  const { metrics } = (await score(['fixed:60s'], { background })).rows[0]!;
  const { value, high } = metrics['detection_time_mean']!;
  // A fault of 30 s in 31 minutes could delay the crashes in it by 15 s.
  expect(high! - value!).toBeCloseTo((15_000 * 30) / 1860, 0);
  // Those are over 1% of all crashes.
  expect(metrics['detection_time_p99']).toMatchObject({ value: expect.closeTo(60_000, -2), high: null });
});

const PERIODIC_PAUSE = {
  fault: 'pause',
  node: 'observer',
  every: '1m',
  for: '8s',
  staggered: false,
} as const;

/** The script crashes 20 s after a pause. By hand, a tenth of all crashes take over 14 s. */
function scoreAmidPauses(phases, assumeCrashes, phase = '') {
  const thresholds = { [`detection_time${phase}`]: 'p(90) < 11s' };
  return score(['fixed:10s'], {
    trials: 20,
    background: [PERIODIC_PAUSE],
    warmup: '1m',
    phases,
    assumeCrashes,
    thresholds,
  });
}

const CRASH_IN_CALM = { name: 'a', for: '3m', faults: [{ fault: 'crash', node: 'senders', at: '140s' }] };
const ONE_DELAY = { name: 'b', for: '10s', faults: [{ fault: 'latency', delay: '10ms' }] };

test.each([
  ['amid recurring faults', [CRASH_IN_CALM], undefined, '', true, 'fail'],
  ['after a single fault', [ONE_DELAY, { ...CRASH_IN_CALM, for: '190s' }], undefined, '', undefined, 'fail'],
  ['of a phase', [CRASH_IN_CALM], undefined, '{phase:a}', true, 'pass'],
  ['that is said to be the point', [CRASH_IN_CALM], false, '', undefined, 'pass'],
])('a scripted crash %s', async (_, phases, assumeCrashes, phase, isAssumed, verdict) => {
  const { rows, checks } = await scoreAmidPauses(phases, assumeCrashes, phase);
  expect([rows[0].figures.assumesCrashes, checks[0].verdict]).toEqual([isAssumed, verdict]);
});

test('a limit also holds for a scripted crash that is slower than nearly all others', async () => {
  const rare = { ...PERIODIC_PAUSE, every: '30m', at: '65s', for: '30s' };
  const phases = [{ name: 'a', for: '30m', faults: [{ fault: 'crash', node: 'n1', at: '0s' }] }];
  const thresholds = { detection_time: 'p(50) < 11s' };
  const scenario = {
    trials: 12,
    background: [rare],
    warmup: '1m',
    phases,
    assumeCrashes: undefined,
    thresholds,
  };
  const { rows, checks } = await score(['fixed:10s'], scenario);
  expect(rows[0].figures.typical).toBeLessThan(10_000);
  expect(checks[0]).toMatchObject({
    verdict: 'fail',
    why: expect.stringContaining('for the scripted crashes'),
  });
});
