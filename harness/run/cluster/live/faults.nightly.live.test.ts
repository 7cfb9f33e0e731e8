import { describe, expect, test } from 'vitest';
import { defineFaultTests, definePushParityTests } from '../../../dev/testing/clusters.ts';

const runs = defineFaultTests('live', 'toxiproxy 2.12.0');

test('reports the resources that node processes use', () => {
  for (const { name, metrics } of runs.flatMap(({ result }) => result.scenarios)) {
    expect(metrics['observer_memory']!.value, name).toBeLessThan(200);
    expect(metrics['observer_cpu']!.value, name).toBeGreaterThan(0);
    expect(metrics['messages_per_node']!.value, name).toBeGreaterThan(5);
  }
});

// Live nodes are late by some milliseconds, and one late heartbeat can cause a false positive, so the results
// may differ a little.
describe('with the heartbeat pattern push, observers think the same', () => {
  definePushParityTests('live', { count: 3, detection: 40 }, runs);
});
