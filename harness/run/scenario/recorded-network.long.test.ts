import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runFromOptions } from '../../app/api/run.ts';
import { targetsLinks } from '../../base/effects.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import {
  buildTestObservation,
  buildTestTrace,
  type TestHeartbeat,
  writeTestTrace,
} from '../../dev/testing/traces.ts';
import { poolFigures } from '../../judge/scoring/totals/figures.ts';
import type { TraceMetadata } from '../../trace/trace.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';

/**
 * Writes a trace with one heartbeat per second for an hour. Three are lost from 1000 s on, and the connection
 * stalls for 4 s from 2000 s on.
 */
function recording(about: Partial<TraceMetadata> = {}, restarted = false): string {
  const beats = Array.from({ length: 3600 }, (_, seq): TestHeartbeat => {
    const sentAt = 1000 * seq;
    const incarnation = restarted && seq > 3000 ? 1 : 0;
    if ((seq >= 1000 && seq < 1003) || (restarted && seq > 2900 && seq <= 3000)) return { seq, sentAt };
    const at = seq >= 2000 && seq < 2004 ? 2_004_000 : sentAt + 20;
    return { seq, sentAt, at, incarnation };
  });
  const file = join(createTestFolder(), 'hour.fltrace');
  writeTestTrace(
    file,
    buildTestTrace([buildTestObservation(beats)], { about: { interval: 1000, ...about } }),
  );
  return file;
}

const SCENARIO = {
  description: 'calm',
  topology: { shape: 'star', senders: 2 },
  heartbeat: { interval: '1s' },
  warmup: '10s',
  duration: '40s',
} as const;

async function played(network: string) {
  const { planOf } = await loadScenario(SCENARIO, SIMULATED_CAPABILITIES, { network });
  return planOf(0).faultEvents.map(({ from, until, effect }) => [
    from,
    until,
    targetsLinks(effect) && effect.impairment.delay,
  ]);
}

test.each([false, true])('plays the longest silence in the middle, restarts apart: %s', async (restarted) => {
  expect(await played(recording({}, restarted))).toEqual([
    [0, 26_980, 20],
    [26_980, 27_980, 4000],
    [27_980, 28_980, 3000],
    [28_980, 29_980, 2000],
    [29_980, 30_980, 1000],
    [30_980, Infinity, 20],
  ]);
});

/** Writes ten minutes of heartbeats. `outages` maps the first lost heartbeat to the number of lost ones. */
function writeOutages(outages: Record<number, number>, isStall = false): string {
  const isLost = (seq) =>
    Object.entries(outages).some(([first, count]) => seq >= +first && seq < +first + count);
  const beats = Array.from({ length: 601 }, (_, seq) => ({
    seq,
    sentAt: 1000 * seq,
    ...(!isLost(seq) && { at: 1000 * seq + 20 }),
  })).filter(({ seq }) => !isStall || !isLost(seq));
  const file = join(createTestFolder(), 'outages.fltrace');
  writeTestTrace(file, buildTestTrace([buildTestObservation(beats)], { about: { interval: 1000 } }));
  return file;
}

/** A replay of the whole recording cannot judge this threshold, so a scenario with it keeps its trials. */
const NEEDS_TRIALS = { missed: '< 1000' };

/** Runs a timeout of 3.5 s and one of 30 s, with one sender. Without `trials`, it replays the whole recording. */
async function replay(
  network: string,
  trials?: number,
  { thresholds = { false_positives: '< 1' }, ...changes } = {},
) {
  const { json } = await runFromOptions({
    scenario: {
      ...SCENARIO,
      topology: { shape: 'star', senders: 1 },
      thresholds: { ...thresholds, ...(trials && NEEDS_TRIALS) },
      ...changes,
    },
    network,
    trials,
    simulate: true,
    jobs: 1,
    detectors: ['fixed:timeout=3500ms', 'fixed:timeout=30s'],
  });
  const { rows, checks, warnings } = json.scenarios[0]!;
  return {
    rows,
    metric: (id) => rows.map(({ metrics }) => metrics[id]!),
    verdicts: checks.filter(({ metric }) => metric !== 'missed').map(({ verdict }) => verdict),
    warning: (wanted) => warnings.find(({ id }) => id === wanted),
  };
}

/** Gaps of 10 s every 23 s, so that many meet the border of a trial. */
const FREQUENT = Object.fromEntries(Array.from({ length: 25 }, (_, i) => [5 + 23 * i, 9]));

test.each([
  ['losses', false, {}],
  ['stalls of the sender', true, {}],
  [
    'losses around a crash',
    false,
    { duration: '90s', faults: [{ fault: 'crash', node: 'n1', at: '30s', for: '5s' }] },
  ],
])('counts each gap once, at its full length: %s', async (_, isStall, changes) => {
  const { metric, verdicts } = await replay(writeOutages(FREQUENT, isStall), 45, changes);
  expect(metric('false_positives').map(({ value }) => value)).toEqual([25, 0]);
  expect(metric('false_positive_duration')[0].value).toBeCloseTo(6500, -1);
  expect(metric('false_positive_rate')[0].value).toBeCloseTo(150);
  expect(verdicts).toEqual(['fail', 'pass']);
});

