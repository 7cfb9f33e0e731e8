import { afterAll, beforeAll, vi } from 'vitest';
import { DetectorMeter } from '../../judge/bench/overhead.ts';

/**
 * Leaves the CPU time and memory of detectors unmeasured in the runs of the calling test file. Measuring takes
 * about a second for each configuration of a detector file, and `overhead-files.long.test.ts` covers it.
 */
export function skipOverheadMeasurement(): void {
  beforeAll(() => {
    vi.spyOn(DetectorMeter.prototype, 'costOf').mockResolvedValue({ notMeasured: 'the test skips it' });
  });
  afterAll(() => vi.mocked(DetectorMeter.prototype.costOf).mockRestore());
}
