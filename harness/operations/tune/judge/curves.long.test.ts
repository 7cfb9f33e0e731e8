import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { detectors } from '../../../../detectors/index.ts';
import { parseDetectorFlag } from '../../../candidates/loading/parse.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { generateSmallLossyTrace } from '../../../dev/testing/traces.ts';
import { buildReplayInput, splitIntoHalves } from '../../../judge/tuning/replay-input.ts';
import type { Trace } from '../../../trace/trace.ts';
import { computeTradeoffCurves } from './curves.ts';
import { resolveCurrentConfigurations } from './in-use.ts';
import { parseDetectorArguments } from './named-detectors.ts';

const trace = generateSmallLossyTrace(3000);
/**
 * The URL of the public API. Detector files in a temporary directory cannot import the package `flatline` by
 * name.
 */
const index = new URL('../../../index.ts', import.meta.url).href;

interface Settings {
  readonly detectors: readonly string[];
  readonly from?: readonly string[];
  readonly traces?: readonly Trace[];
  readonly cache?: string;
  readonly folder?: string;
  readonly warmup?: number;
  readonly stop?: AbortSignal;
  readonly jobs?: number;
}

async function curvesOf({ traces = [trace], from = [], folder = '.', ...settings }: Settings) {
  const progress: { step: string; done: number; all: number; cached: number }[] = [];
  const result = await computeTradeoffCurves({
    traces: traces.map((recorded, i) => ({ file: `${i}.fltrace`, trace: recorded })),
    detectors: parseDetectorArguments(settings.detectors, folder),
    ...(await resolveCurrentConfigurations(from, folder)),
    interval: undefined,
    warmup: settings.warmup,
    thresholds: 20,
    folder,
    jobs: settings.jobs ?? 2,
    cache: settings.cache,
    stop: settings.stop ?? new AbortController().signal,
    progress: (step, done, all, cached) => progress.push({ step, done, all, cached }),
  });
  return { result, progress };
}

test('computes a curve per combination of parameters, or a point per setting if the detector has no curve', async () => {
  const { result, progress } = await curvesOf({ detectors: ['chen', 'sfd'] });
  const [only] = result.traces;
  expect(only!.heard + only!.lost).toBe(3000);
  const chen = only!.curves.filter(({ detector }) => detector === 'chen');
  expect(chen.map(({ setting }) => setting)).toEqual([1, 8, 32, 100, 1000].map((n) => `window=${n}`));
  for (const { param, points } of chen) {
    expect(param).toBe('alpha');
    expect(points.length).toBeGreaterThanOrEqual(20);
  }
  const [sfd, ...none] = only!.curves.filter(({ detector }) => detector === 'sfd');
  expect(none).toEqual([]);
  expect(sfd!.param).toBeUndefined();
  expect(sfd!.points.length).toBe(12);
  expect(progress.at(-1)).toMatchObject({ done: progress.length, all: progress.length, cached: 0 });
});

test('a larger margin never suspects longer or detects crashes sooner', async () => {
  const { result } = await curvesOf({ detectors: ['phi:window=100,minStd=2ms', 'fixed'] });
  for (const { points } of result.traces[0]!.curves) {
    for (const [i, point] of points.entries()) {
      const before = points[i - 1];
      if (!before) continue;
      expect(point.accuracy).toBeGreaterThanOrEqual(before.accuracy - 1e-12);
      expect(point.detection.mean!).toBeGreaterThanOrEqual(before.detection.mean! - 1e-9);
      expect(point.detection.p99!).toBeGreaterThanOrEqual(before.detection.p99! - 0.5);
    }
  }
});

