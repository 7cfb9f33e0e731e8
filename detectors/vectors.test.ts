/**
 * Tests the detectors that are based on timeouts and expected arrivals against independently computed values.
 */
import { test } from 'vitest';
import {
  deviationsOfPhi,
  inverseLogisticPhi,
  logisticPhi,
  phiOfDeviations,
} from '../harness/base/stats/normal.ts';
import { chooseMarginDirection } from './sfd.ts';
import {
  createBuiltInDetector,
  deadlineAfterTrace,
  expectNearReference,
  feedTrace,
  referenceVectors,
  T1,
  T2,
  T3,
} from './testdata/vectors.ts';

test('tail of the normal distribution, its inverse, and the logistic approximations', () => {
  for (const [y, phi] of Object.entries<number>(referenceVectors.normal_phi_table))
    expectNearReference(`φ(${y})`, phiOfDeviations(+y), phi, 9);
  for (const [phi, y] of Object.entries<number>(referenceVectors.z_of_phi))
    expectNearReference(`z(${phi})`, deviationsOfPhi(+phi), y, 9);
  for (const [y, phi] of Object.entries<number>(referenceVectors.akka_phi_table))
    expectNearReference(`logistic φ(${y})`, logisticPhi(+y), phi, 9);
  for (const [phi, y] of Object.entries<number>(referenceVectors.akka_y_of_phi))
    expectNearReference(`logistic y(${phi})`, inverseLogisticPhi(+phi), y, 9);
});

test('fixed timeout and missed heartbeats', () => {
  expectNearReference(
    'fixed T1',
    deadlineAfterTrace('fixed', { timeout: '500ms' }, T1),
    referenceVectors.fixed.T1_500,
  );
  expectNearReference(
    'fixed T2',
    deadlineAfterTrace('fixed', { timeout: '500ms' }, T2),
    referenceVectors.fixed.T2_500,
  );
  const { k_missed: missed, fd_all3: bitmap } = referenceVectors;
  expectNearReference('timer', deadlineAfterTrace('missed', { misses: 3 }, T1), missed.timer_T1_k3);
  expectNearReference(
    'slot T1',
    deadlineAfterTrace('missed', { misses: 3, mode: 'slot' }, T1),
    missed.slot_T1_k3_t0_0,
  );
  expectNearReference(
    'slot T2',
    deadlineAfterTrace('missed', { misses: 3, mode: 'slot' }, T2),
    missed.slot_T2_k3_t0_0,
  );
  expectNearReference(
    'slot, phase',
    deadlineAfterTrace('missed', { misses: 1, mode: 'slot' }, T1, 0.5),
    missed.slot_T1_k1_t0_950,
  );
  const ring = { misses: 5, mode: 'bitmap' };
  for (const [after, elapsed] of [
    [1, bitmap.interval_8000_bits5_last_just_after_check],
    [7999, bitmap.last_just_before_check],
  ]) {
    const deadline = createBuiltInDetector('missed', ring, 8000, after / 8000).heartbeat(after, 0, 0);
    expectNearReference(`bitmap, ${after} ms after a check`, deadline - after, elapsed);
  }
});

test('a timeout that grows after each false positive', () => {
  const growing = createBuiltInDetector('increasing', { timeout: '120ms', increment: '20ms' });
  const timeouts = T2.map(([seq, at]) => growing.heartbeat(at, seq, 0) - at);
  [120, 120, 120, 140, 140, 160, 180, 180].forEach((timeout, i) =>
    expectNearReference(`Δ ${i}`, timeouts[i]!, timeout),
  );
});

test('NFD-S, NFD-U and NFD-E', () => {
  const { chen } = referenceVectors;
  const delta = (trace: [number, number][]) =>
    feedTrace(createBuiltInDetector('nfd-s', { delta: '150ms' }), trace, 990).at(-1)!;
  expectNearReference('NFD-S T1', delta(T1), chen.nfd_s_T1_sigma0_990_delta150);
  expectNearReference('NFD-S T2', delta(T2), chen.nfd_s_T2_sigma0_990_delta150);
  const known = feedTrace(createBuiltInDetector('nfd-u', { alpha: '140ms', delay: '10ms' }), T1, 990).at(-1)!;
  expectNearReference('NFD-U T1', known, chen.nfd_u_T1_EA0_1000_alpha140);
  const estimated = (window: number, alpha: string, trace: [number, number][]) =>
    deadlineAfterTrace('chen', { window, alpha }, trace);
  expectNearReference('EA T1', estimated(5, '0ms', T1), chen.nfd_e_T1_n5_EA);
  expectNearReference('τ T1', estimated(5, '50ms', T1), chen.nfd_e_T1_n5_alpha50);
  expectNearReference('EA T2', estimated(5, '0ms', T2), chen.nfd_e_T2_n5_EA);
  expectNearReference('τ T2', estimated(5, '50ms', T2), chen.nfd_e_T2_n5_alpha50);
  expectNearReference('EA T1, all', estimated(1000, '0ms', T1), chen.nfd_e_T1_n1000_EA);
  expectNearReference('EA T2, all', estimated(1000, '0ms', T2), chen.nfd_e_T2_n1000_EA);
  const inOrder = T3.filter(([seq], i) => T3.slice(0, i).every(([earlier]) => earlier < seq));
  expectNearReference(
    'EA T3, in order',
    estimated(1000, '0ms', inOrder),
    chen.nfd_e_T3_n1000_increasing_only_EA,
  );
});

test('Bertier, after each heartbeat', () => {
  for (const [name, trace] of [
    ['T1_n5', T1],
    ['T2_n5', T2],
  ] as const) {
    const taus = feedTrace(createBuiltInDetector('bertier', { window: 5 }), trace);
    const expectations = feedTrace(createBuiltInDetector('bertier', { window: 5, beta: 0, phi: 0 }), trace);
    (referenceVectors.bertier[name] as { tau: number; EA_next: number }[]).forEach(({ tau, EA_next }, i) => {
      expectNearReference(`Bertier ${name} ${i}`, taus[i]!, tau);
      expectNearReference(`Bertier EA ${name} ${i}`, expectations[i]!, EA_next);
    });
  }
});

test('retransmission timer, after each heartbeat', () => {
  for (const [name, trace] of Object.entries({ T1, T2 })) {
    const taus = feedTrace(createBuiltInDetector('rto'), trace).slice(1);
    (referenceVectors.rto[name] as { tau: number }[]).forEach(({ tau }, i) =>
      expectNearReference(`RTO ${name} ${i}`, taus[i]!, tau),
    );
  }
});

test('two windows, and the self-tuning margin', () => {
  const { two_window: two, sfd } = referenceVectors;
  expectNearReference('2W T1', deadlineAfterTrace('two-window', { alpha: '50ms' }, T1), two.T1.tau);
  expectNearReference('2W T2', deadlineAfterTrace('two-window', { alpha: '50ms' }, T2), two.T2.tau);
  expectNearReference(
    '2W T2, six in',
    deadlineAfterTrace('two-window', { alpha: '50ms' }, T2.slice(0, 6)),
    two.T2_after_6.tau,
  );
  let margin = 50;
  for (const { TD, MR, QAP, SM, sat } of sfd.steps) {
    const measured = { detection: TD, falsePositiveRate: MR, accuracy: QAP };
    const direction = chooseMarginDirection(measured, {
      detection: 200,
      falsePositiveRate: 0.001,
      accuracy: 0.999,
    });
    expectNearReference('SFD correction', direction * 0.5, sat);
    margin += direction * 0.5 * 10;
    expectNearReference('SFD margin', margin, SM);
  }
});
