/** Describes a sweep of connection systems whose detection times come from partitions. */

import type { Ms } from '../../harness/base/model.ts';
import type { Figures } from '../../harness/base/result/row.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { summarizePartitionDetection } from '../../harness/judge/scoring/real-systems/partition-sweep.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/summary.ts';
import { formatProvisionalBest } from '../ranking.ts';
import { formatAbbreviatedList } from '../text.ts';
import type { FindingStatement } from './statement.ts';

/** A false-positive rate is not shown for less observed time than this. A judgement call. */
const MIN_OBSERVED_TIME_MS: Ms = 1000;

const OWN_TIMES_NOTE =
  'Relative durations gave each configuration different faults. To compare false positives under the same faults, use a scenario with absolute durations.';

interface TimedConfiguration {
  readonly configuration: ConfigurationSummary;
  readonly typical: Ms;
  readonly undetected: number;
}

/** Whether live peers were observed at all. A scenario such as `silent` is a partition from start to end. */
export function measuresFalsePositives({ configurations }: Pick<ScenarioGroup, 'configurations'>): boolean {
  return configurations.some(hasObservedLivePeers);
}

function hasObservedLivePeers({ observedTime, falsePositives }: Figures): boolean {
  return falsePositives > 0 || observedTime >= MIN_OBSERVED_TIME_MS;
}

export function describePartitionSweep(
  group: Pick<ScenarioGroup, 'configurations'>,
  title: string | undefined,
): Omit<FindingStatement, 'kind'> {
  const where = title === undefined ? '' : ` in ${title}`;
  const fastestFirst = listFastestFirst(group.configurations);
  if (fastestFirst.length === 0) return { text: `No configuration detected most of the partitions${where}.` };

  if (!measuresFalsePositives(group))
    return {
      text: `Partition detection${where}: ${formatAbbreviatedList(fastestFirst.map(formatDetection))}.`,
      more: 'False positives were not measured, because the peers were never reachable while they were scored. Add a scenario such as jitter.',
    };

  const best = fastestFirst.find(isFlawless);
  const hasOwnTimes = group.configurations.some(({ rows }) =>
    rows.some(({ row }) => row.timing && hasObservedLivePeers(row.figures)),
  );
  const caveat = hasOwnTimes ? [OWN_TIMES_NOTE] : [];
  if (!best) {
    const flaws = `${formatAbbreviatedList(fastestFirst.map(describeFlaw))}.`;
    return {
      text: `Every configuration had a false positive, missed a partition or violated a check${where}.`,
      more: [flaws, ...caveat].join(' '),
    };
  }

  const faster = fastestFirst.slice(0, fastestFirst.indexOf(best));
  const flaws =
    faster.length > 0 ? [`Of the faster ones, ${formatAbbreviatedList(faster.map(describeFlaw))}.`] : [];
  const time = `partition detection p50 ${formatMeasuredSeconds(best.typical)}`;
  const others = faster.some(({ configuration }) => configuration.falsePositives === 0)
    ? ' or other flaws'
    : '';
  const merit = `the fastest with no false positives${others} (${time})`;
  return {
    text: formatProvisionalBest(group, where, best.configuration.name, merit),
    ...(flaws.length + caveat.length > 0 && { more: [...flaws, ...caveat].join(' ') }),
  };
}

/** Omits the configurations that detected too few partitions to have a median. */
function listFastestFirst(configurations: readonly ConfigurationSummary[]): TimedConfiguration[] {
  return configurations
    .flatMap((configuration) => {
      const { typical = null, undetected = 0 } = summarizePartitionDetection(configuration) ?? {};
      return typical === null ? [] : { configuration, typical, undetected };
    })
    .sort((a, b) => a.typical - b.typical);
}

function isFlawless({ configuration, undetected }: TimedConfiguration): boolean {
  const { falsePositives, flaw, isComparable } = configuration;
  return falsePositives === 0 && undetected === 0 && flaw === undefined && isComparable;
}

function formatDetection({ configuration, typical }: TimedConfiguration): string {
  return `p50 ${formatMeasuredSeconds(typical)} with ${configuration.name}`;
}

function describeFlaw({ configuration, undetected }: TimedConfiguration): string {
  const { name, falsePositives, flaw } = configuration;
  if (falsePositives > 0) return `${name} had ${pluralize(falsePositives, 'false positive')}`;
  if (undetected > 0) return `${name} missed a partition`;
  return flaw === 'failed a check' ? `${name} violated a check` : `${name} is not comparable`;
}
