import { describe, expect, test } from 'vitest';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  generateSmallLossyTrace,
} from '../../../dev/testing/traces.ts';
import { parseTargets } from '../../../judge/tuning/targets.ts';
import type { Trace } from '../../../trace/trace.ts';
import { buildDetectorRecommendationReport } from '../reports/recommendation.ts';
import { setSpecParameter } from './changes.ts';
import { resolveCurrentConfigurations } from './in-use.ts';
import { parseDetectorArguments } from './named-detectors.ts';
import { recommendConfigurationForTargets } from './recommend.ts';

const trace = generateSmallLossyTrace(20_000);
/** A trace of 28 hours, because recommending a change needs at least a day of data. */
const longTrace = generateSmallLossyTrace(10_000, 7, { interval: 10_000 });

async function tuned(
  targets: readonly string[],
  detectors: readonly string[],
  from: readonly string[] = [],
  recorded = trace,
  test?: Trace,
) {
  return recommendConfigurationForTargets({
    file: 'small.fltrace',
    trace: recorded,
    ...(test && { test: { file: 'other.fltrace', trace: test } }),
    targets: parseTargets(targets),
    detectors: parseDetectorArguments(detectors, '.'),
    ...(await resolveCurrentConfigurations(from, '.')),
    interval: undefined,
    warmup: undefined,
    thresholds: 30,
    folder: '.',
    jobs: 2,
    cache: undefined,
    stop: new AbortController().signal,
    progress: () => undefined,
  });
}

test('lists today’s settings, the best change of each, then the best setting of each detector', async () => {
  const result = await tuned(
    ['detection_time p(99) < 150s', 'false_positive_rate < 0.3/h'],
    ['fixed', 'chen:window=100', 'sfd'],
    ['fixed:timeout=15s', 'fixed:timeout=25s'],
    longTrace,
  );
  const { rows, recommended } = result;
  expect(rows.map(({ today, change }) => (today ? 'today' : change && 'change'))).toEqual([
    'today',
    'today',
    'change',
    'change',
    undefined,
    undefined,
    undefined,
  ]);
  expect(rows.slice(0, 2).map(({ point }) => point.spec)).toEqual(['fixed:timeout=15s', 'fixed:timeout=25s']);
  expect(new Set(rows.slice(4).map(({ point }) => point.detector))).toEqual(
    new Set(['fixed', 'chen', 'sfd']),
  );
  // A timeout of 1.5 intervals causes a false positive after every lost heartbeat.
  expect(rows[0]!.verdict).toBe('fail');
  const taken = rows[recommended!]!;
  expect(taken.verdict).toBe('pass');
  expect(taken.point.detection.p99!).toBeLessThan(150_000);
  expect(taken.point.rate.high!).toBeLessThan(0.4);
  expect(taken.verdicts.map(({ target }) => target)).toEqual(result.targets);
});

test('chooses settings on the first half of the trace, and tests them on all of it', async () => {
  const { rows, chosenOn, reportedOn } = await tuned(['false_positive_rate < 30/h'], ['fixed']);
  const [row] = rows;
  expect(row!.point.falsePositives).not.toBe(row!.before.falsePositives);
  expect(reportedOn.observedTime / chosenOn.observedTime).toBeCloseTo(2, 1);
  expect(reportedOn.until - reportedOn.from).toBeCloseTo(2_000_000, -4);
});

