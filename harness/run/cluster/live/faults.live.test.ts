/** Runs the fault cases that assert order and content, or compare with the times that the trial recorded. */
import { expect, test } from 'vitest';
import { defineFaultTests } from '../../../dev/testing/clusters.ts';

/**
 * These cases need an idle host, or load it, so only the nightly tests run them live. Their faults are also in
 * `link-faults.live.test.ts`, in `busy.live.test.ts` or in other cases.
 */
const IDLE_HOST_CASES = [
  'loss',
  'latency',
  'ramp',
  'spike',
  'flapping',
  'bandwidth',
  'busy',
  'partition-hold',
  'stall-to-the-end',
  'crash-then-stall',
];

const runs = defineFaultTests('live', 'toxiproxy 2.12.0', IDLE_HOST_CASES);

test.each(['observer_memory', 'observer_cpu', 'messages_per_node'])('measures %s', (metric) => {
  for (const { name, metrics } of runs.flatMap(({ result }) => result.scenarios))
    expect(metrics[metric]!.value, name).toBeGreaterThan(0);
});
