/** Measuring the CPU time and memory of a detector takes up to a second, so the runs of long tests skip it. */
import { vi } from 'vitest';
import { DetectorMeter } from '../../judge/bench/overhead.ts';

export function skipOverheadMeasurement(): void {
  vi.spyOn(DetectorMeter.prototype, 'costOf').mockResolvedValue({ notMeasured: 'the test skips it' });
}

/** Lets the runs of the calling long test file measure their detectors. */
export function keepOverheadMeasurement(): void {
  vi.mocked(DetectorMeter.prototype.costOf).mockRestore();
}
