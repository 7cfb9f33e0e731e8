/** Says how the heartbeats of a trace differ from what a real observer received. */
import type { Ms } from '../base/model/cluster.ts';
import { sumBy } from '../base/stats/arrays.ts';
import { formatDuration } from '../base/util/format-time.ts';
import {
  formatModelHeartbeatsNotice,
  hasTrialsAtOtherIntervals,
  listModelledSystems,
} from './model-heartbeats.ts';
import { mergeSpans, totalSpanDuration } from './timeline.ts';
import type { Trial } from './trace.ts';
import type { TraceWithoutPauses } from './without-pauses.ts';

/** Returns the sentences to show with every result that is computed from this trace. */
export function listHeartbeatCaveats({ about, run, trials, subtractedPauses }: TraceWithoutPauses): string[] {
  const caveats: string[] = [];
  const systems = listModelledSystems(run);
  if (systems.length > 0) caveats.push(formatModelHeartbeatsNotice(systems));
  if (hasTrialsAtOtherIntervals(run))
    caveats.push(
      `This trace has trials at several heartbeat intervals. Replays and statistics use only those at ${formatDuration(about.interval)}.`,
    );
  if (subtractedPauses)
    caveats.push(
      `The watch itself was paused for ${formatDuration(subtractedPauses)} in total. This time is subtracted from the gaps, so a peer may have been silent for longer. flatline trace info shows the whole gaps.`,
    );
  const leftOut = run ? 0 : sumBy(trials, measureUnobservedTime);
  if (leftOut > about.interval)
    caveats.push(
      `This trace leaves out ${formatDuration(leftOut)} in which no link was observed. An outage in that time does not count.`,
    );
  return caveats;
}

function measureUnobservedTime({ observations }: Trial): Ms {
  const observed = mergeSpans(observations.map(({ from, until }) => ({ from, until })));
  return observed.length < 2 ? 0 : observed.at(-1)!.until - observed[0]!.from - totalSpanDuration(observed);
}
