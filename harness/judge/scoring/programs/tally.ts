/** Collects what the trials of programs give reason to warn of. */
import type { ResultWarning } from '../../../base/result.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import {
  type ConfigurationCallOutcome,
  listConfigurationCallOutcomes,
  warnOfRefusedFunctions,
} from './call-warnings.ts';
import { keepFirstOfEachKind, listNewConnectionWarnings } from './connection-warnings.ts';
import { lacksLoggedTrust } from './logged-trust.ts';
import { listNoticeWarnings, mergeNoticeWarnings } from './notices.ts';
import { warnOfInferredHub } from './watchers.ts';

const createEmptyCounts = () => ({
  /** The first warning of each kind about the trials of a connection system. */
  connectionWarnings: [] as ResultWarning[],
  noticeWarnings: [] as ResultWarning[],
  callOutcomes: [] as ConfigurationCallOutcome[],
  /** The label of the subject of each complete trial of a cluster, by whether its logs showed trust. */
  withLoggedTrust: [] as string[],
  withoutLoggedTrust: [] as string[],
});

export class ProgramTally extends CompositeTally<ReturnType<typeof createEmptyCounts>> {
  constructor() {
    super(createEmptyCounts());
  }

  get connectionWarnings(): ResultWarning[] {
    const { noticeWarnings, connectionWarnings, callOutcomes } = this.all;
    return [
      ...mergeNoticeWarnings(noticeWarnings),
      ...keepFirstOfEachKind(connectionWarnings),
      ...warnOfRefusedFunctions(callOutcomes),
    ];
  }

  /** The labels of the clusters of which no log line of any complete trial matched a `trust` pattern. */
  get clustersWithoutLoggedTrust(): string[] {
    const { withLoggedTrust, withoutLoggedTrust } = this.all;
    return [...new Set(withoutLoggedTrust)].filter((label) => !withLoggedTrust.includes(label));
  }

  add(trial: RecordedTrial): void {
    const { all: counts } = this;
    const { plan, end } = trial;
    counts.connectionWarnings.push(...listNewConnectionWarnings(trial, counts.connectionWarnings));
    counts.noticeWarnings.push(...listNoticeWarnings(trial), ...warnOfInferredHub(trial));
    counts.callOutcomes.push(...listConfigurationCallOutcomes(trial));
    const cluster = asClusterSystem(plan.pattern);
    if (cluster && end.how === 'complete')
      (lacksLoggedTrust(trial) ? counts.withoutLoggedTrust : counts.withLoggedTrust).push(cluster.label);
  }
}
