import { describe, expect, test } from 'vitest';
import { hashJson } from '../../base/util/hash.ts';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { compareSides } from './compare.ts';
import type { CompareResult, ComparisonSide, ComparisonSideScenario } from './result.ts';

interface Heartbeats extends Partial<ComparisonSideScenario> {
  readonly bytes?: number;
  /** Messages per second as counted (default: one per interval); null for a baseline without traffic. */
  readonly counted?: number | null;
  readonly columns?: Parameters<typeof buildComparisonSide>[0];
}

function side({ bytes = 64, counted, columns, ...given }: Heartbeats = {}): ComparisonSide {
  const { interval = 100, transport = 'oneshot' } = given;
  const heartbeat = hashJson({ interval, pattern: [], transport, bytes }).slice(0, 12);
  const made = buildComparisonSide(columns ?? { 'x y=1': {}, 'x y=2': {} }, {
    content: { heartbeat },
    heartbeatBytes: bytes,
    ...given,
  });
  const messages = counted === undefined ? 1000 / interval : counted;
  if (messages === null) return made;
  const metrics = {
    messages_sent: { value: messages },
    bytes_sent: { value: messages * bytes },
    wire_bytes_sent: { value: messages * (bytes + (transport === 'oneshot' ? 432 : 104)) },
  };
  const [scenario] = made.scenarios;
  return { ...made, scenarios: [{ ...scenario!, rows: scenario!.rows.map((row) => ({ ...row, metrics })) }] };
}

function compared(a: Heartbeats, b: Heartbeats): CompareResult {
  return compareSides(side(a), side(b), DEFAULT_TEST_COMPARE_OPTIONS);
}

function trafficIn({ scenarios }: CompareResult): Record<string, string> {
  return Object.fromEntries(
    scenarios[0]!.traffic!.map(({ metric, verdict, ratio }) => [metric, `${verdict} ${ratio?.toFixed(2)}`]),
  );
}

describe('traffic', () => {
  test.each<[string, Heartbeats, string, string, string]>([
    ['a tenth of the interval', { interval: 10 }, 'worse 10.00', 'worse 10.00', 'worse 10.00'],
    ['ten times the interval', { interval: 1000 }, 'better 0.10', 'better 0.10', 'better 0.10'],
    ['ten times the size', { bytes: 640 }, 'worse 7.26', 'no difference 1.00', 'worse 10.00'],
    ['another transport', { transport: 'stream' }, 'worse 1.83', 'no difference 1.00', 'no difference 1.00'],
    [
      'a size within the margin',
      { bytes: 70 },
      'no difference 1.07',
      'no difference 1.00',
      'no difference 1.09',
    ],
    ['live noise', { counted: 10.3 }, 'no difference 1.03', 'no difference 1.03', 'no difference 1.03'],
    ['a stalled host', { counted: 8 }, 'inconclusive 0.80', 'inconclusive 0.80', 'inconclusive 0.80'],
  ])('with %s', (_, b, wire, messages, payload) => {
    expect(trafficIn(compared({}, b))).toEqual({
      wire_bytes_sent: wire,
      messages_sent: messages,
      bytes_sent: payload,
    });
  });

  test('keeps the metric beside its price, which counts oneshot as UDP', () => {
    expect(compared({}, { transport: 'stream' }).scenarios[0]!.traffic![0]).toMatchObject({
      a: 4960,
      b: 1680,
      price: {
        a: { bytesPerSecond: 920, bases: ['datagram'] },
        b: { bytesPerSecond: 1680, bases: ['stream'] },
      },
    });
  });

  test('is priced on both sides as a threshold on one side counts it', () => {
    const limited = { hasWireByteLimit: true } as const;
    expect(trafficIn(compared({}, limited))['wire_bytes_sent']).toBe('no difference 1.00');
    expect(trafficIn(compared(limited, { transport: 'stream' }))['wire_bytes_sent']).toBe('better 0.34');
  });

  test('is judged on the same simulated trials even if the settings are the same', () => {
    const simulated = { cluster: 'simulated' } as const;
    expect(compared(simulated, { ...simulated, counted: 20 }).verdicts.worse).toBe(3);
  });

  test('is in every row, and counts once', () => {
    const { scenarios, verdicts } = compared({}, { interval: 10 });
    const worse = scenarios[0]!.rows.map(({ comparisons }) =>
      comparisons.filter(({ verdict }) => verdict === 'worse'),
    );
    expect(worse.map(({ length }) => length)).toEqual([3, 3]);
    expect(verdicts.worse).toBe(3);
  });

  test('can fail without matching rows, but not pass', () => {
    const other = { columns: { 'z y=1': {} } };
    expect(compared({}, { ...other, interval: 10 }).verdicts.worse).toBe(3);
    for (const interval of [100, 1000]) {
      const comparing = (): unknown => compared({}, { ...other, interval });
      expect(comparing).toThrow(expect.objectContaining({ code: 'not-comparable' }));
    }
  });

  test('names a changed size, also beside a changed interval', () => {
    expect(compared({}, { interval: 50, bytes: 200 }).scenarios[0]!.changes).toEqual({
      interval: { a: 100, b: 50 },
      bytes: { a: 64, b: 200 },
    });
    expect(compared({}, { interval: 50 }).scenarios[0]!.changes).toEqual({ interval: { a: 100, b: 50 } });
  });
});

