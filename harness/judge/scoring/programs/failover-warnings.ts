/** Warns of faults whose effect on a real system could not be measured. */
import type { ConnectionSystemConfiguration } from '../../../base/model/candidate.ts';
import type { NodeId } from '../../../base/model/cluster.ts';
import type { Failover } from '../../../base/result/failovers.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import {
  type DowntimeSelector,
  selectAnyClient,
  selectClientWithTimeout,
  selectFirstClient,
  shouldTriggerFailover,
  summarizeWriteDowntimes,
} from './failovers.ts';
import { isLeadsOnly } from './leadership/evidence.ts';

interface ScoredSystems {
  /** The evidence of each candidate, by label. */
  readonly evidence: ReadonlyMap<string, Evidence>;
  readonly rows?: readonly Row[];
  /** The labels of the systems in which nobody monitors the nodes that the faults strike. */
  readonly unconcerned?: readonly string[];
  /** The labels of the systems whose nodes announce a graceful shutdown. */
  readonly announcingShutdown?: readonly string[];
  /** The ends of a connection system that must detect a dead peer, and say so in a log. */
  readonly watchers?: ConnectionSystemConfiguration['watchers'] | undefined;
}

export function findFailoverWarnings(run: ScoredSystems): ResultWarning[] {
  return [warnSuspendedDetection, warnEarlyFaults, warnFaultsDuringOutage, warnNoLoggedDetection].flatMap(
    (find) => find(run),
  );
}

/** Warns if nodes of a real system suspended failure detection after a pause, as Redis Sentinel does. */
function warnSuspendedDetection({ evidence }: ScoredSystems): ResultWarning[] {
  return [...evidence].flatMap(([label, { cluster }]): ResultWarning[] => {
    const { times = 0, length = 0 } = cluster?.blind ?? {};
    if (times === 0) return [];
    const often = times === 1 ? 'once' : `${times} times`;
    return [
      {
        id: 'blind',
        message: `${label} nodes suspended failure detection for ${formatDurationSpaced(length / times)} after a pause (${often})`,
        advice: 'a crash during that time goes undetected, in production too',
        candidate: label,
      },
    ];
  });
}

/**
 * Warns about faults that hit while another node was still starting. Such faults say nothing about a complete
 * cluster, so they are not scored.
 */
function warnEarlyFaults({ evidence }: ScoredSystems): ResultWarning[] {
  return [...evidence].flatMap(([label, { cluster }]): ResultWarning[] => {
    const { failovers = [] } = cluster ?? {};
    const early = failovers.filter((failover) => failover.early).length;
    if (early === 0) return [];
    return [
      {
        id: 'early-faults',
        message: `${early} of ${failovers.length} faults hit ${label} while another node was still starting, and ${early === 1 ? 'was' : 'were'} not scored`,
        advice: 'leave more time between faults, or use an idle host',
        candidate: label,
      },
    ];
  });
}

/**
 * Warns about faults that struck while a client still could not write because of an earlier fault. They are
 * left out of that client's figure, and out of `write_downtime` if no client could write.
 */
function warnFaultsDuringOutage({ evidence }: ScoredSystems): ResultWarning[] {
  return [...evidence].flatMap(([label, { cluster }]): ResultWarning[] => {
    const { failovers = [] } = cluster ?? {};
    const timeouts = failovers[0]?.patient?.map(({ patience }) => patience) ?? [];
    const figures: readonly (readonly [name: string, select: DowntimeSelector])[] = [
      ['write_downtime', selectAnyClient],
      ['write_outage', selectFirstClient],
      ...timeouts.map(
        (timeout) =>
          [
            `the downtime of the client with a ${formatDurationSpaced(timeout)} timeout`,
            selectClientWithTimeout(timeout),
          ] as const,
      ),
    ];
    const omissions = figures.flatMap(([name, select]) => {
      const count = summarizeWriteDowntimes(failovers, select)?.duringOutage;
      return count ? [`${count} of ${failovers.length} for ${name}`] : [];
    });
    if (omissions.length === 0) return [];
    return [
      {
        id: 'faults-during-outage',
        message: `faults that hit ${label} during the write outage of an earlier fault were left out: ${omissions.join(', ')}`,
        advice: 'leave more time between faults, or inject one fault per trial',
        candidate: label,
      },
    ];
  });
}

/**
 * Warns if no node logged a detection for any fault. Either the faults went undetected, or this version of
 * the system logs lines that flatline does not recognise. Only the user can tell which.
 */
function warnNoLoggedDetection({
  evidence,
  rows = [],
  watchers,
  unconcerned,
  announcingShutdown = [],
}: ScoredSystems): ResultWarning[] {
  const isWatched = (node: NodeId): boolean =>
    watchers?.includes(node === 'server' ? 'client' : 'server') ?? true;
  return [...evidence].flatMap(([label, { cluster }]): ResultWarning[] => {
    if (isLeadsOnly(cluster?.leadership) || unconcerned?.includes(label)) return [];
    const struck = (cluster?.failovers ?? []).filter(
      (failover) =>
        shouldTriggerFailover(failover) &&
        !(failover.kind === 'stopped' && announcingShutdown.includes(label)) &&
        !failover.early &&
        failover.node !== undefined &&
        isWatched(failover.node),
    );
    if (struck.length === 0 || struck.some(({ noticed }) => noticed !== undefined)) return [];
    const model = rows.find(({ modelOf }) => modelOf === label);
    if (model && areTooShortToDetect(struck, model)) return [];
    return [
      {
        id: 'silent-members',
        message: `no ${label} node logged a detection for any of the ${struck.length} faults`,
        advice:
          'either the faults went undetected or the log uses different wording (inspect it with --keep-logs)',
        candidate: label,
      },
    ];
  });
}

/** Whether all faults are crashes that the system's model missed too, so that a silent log is expected. */
function areTooShortToDetect(faults: readonly Failover[], { figures }: Row): boolean {
  const areCrashes = faults.every(({ kind }) => kind === 'killed' || kind === 'silent');
  return areCrashes && figures.crashes > 0 && figures.slowest === null;
}
