import { containTask } from '../../base/side-effects/contain.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { type DetectorMeasurementRequest, measureDetectorMemoryInThisThread } from './memory.ts';

export default async function work({ candidate, interval }: DetectorMeasurementRequest): Promise<number> {
  const { bytesPerPeer } = await containTask(async () =>
    measureDetectorMemoryInThisThread(await loadDetector(candidate), candidate, interval),
  );
  return bytesPerPeer;
}
