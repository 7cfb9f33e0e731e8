import { expect, test } from 'vitest';
import { listOverheadChanges, mergeOverheads } from './overhead.ts';

const measure = (nanoseconds, bytes, cpuReference = 100) => ({
  label: 'mine',
  cpuPerHeartbeat: { value: nanoseconds },
  memoryPerPeer: { value: bytes },
  cpuReference,
});
const TOO_SLOW = { label: 'mine', notMeasured: 'too slow', isTooSlow: true };
const { cpuReference: _, ...WITHOUT_REFERENCE } = measure(4, 131);

test.each([
  [
    'far more of both',
    measure(4, 131),
    measure(15_000, 1e6),
    ['cpu_per_heartbeat worse', 'memory_per_peer worse'],
  ],
  ['far less CPU time', measure(15_000, 131), measure(4, 131), ['cpu_per_heartbeat better']],
  ['nine times the CPU time', measure(1000, 131), measure(9000, 131), []],
  ['a hundred times the CPU time, below a microsecond', measure(4, 131), measure(900, 131), []],
  ['a machine that is ten times slower', measure(500, 131), measure(6000, 131, 1000), []],
  [
    'a faster machine that hides a regression',
    measure(500, 131, 400),
    measure(2000, 131),
    ['cpu_per_heartbeat worse'],
  ],
  ['five times the memory, by less than a kilobyte', measure(4, 200), measure(4, 1000), []],
  ['a kilobyte more, which is not double', measure(4, 11_000), measure(4, 20_000), []],
  ['a new side that is too slow to measure', measure(4, 131), TOO_SLOW, ['cpu_per_heartbeat worse']],
  ['two sides that are too slow to measure', TOO_SLOW, TOO_SLOW, []],
  ['figures from before 0.14.0', WITHOUT_REFERENCE, measure(15_000, 1e6), []],
])('%s', (_, a, b, changes) => {
  expect(listOverheadChanges(a, b).map(({ metric, decided }) => `${metric} ${decided}`)).toEqual(changes);
});

test('a baseline changes its figures only if they move beyond noise', () => {
  const stored = [measure(200, 1000)];
  expect(mergeOverheads(stored, [measure(330, 1060)])).toEqual(stored);
  expect(mergeOverheads(stored, [measure(200, 1500)])).toEqual([measure(200, 1500)]);
});
