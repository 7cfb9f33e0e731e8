/** Tests the detectors that are based on gaps against independently computed values. */
import { test } from 'vitest';
import { RunningWindow } from '../harness/base/stats/moving-window.ts';
import { logisticPhi } from '../harness/base/stats/normal.ts';
import { ExactQuantile, P2Quantile } from './shared/moving-quantile.ts';
import { WeibullDistribution } from './shared/weibull.ts';
import {
  createBuiltInDetector,
  deadlineAfterTrace,
  expectNearReference,
  feedTrace,
  referenceVectors,
  T1,
  T2,
} from './testdata/vectors.ts';

test('φ: deadlines and levels', () => {
  const { phi_original: phi } = referenceVectors;
  for (const [name, trace] of Object.entries({ T1, T2 })) {
    for (const [threshold, { tau }] of Object.entries<{ tau: number }>(phi[name])) {
      expectNearReference(
        `φ ${threshold} ${name}`,
        deadlineAfterTrace('phi', { threshold: +threshold }, trace),
        tau,
      );
    }
    const detector = createBuiltInDetector('phi');
    feedTrace(detector, trace);
    for (const [silence, level] of Object.entries<number>(phi[`${name}_levels`])) {
      expectNearReference(
        `φ after ${silence} ${name}`,
        detector.suspicion!(trace.at(-1)![1] + +silence),
        level,
      );
    }
  }
});

test('φ of Akka and Hazelcast, with their defaults', () => {
  const {
    akka_cluster_defaults: cluster,
    akka_upstream_spec: spec,
    pause_pollution: pollution,
  } = referenceVectors;
  const akka = createBuiltInDetector('akka', {}, 1000);
  for (const { t, tau } of cluster.steps) expectNearReference(`Akka ${t}`, akka.heartbeat(t, t, t), tau, 4);
  for (const [now, level] of Object.entries<number>(cluster.phi_at))
    expectNearReference(`Akka φ ${now}`, akka.suspicion!(+now), level);
  for (const [silence, level] of Object.entries<number>(spec.ours))
    expectNearReference(`Akka spec ${silence}`, logisticPhi((+silence - 1000) / 100), level);
  expectNearReference('Akka spec φ(10, 0, 1)', logisticPhi(10), spec.phi_10_0_1);
  const regular = (name: string, params: Record<string, unknown>, interval: number) => {
    const detector = createBuiltInDetector(name, { window: 100, ...params }, interval);
    let deadline = 0;
    for (let i = 0; i <= 200; i++)
      deadline = detector.heartbeat(i * interval, i, i * interval) - i * interval;
    return deadline;
  };
  expectNearReference(
    'Akka steady',
    regular('akka', {}, 1000),
    cluster.steady_state_1s_no_jitter.deadline_from_last,
    4,
  );
  const watch = regular('akka', { threshold: 10, pause: '10s' }, 1000);
  expectNearReference('Akka watch', watch, referenceVectors.akka_watch_fd_defaults.deadline_from_last, 4);
  expectNearReference(
    'Hazelcast',
    regular('hazelcast', {}, 5000),
    referenceVectors.hazelcast_phi_defaults.deadline_from_last,
    4,
  );
  const outage = [...Array(20).keys()].map((i) => i * 1000).concat([25_000, 26_000, 27_000, 28_000]);
  for (const name of ['akka', 'hazelcast']) {
    const detector = createBuiltInDetector(
      name,
      { pause: '0ms', threshold: 8, firstEstimate: '1s', window: 1000 },
      1000,
    );
    const deadlines = outage.map((at, i) => detector.heartbeat(at, i, at));
    expectNearReference(`${name} after a pause`, deadlines.at(-1)!, pollution[`${name}_last`].tau, 4);
  }
});

test('Cassandra, ED and Weibull', () => {
  const { cassandra, ed_fd: ed, weibull } = referenceVectors;
  const detector = createBuiltInDetector('cassandra', {}, 1000);
  for (const { t, tau } of cassandra.steps)
    expectNearReference(`Cassandra ${t}`, detector.heartbeat(t, t, t), tau, 4);
  for (const [now, level] of Object.entries<number>(cassandra.phi_at))
    expectNearReference(`Cassandra φ ${now}`, detector.suspicion!(+now), level);
  for (const [share, tau] of Object.entries<number>(ed.deadlines)) {
    // The paper's suspicion level E is close to 1 here, so 1 − E loses precision for the highest levels.
    expectNearReference(
      `ED ${share}`,
      deadlineAfterTrace('exponential', { threshold: -Math.log10(1 - +share) }, T1),
      tau,
      +share > 0.9999 ? 5 : 6,
    );
  }
  const exponential = createBuiltInDetector('exponential');
  feedTrace(exponential, T1);
  for (const [silence, level] of Object.entries<number>(ed.level_at_elapsed))
    expectNearReference(`ED level ${silence}`, 1 - 10 ** -exponential.suspicion!(1899 + +silence), level, 9);
  for (const [threshold, silence] of Object.entries<number>(weibull.deadline))
    expectNearReference(
      `Weibull ${threshold}`,
      deadlineAfterTrace('weibull', { threshold: +threshold }, T2) - 2003,
      silence,
      4,
    );
  const gaps = new RunningWindow(100);
  T2.slice(1).forEach(([, at], i) => gaps.push(at - T2[i]![1]));
  const law = new WeibullDistribution();
  law.fit(gaps.mean, gaps.deviation);
  const { shape, scale } = law;
  expectNearReference('Weibull shape', shape, weibull.T2_k);
  expectNearReference('Weibull scale', scale, weibull.T2_scale);
});

