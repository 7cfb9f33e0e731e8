/** Says what a scenario could not check about leadership. */
import type { ResultWarning } from '../../../../base/result.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import type { Evidence } from '../../aggregation/evidence.ts';

/** Warns of what the logs of a cluster with `leads` leave open. */
export function warnOfUnclearLogs(evidence: ReadonlyMap<string, Evidence>): ResultWarning[] {
  return [...evidence].flatMap(([candidate, { cluster }]): ResultWarning[] => {
    if (!cluster?.leadership) return [];
    const { hasAnnouncement, isBuiltIn, peerLog, longestDoubtfulOverlap } = cluster.leadership;
    const warnings: ResultWarning[] = [];
    if (!hasAnnouncement && !isBuiltIn)
      warnings.push({
        id: 'unmatched-leads',
        message: `no log line of ${candidate} matched a \`leads\` pattern`,
        advice: 'either no node ever led, or the pattern is wrong (inspect the logs with --keep-logs)',
        candidate,
      });
    if (peerLog === 'unmatched')
      warnings.push({
        id: 'unmatched-log',
        message: `no log line of ${candidate} matched the patterns of \`log\`, so only its leadership was judged`,
        advice: 'remove `log` if the nodes do not monitor each other, or else correct it (see --keep-logs)',
        candidate,
      });
    if (longestDoubtfulOverlap > 0)
      warnings.push({
        id: 'doubtful-overlap',
        message: `two nodes of ${candidate} owned the lease at once for ${formatDurationSpaced(longestDoubtfulOverlap)}, which a stall of this machine could explain`,
        advice:
          'run it again on an idle machine; an overlap that recurs is real, and a threshold on leader_overlap fails it',
        candidate,
      });
    return warnings;
  });
}