describe('a baseline without traffic', () => {
  const old = { counted: null, cluster: 'simulated' } as const;

  test('passes without an open verdict if nothing changed', () => {
    const { scenarios, verdicts } = compared(old, { cluster: 'simulated' });
    expect(verdicts).toMatchObject({ worse: 0, inconclusive: 0 });
    expect(scenarios[0]!.unmeasured!.map(({ metric, sides }) => `${metric} ${sides}`)).toEqual([
      'wire_bytes_sent a',
      'messages_sent a',
      'bytes_sent a',
    ]);
  });

  test('leaves another transport open', () => {
    expect(compared(old, { transport: 'stream' }).scenarios[0]!.traffic).toMatchObject([
      { metric: 'wire_bytes_sent', a: null, b: 1680, verdict: 'inconclusive' },
    ]);
  });
});

describe('another interval', () => {
  const trials = Array.from({ length: 40 }, (_, i) => i);
  const timing = { warmup: 5000, rewarm: 2000, scored: 60_000 };
  const verdictOn = (metric: string, a: Heartbeats, b: Heartbeats): string | undefined =>
    compared({ timing, ...a }, { timing, interval: 200, ...b }).scenarios[0]!.rows[0]!.comparisons.find(
      (comparison) => comparison.metric === metric,
    )?.verdict;

  const detection = trials.map(() => [300]);
  const misses = { columns: { x: { detection, outcomes: trials.map((i) => (i % 4 ? 'm' : 'd')) } } };
  const detects = { columns: { x: { detection } } };
  const longer = { timing: { ...timing, scored: 90_000 } };

  test('gets no credit for detecting longer crashes, and no blame for missing shorter ones', () => {
    expect(verdictOn('undetected', misses, detects)).toBe('better');
    expect(verdictOn('undetected', misses, { ...detects, ...longer })).toBe('inconclusive');
    expect(verdictOn('undetected', { ...detects, ...longer }, misses)).toBe('inconclusive');
    expect(verdictOn('undetected', detects, { ...misses, ...longer })).toBe('worse');
  });

  test('gets no credit for false positives that a longer rewarm could hide', () => {
    const noisy = { columns: { x: { detection, falsePositives: trials.map((i) => [5 + (i % 3)]) } } };
    const quiet = { columns: { x: { detection, falsePositives: trials.map((i) => [i % 2]) } } };
    const shorter = {
      trials: { observedTime: trials.map(() => [40_000]), crashes: trials.map(() => ['n1.0']) },
    };
    expect(verdictOn('false_positive_rate', noisy, quiet)).toBe('better');
    expect(verdictOn('false_positive_rate', noisy, { ...quiet, ...shorter })).toBe('inconclusive');
    expect(verdictOn('false_positive_rate', quiet, { ...noisy, ...shorter })).toBe('worse');
  });
});

describe('the traffic of a real system', () => {
  const inTrials = (value: number, margin: number) => ({
    value,
    low: value - margin,
    high: value + margin,
  });
  const inOneTrial = (value: number) => ({ value, low: null, high: null });

  function verdicts(a: object, b: object, others: object = {}): string[] {
    const [sideA, sideB] = [a, b].map((estimate): ComparisonSide => {
      const made = buildComparisonSide({ system: {} }, { cluster: 'real' });
      const scenario = made.scenarios[0]!;
      const row = scenario.rows[0]!;
      const observed = { ...row.trials!, observed: scenario.trials };
      const rows = [{ ...row, trials: observed, metrics: { bytes_sent: estimate, ...others } as never }];
      return { ...made, scenarios: [{ ...scenario, rows }] };
    });
    const { comparisons } = compareSides(sideA!, sideB!, DEFAULT_TEST_COMPARE_OPTIONS).scenarios[0]!.rows[0]!;
    return comparisons.filter(({ metric }) => metric === 'bytes_sent').map(({ verdict }) => verdict);
  }

  test.each([
    ['doubles', inTrials(100, 5), inTrials(200, 10), ['worse']],
    ['stays the same', inTrials(100, 2), inTrials(101, 2), ['no difference']],
    ['differs as much as its trials do', inTrials(100, 40), inTrials(150, 40), ['inconclusive']],
    ['doubles in a single trial', inOneTrial(100), inOneTrial(200), ['inconclusive']],
    ['is a model’s in an earlier version', { value: 191 }, { value: 191 }, []],
    ['is missing in an earlier version', { value: null }, inTrials(100, 5), []],
  ])('%s', (_, a, b, expected) => {
    expect(verdicts(a, b)).toEqual(expected);
  });

  test('is no regression if it includes the writes of flatline’s client', () => {
    const writes = { writes_lost: { value: 0 } };
    expect(verdicts(inTrials(100, 5), inTrials(200, 10), writes)).toEqual(['inconclusive']);
  });
});