test('Satzger, exact and with a histogram: deadlines', () => {
  for (const [name, expected] of Object.entries<Record<string, number>>({
    T1: referenceVectors.satzger.T1_deadline,
    T2: referenceVectors.satzger.T2_deadline,
  })) {
    const trace = name === 'T1' ? T1 : T2;
    for (const [key, silence] of Object.entries(expected)) {
      const [, theta, scale] = /theta([\d.]+)_scale([\d.]+)/.exec(key)!;
      const params = { theta: Number(theta), scale: Number(scale) };
      expectNearReference(
        `aten ${name} ${key}`,
        deadlineAfterTrace('aten', params, trace) - trace.at(-1)![1],
        silence,
      );
      expectNearReference(
        `satzger ${name} ${key}`,
        deadlineAfterTrace('satzger', params, trace) - trace.at(-1)![1],
        silence,
      );
    }
  }
});

test('Satzger, exact and with a histogram: levels', () => {
  const { satzger } = referenceVectors;
  for (const name of ['aten', 'satzger']) {
    for (const [scale, levels] of [
      [1, satzger.T1_level_scale1],
      [1.5, satzger.T1_level_scale1_5],
    ] as const) {
      const detector = createBuiltInDetector(name, { scale });
      feedTrace(detector, T1);
      for (const [silence, level] of Object.entries<number>(levels))
        expectNearReference(
          `${name} ×${scale} after ${silence}`,
          detector.suspicion!(1899 + +silence),
          level,
        );
    }
  }
  // These are the arrival times from aten's own test. One of them is out of order.
  const aten = createBuiltInDetector('aten', { scale: 1.5 });
  [1, 5, 4, 10, 13, 20, 25].forEach((at, seq) => aten.heartbeat(at, seq, at));
  expectNearReference('aten’s own test at 28', aten.suspicion!(28), satzger.aten_selftest.level_at_28);
  expectNearReference('aten’s own test at 40', aten.suspicion!(40), satzger.aten_selftest.level_at_40);
});

test('κ with steps and ramps', () => {
  const { kappa } = referenceVectors;
  const step = (threshold: number) =>
    deadlineAfterTrace('kappa', { shape: 'step', from: '20ms', threshold }, T1);
  for (const [threshold, tau] of Object.entries<number>(kappa.step_margin20_deadline))
    expectNearReference(`κ step ${threshold}`, step(+threshold), tau);
  const ramp = (threshold: number) =>
    deadlineAfterTrace('kappa', { shape: 'ramp', to: '100ms', threshold }, T1);
  for (const [threshold, tau] of Object.entries<number>(kappa.ramp0_100_deadline))
    expectNearReference(`κ ramp ${threshold}`, ramp(+threshold), tau);
  for (const [shape, params] of Object.entries({
    step_margin20: { shape: 'step', from: '20ms' },
    ramp0_100: { shape: 'ramp', to: '100ms' },
  })) {
    const detector = createBuiltInDetector('kappa', params);
    feedTrace(detector, T1);
    for (const [now, level] of Object.entries<number>(kappa[`${shape}_level`]))
      expectNearReference(`κ ${shape} ${now}`, detector.suspicion!(+now), level);
  }
});

test('quantiles, exact and by the P² algorithm', () => {
  const { quantile } = referenceVectors;
  for (const [name, trace] of Object.entries({ T1, T2 })) {
    for (const [p, value] of Object.entries<number>(quantile[`${name}_type7`])) {
      const deadline = deadlineAfterTrace('quantile', { p: +p, margin: 0 }, trace);
      expectNearReference(`quantile ${name} ${p}`, deadline - trace.at(-1)![1], value);
    }
  }
  // These samples are the worked example in the P² paper.
  const observed = [
    0.02, 0.15, 0.74, 3.39, 0.83, 22.37, 10.15, 15.43, 38.62, 15.92, 34.6, 10.28, 1.47, 0.4, 0.05, 11.39,
    0.27, 0.42, 0.09, 11.37,
  ];
  const median = new P2Quantile(0.5);
  for (const sample of observed) median.push(sample);
  expectNearReference('P² median', median.value, quantile.p2_jain_chlamtac_median);
  median.markers.forEach((marker, i) =>
    expectNearReference(`P² marker ${i}`, marker, quantile.p2_markers[i]),
  );
  let state = 12_345n;
  const markers = new P2Quantile(0.99);
  const exact = new ExactQuantile(0.99, 2000);
  for (let k = 0; k < 2000; k++) {
    state = (1_103_515_245n * state + 12_345n) % 2n ** 31n;
    const sample = 100 - 10 * Math.log((Number(state) + 1) / 2 ** 31);
    markers.push(sample);
    exact.push(sample);
  }
  expectNearReference('P² 99th', markers.value, quantile.p2_lcg_p99.p2);
  expectNearReference('exact 99th', exact.value, quantile.p2_lcg_p99.exact_type7);
});

test('EWMA moments and control chart', () => {
  const { ewma } = referenceVectors;
  const moments = { lambda: 0.2, l: 3, minStd: '0ms' };
  expectNearReference('EWMA T1', deadlineAfterTrace('ewma', moments, T1), ewma.tau_T1, 4);
  expectNearReference('EWMA T2', deadlineAfterTrace('ewma', moments, T2), ewma.tau_T2, 4);
  const chart = { lambda: 0.2, l: 3, mean: '100ms', deviation: '3ms' };
  expectNearReference('chart T1', deadlineAfterTrace('control-chart', chart, T1), ewma.chart_T1_mu100_s3.tau);
});
