/**
 * Decides whether a summary of ping belongs to the replies above it. The lines in between may be missing, as
 * after a log rotation. Times are in microseconds.
 */
import { LINGER_MS } from '../probes/runs.ts';
import type { PingRun, PingRunSummary, PingStamp } from './runs.ts';

/** A summary may come this many times later than its run's length predicts. A judgement call. */
const MAX_LENGTH_RATIO = 1.1;

/** @param stamp The time on the summary's line. */
export function isSummaryOfRun(run: PingRun, summary: PingRunSummary, stamp: PingStamp | undefined): boolean {
  if (summary.transmitted < run.highest || (summary.received === 0 && run.replies > 0)) return false;
  // A log without any reply may have been filtered, so its unanswered requests may have had late replies.
  const hasUnlistedReplies = run.replies > 0 && summary.received > run.replies;
  if (hasUnlistedReplies && !countsUnansweredAsLost(run, summary)) return false;
  const { firstStamped: first, lastStamped: last } = run;
  if (!stamp || !first || !last || last.stamp.at < first.stamp.at || stamp.writer !== first.stamp.writer)
    return true;
  const { resolution } = stamp;
  const step =
    last.seq > first.seq ? (last.stamp.at - first.stamp.at + resolution) / (last.seq - first.seq) : undefined;
  if (step === undefined && summary.total === undefined) return true;
  const length = Math.max(1000 * (summary.total ?? 0), summary.transmitted * (step ?? 0));
  return stamp.at - first.stamp.at <= MAX_LENGTH_RATIO * length + 1000 * LINGER_MS + resolution;
}

/** Whether a summary has enough losses for the requests that the lines of a run report as unanswered. */
export function countsUnansweredAsLost(run: PingRun, { transmitted, received }: PingRunSummary): boolean {
  return (run.unanswered?.size ?? 0) <= transmitted - received;
}
