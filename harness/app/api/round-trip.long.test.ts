import { expect, test } from 'vitest';
import { run } from '../../index.ts';

// A row has only the time of its ping, at which a crash would be assumed 400 ms too early.
test('a peer that crashes while a ping is on its way does not answer it', async () => {
  const options = { faults: ['latency:400ms'], roundTrip: true, nodes: 32, detectors: ['fixed:3s'] };
  const result = await run({ ...options, simulate: true, trials: 1, jobs: 1 });
  // The last reply leaves on average 500 ms before the crash, and takes 400 ms.
  expect(Math.abs(result.candidate('fixed:3s').value('detection_time_mean') - 2900)).toBeLessThan(50);
});