test('today’s setting has intervals and equals its point on the curve', async () => {
  const { result } = await curvesOf({
    detectors: ['fixed:timeout=150ms|350ms'],
    from: ['fixed:timeout=350ms'],
  });
  const [{ curves, today }] = result.traces as [(typeof result.traces)[number]];
  const onCurve = curves[0]!.points.find(({ spec }) => spec === 'fixed:timeout=350ms')!;
  const [own] = today;
  expect(own).toMatchObject({
    spec: 'fixed:timeout=350ms',
    falsePositives: onCurve.falsePositives,
    rate: onCurve.rate,
  });
  expect(own!.detection.p99!).toBeCloseTo(onCurve.detection.p99!, 0);
  const { p50, mean } = own!.detection.intervals!;
  expect(p50!.low!).toBeLessThanOrEqual(own!.detection.p50! + 1e-6);
  expect(p50!.high!).toBeGreaterThanOrEqual(own!.detection.p50! - 1e-6);
  expect(mean!.low!).toBeLessThan(mean!.high!);
});

test('takes known settings from the cache', async () => {
  const cache = createTestFolder();
  const first = await curvesOf({ detectors: ['fixed', 'sfd'], cache });
  const again = await curvesOf({ detectors: ['fixed', 'sfd', 'missed'], cache });
  expect(first.progress.at(-1)!.cached).toBe(0);
  expect(again.progress.at(-1)!.cached).toBe(first.progress.at(-1)!.all);
  expect(again.progress.at(-1)!.all).toBeGreaterThan(first.progress.at(-1)!.all);
  expect(again.result.traces[0]!.curves.slice(0, 2)).toEqual(first.result.traces[0]!.curves);
});

test('ignores the cache if a heartbeat differs by a microsecond', async () => {
  const cache = createTestFolder();
  await curvesOf({ detectors: ['fixed'], cache });
  const other = generateSmallLossyTrace(3000);
  other.trials[0]!.observations[0]!.heard.at[700]! += 0.001;
  const again = await curvesOf({ detectors: ['fixed'], cache, traces: [other] });
  expect(again.progress.at(-1)!.cached).toBe(0);
  expect(readdirSync(cache)).toHaveLength(2);
});

test('gives the same result with any number of threads', async () => {
  const some = ['ewma', 'aten:scale=1|2,theta=0.9,window=100'];
  const recorded = await curvesOf({ detectors: some, jobs: 1 });
  const two = await curvesOf({ detectors: some, jobs: 2 });
  expect(recorded.result).toEqual(two.result);
});

describe('a custom detector', () => {
  const source = (body: string): string => `
    import { defineDetector, z } from '${index}';
    export default defineDetector({
      name: 'own', title: 'own', cite: 'a test', rule: 'a rule',
      params: { wait: z.number().default(250).describe('Longer is slower.') },
      grid: () => ({ wait: [150, 250, 450] }),
      create: ({ wait }) => ({ heartbeat: (at, seq) => { ${body} return at + wait; } }),
    });`;

  test('is loaded by its path and never cached', async () => {
    const folder = createTestFolder();
    writeFileSync(join(folder, 'own.ts'), source(''));
    const cache = createTestFolder();
    const { result } = await curvesOf({
      detectors: ['./own.ts', 'fixed:timeout=250ms|450ms'],
      folder,
      cache,
    });
    const [own, fixed] = result.traces[0]!.curves;
    const falsePositives = (wait: number): number =>
      own!.points.find(({ spec }) => spec === `./own.ts:wait=${wait}`)!.falsePositives;
    expect([250, 450].map(falsePositives)).toEqual(fixed!.points.map((point) => point.falsePositives));
    // The curve has at least as many points as `thresholds` asks for, from the lowest to the highest value of
    // the detector's grid.
    expect(own!.points.length).toBeGreaterThanOrEqual(20);
    expect([own!.points[0]!.params, own!.points.at(-1)!.params]).toEqual([{ wait: 150 }, { wait: 450 }]);
    expect(readdirSync(cache)).toHaveLength(1);
  });

  test('is named with its file if it throws', async () => {
    const folder = createTestFolder();
    writeFileSync(join(folder, 'own.ts'), source("if (seq > 500) throw new Error('no more');"));
    await expect(curvesOf({ detectors: ['./own.ts'], folder })).rejects.toThrow(
      expect.objectContaining({ code: 'detector-failed', where: expect.stringMatching(/own\.ts$/) }),
    );
  });
});

