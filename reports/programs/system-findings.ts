/**
 * Builds the sentences for findings about real systems: write downtime, and the time until all nodes detect a
 * crash.
 */

import { quoteShellArgument } from '../../harness/base/platform/quoting.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { flatlineCommandPrefix } from '../../harness/base/util/host.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import type { ConfigurationSummary } from '../../harness/judge/scoring/totals/summary.ts';
import { capitalizeFirstLetter, formatAbbreviatedList } from '../wording/text.ts';
import { buildWriteDowntimeFacts } from './system-facts.ts';
import { formatLossContext, formatSystemLossHeadline } from './system-losses.ts';
import { formatDowntimes, getShownDowntimes } from './write-downtime.ts';

type WritesFinding = Extract<Finding, { readonly kind: 'writes failed' }>;
type NameLookup = (label: string) => string;

export function describeWriteDowntime(
  finding: WritesFinding,
  nameOf: NameLookup,
): { readonly text: string; readonly more: string } {
  const { systems } = finding;
  const details = systems.flatMap((writes) => [
    ...(systems.length > 1 ? [`With ${nameOf(writes.candidate)} –`] : []),
    ...buildWriteDowntimeFacts(writes).map(([label, value]) => `${label}: ${value}.`),
  ]);
  const text = formatLossesHeadline(finding, nameOf) ?? formatDowntimeHeadline(finding, nameOf);
  return { text, more: details.join(' ') };
}

/** Returns the headline about lost writes, or undefined if no system is known to have lost any. */
function formatLossesHeadline({ scenario, systems }: WritesFinding, nameOf: NameLookup): string | undefined {
  const sentences = systems
    .filter(({ lost }) => lost)
    .map((writes) => {
      const system = systems.length > 1 ? nameOf(writes.candidate) : undefined;
      return formatSystemLossHeadline(writes, formatLossContext(scenario, system));
    });
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

function formatDowntimeHeadline({ scenario, systems }: WritesFinding, nameOf: NameLookup): string {
  const where = scenario === undefined ? '' : ` in ${scenario}`;
  const whose = (candidate: string): string => (systems.length > 1 ? ` with ${nameOf(candidate)}` : '');
  const unread = systems
    .filter(({ lost }) => lost === null)
    .map(({ candidate }) => `acknowledged writes could not be read back${whose(candidate)}`)
    .join(', and ');
  if (systems.map(getShownDowntimes).every(({ failed, faults }) => faults > 0 && failed.length === 0))
    return `No write downtime${where}${unread && `, but ${unread}`}.`;
  const times = systems.map((writes) => {
    const downtimes = getShownDowntimes(writes);
    const statistic = downtimes.failed.length > 1 ? 'p50 ' : '';
    return `${statistic}${formatDowntimes(downtimes)}${whose(writes.candidate)}`;
  });
  return `Write downtime${where}: ${formatAbbreviatedList(times)}.${unread && ` ${capitalizeFirstLetter(unread)}.`}`;
}

export function describeClusterWideDetection(
  { scenario, systems }: Extract<Finding, { readonly kind: 'known to all' }>,
  nameOf: NameLookup,
): { readonly text: string; readonly more: string } {
  const whose = (candidate: string): string => (systems.length > 1 ? ` with ${nameOf(candidate)}` : '');
  const times = systems.map(
    ({ candidate, typical }) => `p50 ${formatMeasuredSeconds(typical)}${whose(candidate)}`,
  );
  const samples = systems.map(
    ({ candidate, crashes }) => `${pluralize(crashes, 'crash', 'crashes')}${whose(candidate)}`,
  );
  const where = scenario === undefined ? '' : ` in ${scenario}`;
  return {
    text: `Time until all nodes detected a crash${where}: ${formatAbbreviatedList(times)}.`,
    more: `Measured over ${samples.join(', and ')}.`,
  };
}

/** Matches `--system` and its value in a command. The value of a sweep is quoted. */
const SYSTEM_FLAG = /--system (?:(["'])(.*?)\1|(\S+))/g;

/**
 * Builds the `flatline tune` command that recommends values for the user's settings file. That command needs
 * no trace. It includes `--system` only if exactly one system ran. Without the flag, `tune` uses every system
 * in the file.
 */
export function buildTuneSettingsCommand(configurations: readonly ConfigurationSummary[]): string {
  // Take the `--system` values as the user typed them, because a system can be given as a file path.
  const typed = configurations.flatMap(({ rows }) =>
    rows.flatMap(({ scenario }) =>
      [...scenario.again.matchAll(SYSTEM_FLAG)].map(([, , quoted, bare]) => quoted ?? bare!),
    ),
  );
  const systems = [...new Set(typed.map((spec) => spec.replace(/(?:@\d[\w.|]*)?(?::[^:=]+=.*)?$/, '')))];
  const flag = systems.length === 1 ? ` --system ${quoteShellArgument(systems[0]!)}` : '';
  return `${flatlineCommandPrefix()} tune${flag} --settings <your file>`;
}
