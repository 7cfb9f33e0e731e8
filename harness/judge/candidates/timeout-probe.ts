import { collectDeadlines, type Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { UNREAD } from '../../base/upcoming-heartbeats.ts';

/** Heartbeats that are sent on schedule, and of which none is lost. */
interface ProbeHeartbeats {
  readonly count: number;
  readonly interval: Ms;
  readonly arrivalOf: (seq: number) => Ms;
  /** Whether the caller reads the timeout after a heartbeat. Others may be infinite (default: it reads all). */
  readonly isRead?: (seq: number) => boolean;
}

/** Returns a detector's timeout after each heartbeat. */
export function collectProbeTimeouts(
  detector: Detector,
  { count, interval, arrivalOf, isRead }: ProbeHeartbeats,
): Float64Array {
  const seq = new Uint32Array(count).map((_, i) => i);
  const at = new Float64Array(seq).map(arrivalOf);
  const sentAt = new Float64Array(seq).map((i) => i * interval);
  const horizonOf = isRead && ((row: number): Ms => (isRead(row) ? Number.POSITIVE_INFINITY : UNREAD));
  const deadlines = collectDeadlines(detector, { at, seq, sentAt, from: 0, to: count, horizonOf });
  return deadlines.map((deadline, row) => deadline - at[row]!);
}

/** Returns a detector's timeout after the last heartbeat. */
export function probeLastTimeout(detector: Detector, heartbeats: ProbeHeartbeats): Ms {
  const isRead = (seq: number): boolean => seq === heartbeats.count - 1;
  return collectProbeTimeouts(detector, { ...heartbeats, isRead }).at(-1) ?? Number.NaN;
}
