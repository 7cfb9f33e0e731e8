import { describe, expect, test } from 'vitest';
import { HOUR } from '../../../base/util/units.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type SettingValues } from '../../../catalogue/systems/model/define.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  type TestHeartbeat,
} from '../../../dev/testing/traces.ts';
import { parseTargets } from '../../../judge/tuning/targets.ts';
import type { Trace } from '../../../trace/trace.ts';
import { recommendSystemSettings } from './advice.ts';

const DAY = 24 * HOUR;

/**
 * Builds a trace with a heartbeat every second by default, and optionally a recurring period without
 * heartbeats.
 */
function recording(time: number, silence?: { every: number; length: number }, interval = 1000): Trace {
  const isSilent = (at: number): boolean => silence !== undefined && at % silence.every < silence.length;
  const beats = buildSteadyHeartbeats(time / interval, interval, (seq) =>
    isSilent(seq * interval) ? null : 20 + ((seq * 7) % 13),
  );
  return buildTestTrace([buildTestObservation(beats as TestHeartbeat[])], { about: { interval } });
}

async function advice(
  trace: Trace,
  name: string,
  targets: readonly string[] = [],
  values: SettingValues = {},
) {
  const system = systems[name]!;
  return recommendSystemSettings({
    trace,
    file: 'a.fltrace',
    name,
    system,
    today: { ...getDefaultSettingValues(system), ...values },
    targets: parseTargets(targets),
    jobs: 2,
    cache: undefined,
    stop: new AbortController().signal,
    progress: () => undefined,
  });
}

test('says why there is nothing to compare', async () => {
  const replaced = { 'spark.storage.blockManagerHeartbeatTimeoutMs': 900_000 };
  await expect(advice(recording(DAY, undefined, 10_000), 'spark', [], replaced)).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringContaining('blockManagerHeartbeatTimeoutMs is set'),
  });
});

describe('with targets', () => {
  const targets = ['detection_time p(99) < 5s', 'false_positive_rate < 1/h'];

  test('changes as little as the targets need', async () => {
    const found = await advice(recording(2 * DAY, { every: 2 * HOUR, length: 1500 }), 'akka', targets);
    expect(found).toMatchObject({ decision: 'change', changes: { 'acceptable-heartbeat-pause': 2000 } });
  });

  test('keeps settings that meet them, however much others would improve', async () => {
    const found = await advice(recording(2 * DAY), 'akka', [
      'detection_time p(99) < 6s',
      'false_positive_rate < 1/h',
    ]);
    expect(found).toMatchObject({ decision: 'keep', changes: {} });
  });

  test('advises nothing that would break them if silences were a tenth longer', async () => {
    // With an acceptable heartbeat pause of 2 s, Akka tolerates a gap of 3.52 s.
    const late = (seq: number): number => (seq % 1800 < 3 ? 2450 - 1000 * (seq % 1800) : 20);
    const trace = buildTestTrace(
      [buildTestObservation(buildSteadyHeartbeats(2 * 86_400, 1000, late) as TestHeartbeat[])],
      {
        about: { interval: 1000 },
      },
    );
    const found = await advice(trace, 'akka', ['detection_time p(99) < 5s', 'false_positive_rate < 1/12h']);
    const close = found.options.find(({ values }) => values['acceptable-heartbeat-pause'] === 2000)!;
    expect(close).toMatchObject({ verdict: 'pass', barely: true });
    // The next common value, 3 s, is too slow for the target, so a value in between must be found.
    expect(found.decision).toBe('change');
    expect(found.changes['acceptable-heartbeat-pause']).toBeGreaterThan(2250);
    expect(found.changes['acceptable-heartbeat-pause']).toBeLessThan(3000);
  });

  test('finds a value that is in no list', async () => {
    const outages = recording(4 * DAY, { every: 8 * HOUR, length: 200_000 });
    const wanted = ['false_positive_rate < 1/d'];
    const longer = await advice(outages, 'redis-sentinel', wanted);
    expect(longer.decision).toBe('change');
    const value = longer.changes['down-after-milliseconds']!;
    expect(value / 1000).toBeGreaterThan(201);
    expect(value / 1000).toBeLessThan(250);
    // A user who already has the recommended value is told to keep it.
    const kept = await advice(outages, 'redis-sentinel', wanted, { 'down-after-milliseconds': value });
    expect(kept).toMatchObject({ decision: 'keep', changes: {} });
    const refused = await advice(outages, 'cassandra', wanted);
    expect(refused).toMatchObject({ decision: 'no setting', changes: {} });
    expect(refused.refused!.changes['phi_convict_threshold']).toBeGreaterThan(16);
  });

  test('with a limit on speed alone, it names the fewest false positives within it', async () => {
    const trace = recording(2 * DAY, { every: 3 * HOUR, length: 25_000 }, 10_000);
    const { closest: changes = {}, options } = await advice(trace, 'spark', ['detection_time p(99) < 60s']);
    const of = (timeout: number) =>
      options.find(({ values }) => values['spark.network.timeout'] === timeout * 1000)!.figures
        .falsePositives;
    expect(changes['spark.network.timeoutInterval']).toBe(10_000);
    expect(of(changes['spark.network.timeout']! / 1000)).toBeLessThan(of(30) / 2);
  });

  test('says how much data would prove settings that meet them so far', async () => {
    const found = await advice(recording(2 * DAY), 'akka', ['false_positive_rate < 1/30d']);
    expect(found.decision).toBe('too little data');
    expect(found.needed! / DAY).toBeGreaterThan(30);
  });

  test('asks for more data if the recording cannot decide', async () => {
    // Every configuration has about as many false positives as the target allows.
    const silence = { every: DAY / 2, length: 60_000 };
    const wanted = ['false_positive_rate < 1.5/d', 'detection_time p(99) < 20s'];
    const found = await advice(recording(3 * DAY, silence), 'akka', wanted);
    expect(found).toMatchObject({ decision: 'too little data', changes: {} });
  });

  test('changes both values of a lease if one is not enough', async () => {
    const silence = { every: HOUR, length: 14_000 };
    const wanted = ['false_positive_rate < 1/12h', 'detection_time p(99) < 60s'];
    const found = await advice(recording(3 * DAY, silence), 'kubernetes', wanted);
    expect(found.decision).toBe('change');
    expect(Object.keys(found.changes).sort()).toEqual(['lease-duration', 'renew-deadline']);
    expect(found.changes['renew-deadline']).toBeGreaterThan(14_000);
  });
});

