/**
 * Finds the head start after which detection takes longest, without trying them all. On a program's own clock, a
 * later fault is never detected sooner. Each try therefore bounds the detection times of all shorter head starts.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { LinkDetection } from '../../../trace/trace.ts';

/** Enough to bisect 2,000 messages in one interval. */
const MAX_TRIES = 12;

/**
 * Returns the longest detection time of each link.
 * @param headStarts in ascending order
 */
export async function searchSlowestPhase(
  headStarts: readonly Ms[],
  measure: (headStart: Ms) => Promise<readonly LinkDetection[]>,
): Promise<LinkDetection[]> {
  const tried = new Map<number, readonly LinkDetection[]>();
  let slowest: LinkDetection[] = [];
  let next = headStarts.length > 0 ? headStarts.length - 1 : undefined;
  while (next !== undefined && tried.size < MAX_TRIES) {
    const detections = await measure(headStarts[next]!);
    tried.set(next, detections);
    slowest = keepSlowestDetections([...slowest, ...detections]);
    next = chooseNextTry(headStarts, tried, slowest);
  }
  return slowest;
}

/** Returns the middle of the untried range that could exceed the slowest detections by most, if any can. */
function chooseNextTry(
  headStarts: readonly Ms[],
  tried: ReadonlyMap<number, readonly LinkDetection[]>,
  slowest: readonly LinkDetection[],
): number | undefined {
  const timeByLink = new Map(slowest.map((detection) => [getLinkKey(detection), detection.time]));
  let next: number | undefined;
  let largestGain: Ms = 0;
  let firstUntried = 0;
  for (const [index, detections] of [...tried].sort(([a], [b]) => a - b)) {
    const width = headStarts[index]! - headStarts[firstUntried]!;
    for (const detection of detections.filter(({ time }) => Number.isFinite(time))) {
      const gain = width - (timeByLink.get(getLinkKey(detection))! - detection.time);
      if (gain <= largestGain) continue;
      largestGain = gain;
      next = Math.floor((firstUntried + index - 1) / 2);
    }
    firstUntried = index + 1;
  }
  return next;
}

export function keepSlowestDetections(detections: readonly LinkDetection[]): LinkDetection[] {
  return Array.from(Map.groupBy(detections, getLinkKey).values(), (ofLink) =>
    ofLink.reduce((a, b) => (b.time > a.time ? b : a)),
  );
}

function getLinkKey({ watcher, peer }: LinkDetection): string {
  return `${watcher} ${peer}`;
}
