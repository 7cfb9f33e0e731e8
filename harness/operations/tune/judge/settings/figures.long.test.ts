/** Holds each figure of `tune` without a trace to the simulator, on drawn settings. */
import { describe, expect, test } from 'vitest';
import { runFromOptions } from '../../../../app/api/run.ts';
import { tuneSettings } from '../../../../app/api/tune-settings.ts';
import { Rng } from '../../../../base/stats/random.ts';

/** The detectors whose tolerances are tight, with `fixed` in both exchanges. `laws/table-figures` draws all. */
function drawSetting(seed) {
  const rng = new Rng(seed, 'setting');
  const interval = [500, 1000, 4000][Math.floor(3 * rng.float())];
  const misses = 2 + Math.floor(3 * rng.float());
  const extra = Math.round(interval * (0.15 + 0.7 * rng.float()));
  const spec = [
    `fixed:timeout=${misses * interval + extra}ms`,
    `missed:misses=${misses},grace=${extra}ms`,
    `missed:misses=${misses},mode=slot`,
    `missed:misses=${misses},mode=ping,grace=${extra}ms`,
    `fixed:timeout=${misses * interval + extra}ms,check=${Math.round(0.37 * interval)}ms`,
    `chen:alpha=${(misses - 1) * interval + extra}ms`,
  ][seed % 6];
  return { spec, interval, roundTrip: spec.includes('ping') || (seed >= 6 && seed % 6 === 0) };
}

async function simulate(
  { spec, interval, roundTrip },
  { transport = 'oneshot', intervals = 3000, ...changes },
) {
  const { json } = await runFromOptions({
    scenario: {
      topology: { shape: 'star', senders: 20 },
      heartbeat: { interval: `${interval}ms`, transport, ...(roundTrip && { roundTrip }) },
      warmup: `${50 * interval}ms`,
      duration: `${intervals * interval}ms`,
      truth: { paused: 'trust', partitioned: 'trust' },
      ...changes,
    },
    detectors: [spec],
    trials: 1,
    simulate: true,
    jobs: 1,
  });
  return json.scenarios[0].rows[0];
}

/** Repeats a fault at a period that meets every phase of the heartbeats. */
async function countFalsePositives(setting, fault, length, transport) {
  const times = { for: `${Math.round(length)}ms`, every: `${Math.round(41.618 * setting.interval)}ms` };
  const target = fault === 'pause' ? { node: 'senders' } : { from: 'senders', to: 'observer', ways: 'both' };
  const row = await simulate(setting, { transport, faults: [{ fault, ...target, ...times }] });
  return row.figures.falsePositives;
}

describe.each(Array.from({ length: 7 }, (_, seed) => drawSetting(seed)))('%j', (setting) => {
  const { spec, interval, roundTrip } = setting;
  const predict = async (options) =>
    (await tuneSettings({ detectors: [spec], interval, roundTrip, ...options })).settings[0];
  const step = 0.1 * interval;

  test('has no false positive just below a tolerance, and some just above it', async () => {
    const { pause, outage, losses } = await predict({});
    expect(await countFalsePositives(setting, 'pause', pause - step / 3)).toBe(0);
    expect(await countFalsePositives(setting, 'pause', pause + step)).toBeGreaterThan(0);
    expect(outage.oneshot).toBe(losses * interval);
    expect(await countFalsePositives(setting, 'partition', outage.oneshot - step / 3)).toBe(0);
    expect(await countFalsePositives(setting, 'partition', outage.oneshot + step)).toBeGreaterThan(0);
    // The outage over TCP is safe, but need not be tight.
    expect(await countFalsePositives(setting, 'partition', outage.stream - 5, 'stream')).toBe(0);
  });

  test('has the detection times and the rate of the simulator', async () => {
    const { detection, falsePositives } = await predict({ loss: '15%' });
    const calm = await simulate(setting, {
      intervals: 300,
      faults: [{ fault: 'crash', node: 'senders', at: `${280 * interval}ms` }],
    });
    expect(calm.figures.mean / detection.mean).toBeCloseTo(1, 1);
    expect(calm.figures.p99).toBeLessThanOrEqual(detection.worst + 5);
    expect(calm.figures.p99).toBeGreaterThan(detection.worst - 0.3 * interval);
    const [{ perDay, accuracy }] = falsePositives;
    const lossy = await simulate(setting, {
      intervals: 10_000,
      background: [{ fault: 'loss', rate: '15%' }],
    });
    const { low, high } = lossy.metrics.false_positive_rate;
    const slack = accuracy === 'exact' ? 1 : 1.1;
    expect(perDay / 24).toBeGreaterThan(low / slack);
    expect(perDay / 24).toBeLessThan(high * slack);
  });
});

test('Patroni survives the outage that is promised, and no second more', async () => {
  const [{ outage, interval }] = (await tuneSettings({ system: 'patroni' })).settings;
  const count = (length) =>
    countFalsePositives({ spec: 'system:patroni', interval }, 'partition', length, 'stream');
  expect(await count(outage.stream - 100)).toBe(0);
  expect(await count(outage.stream + 1000)).toBeGreaterThan(0);
});
