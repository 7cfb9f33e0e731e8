/** Describes why configurations were ruled out. */

import type { RuledOutConfigurations } from '../../harness/base/result/findings.ts';
import { sumBy } from '../../harness/base/stats/arrays.ts';
import { formatNamesOrCount } from '../checks/failed-check.ts';
import { nameTimedFailure } from '../wording/timed-failure.ts';
import type { FindingGroup } from './statement.ts';

interface Reason {
  readonly why: RuledOutConfigurations['why'] | 'incomplete';
  readonly candidates: readonly string[];
}

export function listReasonPhrases(group: FindingGroup): Readonly<Record<Reason['why'], string>> {
  const { many } = nameTimedFailure(group);
  return {
    'false positives': 'had more false positives',
    slower: `detected ${many} later`,
    'missed crashes': `missed ${many}`,
    'not measured': 'had no measurable detection time (add trials)',
    'failed a check': 'failed a check',
    'got a warning': 'got a warning from a check',
    'scaled model': 'met unscaled faults with scaled timeouts',
    'persistent suspicion': 'kept live peers suspected',
    'breaks on a milder network': 'exceeded the budget on a milder network',
    'links over budget': 'exceeded the budget on some links',
    'trials too short': 'had trials too short to prove a rate',
    'short tolerated pause': 'tolerated too short a pause',
    'on a cliff': 'proved too sensitive to a small change in the timeout',
    'live peers suspected': `suspected live peers most of the time${group.scenarios.length > 1 ? ' in at least one scenario' : ''}`,
    incomplete: 'had no results in some scenarios',
  };
}

/**
 * Returns the labels of the configurations that have no results for a scenario in which others ran, because
 * they skipped it or threw an error.
 */
export function findIncompleteConfigurations({ configurations }: FindingGroup): string[] {
  const ran = new Set(configurations.flatMap(({ byScenario }) => [...byScenario.keys()]));
  return configurations.filter(({ byScenario }) => byScenario.size < ran.size).map(({ label }) => label);
}

/** Whether no configuration has results in every scenario of its group. */
export function ranInDifferentScenarios(group: FindingGroup): boolean {
  const { length } = findIncompleteConfigurations(group);
  return length > 0 && length === group.configurations.length;
}

/**
 * Separates the configurations that lack results for some scenario from those that suspected live peers.
 * Stored results use the reason `live peers suspected` for both.
 */
function splitReasons({ why, candidates }: RuledOutConfigurations, group: FindingGroup): Reason[] {
  if (why !== 'live peers suspected') return [{ why, candidates }];
  const incomplete = findIncompleteConfigurations(group);
  const byReason = Map.groupBy(candidates, (label): Reason['why'] =>
    incomplete.includes(label) ? 'incomplete' : why,
  );
  return [...byReason].map(([reason, labels]) => ({ why: reason, candidates: labels }));
}

/**
 * Lists why configurations were ruled out, as in `18 of 21 configurations had more false positives; fixed 9s
 * missed crashes`.
 * @param remaining the configurations that were not ruled out
 */
export function describeRuledOut(
  ruledOut: readonly RuledOutConfigurations[],
  remaining: readonly unknown[],
  group: FindingGroup,
  nameOf: (label: string) => string,
): string {
  const count = remaining.length + sumBy(ruledOut, ({ candidates }) => candidates.length);
  const phrases = listReasonPhrases(group);
  return ruledOut
    .flatMap((entry) => splitReasons(entry, group))
    .map(({ why, candidates }) => {
      const who = formatNamesOrCount(candidates.map(nameOf), count);
      return `${who} ${phrases[why]}`;
    })
    .join('; ');
}

/**
 * Returns a configuration's short display name within its group, or its label if the group does not contain
 * it.
 */
export function findConfigurationName({ configurations }: FindingGroup, label: string): string {
  return configurations.find((configuration) => configuration.label === label)?.name ?? label;
}
