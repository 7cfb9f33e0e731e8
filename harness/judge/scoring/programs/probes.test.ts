import { expect, test } from 'vitest';
import {
  buildConnectionTrial,
  connectAt,
  disconnectAt,
  impairAt,
} from '../../../dev/testing/connection-trials.ts';
import { isPlannedDisconnect } from './excused-losses.ts';
import { listProbes } from './probes.ts';

const STARTS = [10_000, 11_000, 12_000];

test.each([
  ['no fault', [], [10_000, 12_000]],
  ['a lasting delay', [impairAt({ delay: 150 }, 5000, 20_000)], [10_000, 12_000]],
  ['an outage after the first', [impairAt({ cut: 'refuse' }, 10_500, 10_600)], [10_000, 11_000]],
])('which of three short connections are probes, with %s', (_, faults, expected) => {
  const events = STARTS.flatMap((at) => [...connectAt(at, at), ...disconnectAt(at + 20, at)]);
  const setup = { probeLife: 20 };
  const probes = listProbes(buildConnectionTrial({ end: 30_000, events, faults, system: { setup } }));
  expect(probes.filter(({ node }) => node === 'client').map(({ upAt }) => upAt)).toEqual(expected);
});

test('a probe does not excuse the loss of the connection before it', () => {
  const events = STARTS.flatMap((at) => [...connectAt(at, at), ...disconnectAt(at + 20, at)]);
  const trial = buildConnectionTrial({ end: 30_000, events, system: { setup: { probeLife: 20 } } });
  const drops = trial.product!.drops!.map((drop) => ({ ...drop, upAt: drop.at - 20 }));
  const withLives = { ...trial, product: { ...trial.product!, drops } };
  const link = { from: 'server', to: 'client' };
  expect(STARTS.map((at) => isPlannedDisconnect(withLives, link, at + 20))).toEqual([true, false, true]);
});