describe('with another recording', () => {
  const targets = ['detection_time p(99) < 1.5s', 'false_positive_rate < 100/h'];
  const other = generateSmallLossyTrace(30_000, 8);

  test('chooses settings on the first one, and measures them on the other', async () => {
    const { rows, chosenOn, reportedOn, length } = await tuned(targets, ['fixed', 'chen'], [], trace, other);
    const specs = rows.map(({ point }) => point.spec);
    const figuresOn = async (recorded: Trace) =>
      (await tuned(targets, ['fixed'], specs, recorded)).rows
        .slice(0, specs.length)
        .map(({ point }) => point.falsePositives);
    expect(specs).toHaveLength(2);
    expect(rows.map(({ before }) => before.falsePositives)).toEqual(await figuresOn(trace));
    expect(rows.map(({ point }) => point.falsePositives)).toEqual(await figuresOn(other));
    expect(reportedOn.recording).toMatchObject({ file: 'other.fltrace', senders: 1 });
    expect(reportedOn.observedTime / chosenOn.observedTime).toBeCloseTo(1.5, 1);
    expect(length).toBeGreaterThan(2_900_000);
    // The test trace must have no influence on which configurations are selected.
    const third = await tuned(targets, ['fixed', 'chen'], [], trace, generateSmallLossyTrace(10_000, 9));
    expect(new Set(third.rows.map(({ point }) => point.spec))).toEqual(new Set(specs));
  });

  test('a change of a real system must meet the targets on both', async () => {
    const { rows, recommended, decision } = await tuned(
      ['false_positive_rate < 0.5/h'],
      ['fixed'],
      ['system:akka'],
      generateSmallLossyTrace(90_000, 7, { interval: 1000 }),
      generateSmallLossyTrace(100_000, 8, { interval: 1000 }),
    );
    expect(decision).toBe('change');
    const { point, before, change } = rows[recommended!]!;
    expect(change).toMatch(/^acceptable-heartbeat-pause 3s → /);
    expect(Math.max(point.rate.value!, before.rate.value!)).toBeLessThan(0.5);
    expect(point.observedTime).toBeGreaterThan(before.observedTime);
  });

  test.each([
    ['the same heartbeats', generateSmallLossyTrace(20_000), /test trace is the same as the first/],
    [
      'another interval',
      generateSmallLossyTrace(20_000, 8, { interval: 1000 }),
      /interval of 100ms, but the test trace has 1s/,
    ],
  ])('rejects %s', async (_, test, says) => {
    await expect(tuned(targets, ['fixed'], [], trace, test)).rejects.toThrow(says);
  });
});

describe('the margin, among listed values,', () => {
  /** Builds 20,000 heartbeats. Of every 500, one is lost in the first half, and `lostLater` in the second. */
  function buildTrace(lostLater: number): Trace {
    const isLost = (seq: number): boolean => (seq + 250) % 500 < (seq < 11_000 ? 1 : lostLater);
    return buildTestTrace([
      buildTestObservation(buildSteadyHeartbeats(20_000, 100, (seq) => (isLost(seq) ? null : 1))),
    ]);
  }

  test.each([
    {
      name: 'outlasts the gaps of the first half',
      lostLater: 1,
      limit: '2s',
      timeout: 250,
      decision: 'change',
    },
    {
      name: 'outlasts those of the second half too',
      lostLater: 3,
      limit: '2s',
      timeout: 450,
      decision: 'change',
    },
    {
      name: 'respects the limit on detection time',
      lostLater: 3,
      limit: '400ms',
      timeout: 350,
      decision: 'no setting',
    },
    { name: 'fails if the slowest does', lostLater: 12, limit: '2s', timeout: 1000, decision: 'no setting' },
  ])('$name', async ({ lostLater, limit, timeout, decision }) => {
    const result = await tuned(
      ['false_positive_rate < 10/h', `detection_time p(99) < ${limit}`],
      // 410ms outlasts three lost heartbeats, but not with the safety margin.
      ['fixed:timeout=150ms|250ms|350ms|410ms|450ms|600ms|1s'],
      [],
      buildTrace(lostLater),
    );
    expect(result.rows.map(({ point }) => point.params['timeout'])).toEqual([timeout]);
    expect(result.decision).toBe(decision);
  });
});

test('measures unusual quantiles if a target needs them', async () => {
  const { rows } = await tuned(['detection_time p(99.5) < 2s'], ['fixed']);
  const { detection } = rows[0]!.point;
  expect(detection['p99.5']!).toBeGreaterThanOrEqual(detection.p99!);
  expect(rows[0]!.verdicts[0]).toMatchObject({ value: detection['p99.5'], verdict: 'pass' });
});

test('recommends nothing if no setting keeps the targets', async () => {
  const result = await tuned(
    ['detection_time p(99) < 50ms', 'false_positive_rate < 0.001/h'],
    ['fixed', 'chen'],
  );
  expect(result.decision).toBe('no setting');
  expect(result.recommended).toBeUndefined();
  expect(result.rows.every(({ verdict }) => verdict === 'fail')).toBe(true);
});

