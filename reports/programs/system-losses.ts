/** Describes the acknowledged writes that a real system lost in `run --system`. */
import type { Ms } from '../../harness/base/model/cluster.ts';
import type { TrialWriteLoss } from '../../harness/base/result/write-loss.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { sumBy } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { getRowWarmup } from '../wording/row-warmup.ts';
import { describeFaultKind, describeInjectedFault } from './failovers.ts';
import { buildLossFacts, formatLossHeadline, formatLostShare, type LossDescription } from './lost-writes.ts';

/** The write counts of one system. */
interface SystemWriteCounts {
  readonly lost: number | null;
  readonly acknowledged?: number;
  readonly losses?: readonly TrialWriteLoss[];
}

/** Formats the value of the label "Lost writes". */
export function formatLostWriteCount({ lost, acknowledged }: SystemWriteCounts): string {
  if (lost === null) return 'not measured (the read-back failed)';
  if (!acknowledged) return pluralize(lost, 'acknowledged write');
  return lost === 0
    ? `none of ${pluralize(acknowledged, 'acknowledged write')}`
    : formatLostShare(lost, acknowledged);
}

/**
 * Says how many writes a system lost, and after which fault.
 * @param context names the scenario and the system, if the run has several
 */
export function formatSystemLossHeadline(
  { lost, acknowledged, losses = [] }: SystemWriteCounts,
  context: string,
): string {
  const faults = losses.flatMap(({ fault }) => fault ?? []);
  const kinds = new Set(faults.map(({ failover }) => describeFaultKind(failover)));
  const trials = [...new Set(losses.map(({ trialNumber }) => trialNumber))];
  let where = '';
  if (faults.length === losses.length && faults.length > 0)
    where = ` after ${kinds.size === 1 ? [...kinds][0] : `${faults.length} faults`}`;
  if (trials.length > 0)
    where += trials.length === 1 ? ` in trial ${trials[0]}` : ` in ${trials.length} trials`;
  return formatLossHeadline(
    { lost: lost!, acknowledged },
    `${where}${context}`,
    faults.map(({ loss }) => loss),
  );
}

/** Says how many writes were lost in the valid ones of these scenarios. Returns undefined if none was. */
export function describeScenarioLosses(scenarios: readonly ScenarioResult[], where = ''): string | undefined {
  const counts = scenarios
    .filter(({ invalid }) => invalid.length === 0)
    .flatMap(({ rows }) => rows.flatMap(({ metrics }) => metrics['writes_lost'] ?? []));
  const lost = sumBy(counts, ({ value }) => value ?? 0);
  if (lost === 0) return undefined;
  const acknowledged = sumBy(counts, ({ n }) => n ?? 0);
  return formatLossHeadline({ lost, acknowledged: acknowledged || undefined }, where, []);
}

export function describeTrialLoss({
  loss: trialLoss,
  context = '',
  warmup = 0,
}: LocatedLoss): LossDescription {
  const { trialNumber, acknowledged, lost, fault } = trialLoss;
  const trial = `Lost writes in trial ${trialNumber}${context}`;
  const share = ['Share', formatLostShare(lost, acknowledged)] as const;
  if (!fault) {
    const cause = ['Cause', 'Unknown: the recording does not show which fault lost them.'] as const;
    return { title: trial, lost, facts: [share, cause] };
  }
  const { failover, loss } = fault;
  const time = formatMeasuredSeconds(failover.at - warmup);
  const facts = [share, ...buildLossFacts(loss, { leader: failover.node })];
  return { title: `${trial}: ${describeInjectedFault(failover)} at ${time}`, lost, facts };
}

/** A loss, with what its description needs to know about the run. */
export interface LocatedLoss {
  readonly loss: TrialWriteLoss;
  /** Names the scenario and the system, if the run has several. */
  readonly context?: string;
  /** The scenario's warm-up, from whose end the time of the fault counts. */
  readonly warmup?: Ms | undefined;
}

/** Returns the losses of all valid scenarios, the largest first. */
export function collectRunLosses({
  findings,
  scenarios,
}: Pick<Result, 'findings' | 'scenarios'>): LocatedLoss[] {
  const ofFindings = findings
    .filter((finding) => finding.kind === 'writes failed')
    .flatMap(({ scenario, systems }) =>
      systems.flatMap(({ candidate, losses = [] }) => {
        const context = formatLossContext(scenario, systems.length > 1 ? candidate : undefined);
        const result = scenarios.find(({ title }) => scenario === undefined || title === scenario);
        const warmup = result && getRowWarmup(result, candidate);
        return losses.map((loss) => ({ loss, context, warmup }));
      }),
    );
  // Faults in unscored phases give no finding about downtime, but can lose writes too.
  const unscored = scenarios
    .filter(({ invalid }) => invalid.length === 0)
    .flatMap(({ title, rows, warmup }) =>
      rows.flatMap(({ label, figures, losses = [] }) => {
        if (losses.length === 0 || figures.writes) return [];
        const context = formatLossContext(title, rows.length > 1 ? label : undefined);
        return losses.map((loss) => ({ loss, context, warmup: getRowWarmup({ rows, warmup }, label) }));
      }),
    );
  return [...ofFindings, ...unscored].sort((a, b) => b.loss.lost - a.loss.lost);
}

/** Names a scenario and a system in parentheses. Returns an empty string if neither needs to be named. */
export function formatLossContext(scenario: string | undefined, system: string | undefined): string {
  const names = [scenario, system].filter((name) => name !== undefined);
  return names.length === 0 ? '' : ` (${names.join(', ')})`;
}