test('a whole recording has no gap that is too long, or too early', async () => {
  const { metric, verdicts } = await replay(writeOutages({ 2: 49, 400: 4 }));
  expect(metric('false_positives').map(({ value }) => value)).toEqual([2, 1]);
  expect(verdicts).toEqual(['fail', 'fail']);
});

test('a trial keeps a lost datagram lost, and TCP delays it', async () => {
  const listEffects = async (transport) => {
    const scenario = { ...SCENARIO, heartbeat: { interval: '1s', transport } };
    const { planOf } = await loadScenario(scenario, SIMULATED_CAPABILITIES, {
      network: writeOutages({ 300: 3 }),
    });
    return planOf(0).faultEvents.map(({ effect }) => effect.impairment.delay ?? 'lost');
  };
  expect(await listEffects('oneshot')).toEqual([20, 'lost', 20]);
  expect(await listEffects('stream')).toEqual([20, 3020, 2020, 1020, 20]);
});

test('a fault of its own does not dilute a short recording', async () => {
  const changes = { duration: '1h', background: [{ fault: 'latency', delay: '1ms' }] };
  const [{ value }] = (await replay(writeOutages(FREQUENT), 1, changes)).metric('false_positive_rate');
  expect(value).toBeCloseTo(150, -1);
});

test('a part passes no threshold, and names the trials that cover the rest', async () => {
  const network = writeOutages({ 300: 7 });
  const part = await replay(network, 1);
  expect(part.verdicts).toEqual(['fail', 'inconclusive']);
  const needed = Number(/--trials (\d+)/.exec(part.warning('recording-left-out')!.advice)![1]);
  expect((await replay(network, needed - 1)).verdicts).toEqual(['fail', 'inconclusive']);
  expect((await replay(network, needed)).verdicts).toEqual(['fail', 'pass']);
});

test.each([
  ['< 5/h', 'fail'],
  ['< 60/h', 'inconclusive'],
])('the rate of a part fails only if no rest could make up for it: %s', async (limit, verdict) => {
  const thresholds = { false_positive_rate: limit };
  expect((await replay(writeOutages(FREQUENT), 9, { thresholds })).verdicts[0]).toBe(verdict);
});

test('names a gap that does not fit, and passes no threshold', async () => {
  const { metric, verdicts, warning } = await replay(writeOutages({ 100: 49, 400: 4 }), 20);
  expect(metric('false_positives').map(({ value }) => value)).toEqual([1, 0]);
  expect(verdicts).toEqual(['fail', 'inconclusive']);
  expect(warning('recording-gap-left-out')!.message).toMatch(/a gap of 50\ss/);
});

test.each([
  ['more trials', 45, {}],
  ['more senders', 45, { topology: SCENARIO.topology }],
  ['more senders in a replay', undefined, { topology: SCENARIO.topology }],
  ['more trials with faults of their own', 45, { background: [{ fault: 'latency', delay: '1ms' }] }],
])('%s add no confidence, and neither does a second scenario', async (_, trials, changes) => {
  const { rows, metric } = await replay(writeOutages({ 300: 7 }), trials, changes);
  // The rule of three, for ten minutes.
  expect(metric('false_positive_rate')[1].high).toBeCloseTo(18, 1);
  expect(poolFigures([rows[1]!, rows[1]!]).perHour.high).toBeCloseTo(18, 1);
});

test('a timeout survives what it survived in the recording', async () => {
  const { json } = await runFromOptions({
    scenario: SCENARIO,
    network: recording(),
    simulate: true,
    detectors: ['fixed:timeout=3s', 'fixed:timeout=6s'],
  });
  expect(json.scenarios[0]!.rows.map(({ metrics }) => metrics['false_positives']!.value)).toEqual([2, 0]);
});

test('rejects a recording that does not say when heartbeats were sent', async () => {
  const network = recording({ sendTimes: 'unknown' });
  await expect(loadScenario(SCENARIO, SIMULATED_CAPABILITIES, { network })).rejects.toMatchObject({
    code: 'invalid-file',
    where: network,
  });
});

test('says that delays are too long, not that there are no heartbeats', async () => {
  const beats = Array.from({ length: 100 }, (_, seq) => ({
    seq,
    sentAt: 1000 * seq,
    at: 1000 * seq + 30_000,
  }));
  const file = join(createTestFolder(), 'slow.fltrace');
  writeTestTrace(file, buildTestTrace([buildTestObservation(beats)], { about: { interval: 1000 } }));
  await expect(played(file)).rejects.toThrow(/took at least 30s to arrive.* fits in this scenario is 20s/);
});
