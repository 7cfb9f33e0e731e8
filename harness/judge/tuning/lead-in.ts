/**
 * Warms detectors up without hiding any part of a recording. The *lead-in* comes before the first recorded
 * heartbeat, and has the recording's ordinary jitter, but no gap.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import type { IncarnationHeartbeats } from '../../candidates/replay/replay.ts';
import { allocateHeartbeatColumns } from '../../trace/store.ts';

/** The times between two successive heartbeats, on the clocks of the observer and of the sender. */
interface Step {
  readonly at: Ms;
  readonly sentAt: Ms;
}

export function prependLeadIn(
  life: IncarnationHeartbeats,
  count: number,
  interval: Ms,
): IncarnationHeartbeats {
  if (count === 0) return life;
  const { at, seq, sentAt } = allocateHeartbeatColumns(count + life.at.length);
  at.set(life.at, count);
  sentAt.set(life.sentAt, count);
  for (let row = 0; row < seq.length; row++)
    seq[row] = row < count ? life.seq[0]! + row : life.seq[row - count]! + count;
  const steps = listOrdinarySteps(life, count, interval);
  for (let row = count - 1; row >= 0; row--) {
    const step = steps[row % steps.length]!;
    at[row] = roundToMicroseconds(at[row + 1]! - step.at);
    sentAt[row] = roundToMicroseconds(sentAt[row + 1]! - step.sentAt);
  }
  const { overtaken, pingDelays } = life;
  const shift = (values: Uint32Array): Uint32Array => values.map((value) => value + count);
  return {
    ...life,
    at,
    seq,
    sentAt,
    ...(overtaken && {
      overtaken: { ...overtaken, before: shift(overtaken.before), seq: shift(overtaken.seq) },
    }),
    ...(pingDelays && { pingDelays: { ...pingDelays, firstSeq: pingDelays.firstSeq + count } }),
  };
}

/** Returns the first steps that are within half an interval of it, or one punctual step if there are none. */
function listOrdinarySteps({ at, seq, sentAt }: IncarnationHeartbeats, count: number, interval: Ms): Step[] {
  const steps: Step[] = [];
  for (let row = 1; row < at.length && steps.length < count; row++) {
    const step = { at: at[row]! - at[row - 1]!, sentAt: sentAt[row]! - sentAt[row - 1]! };
    if (seq[row] === seq[row - 1]! + 1 && Math.abs(step.at - interval) < interval / 2) steps.push(step);
  }
  return steps.length > 0 ? steps : [{ at: interval, sentAt: interval }];
}