test('reports all invalid detectors at once', async () => {
  await expect(curvesOf({ detectors: ['phi:treshold=3', 'fxed', 'chen'] })).rejects.toThrow(
    /phi:treshold=3: unknown key "treshold"; did you mean "threshold"\?[\s\S]*fxed: unknown detector "fxed"/,
  );
});

test('rejects a trace that is shorter than the warm-up', async () => {
  await expect(curvesOf({ detectors: ['fixed'], warmup: 5000 })).rejects.toThrow(
    expect.objectContaining({ code: 'not-enough-data', where: '0.fltrace' }),
  );
});

test('rejects with an AbortError when stopped', async () => {
  const stop = AbortSignal.abort();
  await expect(curvesOf({ detectors: ['fixed'], stop })).rejects.toMatchObject({ name: 'AbortError' });
});

test('accepts line-ups and systems', async () => {
  const { result } = await curvesOf({ detectors: ['standard', 'system:akka:scale=0.1'] });
  const curves = result.traces[0]!.curves;
  expect(new Set(curves.map(({ detector }) => detector))).toEqual(
    new Set(['fixed', 'chen', 'phi', 'akka', 'cassandra']),
  );
  expect(curves.at(-1)!.points.map(({ spec }) => spec)).toEqual(['system:akka:scale=0.1']);
});

test('replays each written setting of a model, under its own name', async () => {
  const { result } = await curvesOf({
    detectors: ['system:akka:acceptable-heartbeat-pause=3s|9s,scale=0.1'],
  });
  expect(result.traces[0].curves[0].points.map(({ spec }) => spec)).toEqual([
    'system:akka:acceptable-heartbeat-pause=3s,scale=0.1',
    'system:akka:acceptable-heartbeat-pause=9s,scale=0.1',
  ]);
});

test('thins the trace for a model with a longer interval', async () => {
  const { result } = await curvesOf({ detectors: ['system:akka'] });
  const [{ detection }] = result.traces[0].curves[0].points;
  expect(detection.mean).toBeGreaterThan(3500);
  expect(detection.mean).toBeLessThan(5500);
});

test.each([
  ['fixed:50ms,interval=10ms', 'has a heartbeat every 10ms'],
  ['system:kubernetes:scale=0.05', 'cannot score the lease holder'],
])('refuses %s, whose figures would not be those of its system', async (model, problem) => {
  await expect(curvesOf({ detectors: [model] })).rejects.toThrow(problem);
});

test('accepts every built-in detector', async () => {
  const short = generateSmallLossyTrace(400);
  const { result } = await curvesOf({ detectors: Object.keys(detectors), traces: [short], warmup: 50 });
  for (const { detector, points } of result.traces[0]!.curves) {
    for (const { spec, accuracy, detection, observedTime } of points) {
      expect(accuracy, spec).toBeGreaterThanOrEqual(0);
      expect(accuracy, spec).toBeLessThanOrEqual(1);
      expect(observedTime, spec).toBeGreaterThan(0);
      expect(detection.mean ?? 0, `${detector} ${spec}`).toBeGreaterThanOrEqual(0);
    }
  }
});

test('writes settings that `--detector` accepts', async () => {
  const { result } = await curvesOf({
    detectors: Object.keys(detectors),
    traces: [generateSmallLossyTrace(300)],
    warmup: 30,
  });
  for (const { points } of result.traces[0]!.curves) {
    for (const { spec } of points) {
      const { use, with: written } = parseDetectorFlag(spec);
      expect(detectors[use]!.params.safeParse(written).error, spec).toBeUndefined();
    }
  }
});

test('halves of the scored time are adjacent', () => {
  const input = buildReplayInput(trace, 'x', {});
  const [first, second] = splitIntoHalves(input, 'x');
  expect(first.window.until).toBe(second.window.from);
  expect(second.window.until).toBe(input.window.until);
});