describe('without targets', () => {
  test('advises a faster setting only if it is far away from all silences', async () => {
    const calm = await advice(recording(7 * DAY, { every: 2 * HOUR, length: 3000 }), 'redis-sentinel');
    expect(calm).toMatchObject({ decision: 'change', changes: { 'down-after-milliseconds': 15_000 } });
    const busy = await advice(recording(7 * DAY, { every: 2 * HOUR, length: 25_000 }), 'redis-sentinel');
    expect(busy).toMatchObject({ decision: 'keep', changes: {} });
  });

  test('never advises a faster setting while there are many false positives', async () => {
    const flapping = await advice(recording(7 * DAY, { every: HOUR, length: 30_000 }), 'akka');
    expect(flapping).toMatchObject({ decision: 'keep', changes: {} });
  });

  test('changes nothing after less than a week', async () => {
    expect(await advice(recording(6 * DAY), 'redis-sentinel')).toMatchObject({
      decision: 'keep',
      changes: {},
    });
  });

  test('needs a day of heartbeats', async () => {
    expect(await advice(recording(DAY / 2), 'redis-sentinel')).toMatchObject({
      decision: 'too little data',
      changes: {},
      needed: 23 * HOUR,
    });
  });
});

test('judges a system at its own heartbeat interval', async () => {
  // The kubelet sends a heartbeat every 10 s, plus a jitter of 2% on average.
  const found = await advice(recording(DAY, { every: HOUR, length: 5000 }), 'kubernetes:node');
  expect(found).toMatchObject({ every: 10.2, interval: 10_200 });
  expect(found.options.find(({ changes }) => Object.keys(changes).length === 0)!.figures.falsePositives).toBe(
    0,
  );
  await expect(advice(recording(DAY, undefined, 10_000), 'akka')).rejects.toMatchObject({
    code: 'not-enough-data',
  });
});

test('averages detection times over how checks fall between heartbeats', async () => {
  const { options } = await advice(recording(DAY), 'akka');
  const { detection } = options.find(({ changes }) => Object.keys(changes).length === 0)!.figures;
  // Heartbeats and checks both happen every second. Detection time is therefore 4.52 s plus the network
  // delay, varied by the sum of two uniform times.
  expect(detection.p50! / 1000).toBeCloseTo(4.55, 1);
  expect((detection.p99! - detection.p50!) / 1000).toBeCloseTo(1 - Math.sqrt(0.02), 1);
});

test('lists the longest silences with their times', async () => {
  const outages = recording(DAY, { every: 6 * HOUR, length: 60_000 });
  const { silences } = await advice(outages, 'consul');
  expect(silences).toHaveLength(3);
  expect(silences[0]).toMatchObject({ node: 'n1' });
  expect(silences.map(({ length }) => Math.round(length / 1000))).toEqual([61, 61, 61]);
  // Akka uses TCP, which retransmits lost data after 53 s and 106 s.
  const { silences: longer } = await advice(outages, 'akka');
  expect(longer.map(({ length }) => Math.round(length / 1000))).toEqual([107, 107, 107]);
});