test('is inconclusive if the observed time is too short, and says how much more is needed', async () => {
  const result = await tuned(['detection_time p(99) < 3s', 'false_positive_rate < 2/h'], ['fixed']);
  const [row] = result.rows;
  const rate = row!.verdicts[1]!;
  expect(rate.verdict).toBe('inconclusive');
  expect(rate.moreObservedTime!).toBeGreaterThan(1);
  expect(row!.verdict).toBe('inconclusive');
  expect(result).toMatchObject({ decision: 'too little data' });
  expect(result.recommended).toBeUndefined();
});

test('measures the sensitivity to each parameter of the recommended setting', async () => {
  const { rows, recommended, sensitivity } = await tuned(
    ['detection_time p(99) < 1s', 'false_positive_rate < 200/h'],
    ['chen'],
  );
  const { point } = rows[recommended!]!;
  expect(sensitivity.length).toBeGreaterThanOrEqual(2);
  for (const { change, point: varied } of sensitivity) {
    expect(varied.spec).not.toBe(point.spec);
    expect(change).toMatch(/^(alpha|window) .+ → .+$/);
  }
  const [less, more] = sensitivity.filter(({ change }) => change.startsWith('alpha'));
  expect(less!.point.detection.p99!).toBeLessThan(point.detection.p99!);
  expect(more!.point.detection.p99!).toBeGreaterThan(point.detection.p99!);
});

test('keeps today’s setting if it passes, also if others leave more room', async () => {
  const targets = ['detection_time p(99) < 1.5s', 'false_positive_rate < 400/h'];
  const result = await tuned(targets, ['fixed'], ['fixed:timeout=500ms']);
  expect(result.rows.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass']);
  expect(result).toMatchObject({ decision: 'keep', recommended: 0 });
});

test.each([
  ['phi', 'phi:window=10'],
  ['phi:threshold=8', 'phi:threshold=8,window=10'],
  ['phi:window=100,threshold=8', 'phi:window=10,threshold=8'],
  ['system:akka', 'system:akka:window=10'],
  ['./mine.ts', './mine.ts:window=10'],
])('setSpecParameter replaces the window of %s: %s', (spec, expected) => {
  expect(setSpecParameter(spec, 'window', '10')).toBe(expected);
});

describe('one rule decides the verdict and the choice', () => {
  /** Two hours with gaps of 1.2 s, 1.2 s, 1.2 s and 0.8 s. Four false positives have a CI that reaches 5.1/h. */
  const lostAfter = new Map([
    [9000, 11],
    [27_000, 7],
    [45_000, 11],
    [63_000, 11],
  ]);
  const isLost = (seq: number): boolean =>
    [...lostAfter].some(([from, count]) => seq > from && seq <= from + count);
  const twoHours = buildTestTrace([
    buildTestObservation(buildSteadyHeartbeats(72_000, 100, (seq) => (isLost(seq) ? null : 1))),
  ]);
  const targets = ['false_positive_rate < 5/h'];

  test('a faster row does not pass beside the chosen one, nor alone', async () => {
    const both = await tuned(targets, ['fixed:500ms', 'fixed:1s'], [], twoHours);
    expect(both.rows.map(({ point, verdict }) => [point.falsePositives, verdict])).toEqual([
      [3, 'pass'],
      [4, 'inconclusive'],
    ]);
    const [{ point, verdicts }] = both.rows;
    expect(verdicts[0].why).toContain(`at most ${point.rate.high.toPrecision(3)}/h`);
    expect((await tuned(targets, ['fixed:500ms'], [], twoHours)).decision).toBe('too little data');
  });

  test('the chart has the winner on its line, and says why the faster settings lost', async () => {
    const result = await tuned(targets, ['fixed'], [], twoHours);
    const { blocks } = buildDetectorRecommendationReport(result).sections[0];
    const { points, lines, views } = blocks.find(({ kind }) => kind === 'chart').tradeoff.data;
    expect(lines[0].corners).toContainEqual(
      expect.objectContaining({ x: points[0].x.value, y: points[0].y }),
    );
    expect(lines[0].corners[0].y.value).toBeGreaterThanOrEqual(2);
    expect(views[0].ruledOut[0]).toMatchObject({ from: 0, reason: 'its 95% CI reaches above the target' });
    expect(views[0].ruledOut.at(-1).until).toBe(points[0].x.value);
  });
});
