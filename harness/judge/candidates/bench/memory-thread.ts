import { loadDetector } from '../load.ts';
import { type DetectorMeasurementRequest, measureDetectorMemoryInThisThread } from './memory.ts';

export default async function work({ candidate, interval }: DetectorMeasurementRequest): Promise<number> {
  const { bytesPerPeer } = await measureDetectorMemoryInThisThread(
    await loadDetector(candidate),
    candidate,
    interval,
  );
  return bytesPerPeer;
}
