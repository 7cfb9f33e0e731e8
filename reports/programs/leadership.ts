/** Describes the results of a cluster whose logs show its leaders, but no suspicions. */
import type { Ms } from '../../harness/base/model/cluster.ts';
import type { Row } from '../../harness/base/result/row.ts';
import { sumBy } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import type { ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import { buildTable, defineNumberColumn, defineTextColumn, type TableBlock } from '../model.ts';

interface LeadershipSummary {
  readonly label: string;
  /** `an owner` for a system with a store, and otherwise `a leader`. */
  readonly holder: string;
  readonly elections: number;
  readonly needless: number;
  /** Undefined unless step-downs are logged. */
  readonly vacancy: Ms | undefined;
  readonly overlap: Ms | undefined;
}

type Scenarios = Pick<ScenarioGroup, 'scenarios'>;

/** Returns `owner` if all systems that have leaders have a store. */
export function nameHolder(scenarios: readonly { readonly rows: readonly Row[] }[]): 'owner' | 'leader' {
  const all = scenarios.flatMap(({ rows }) => rows.flatMap(({ leadership }) => leadership ?? []));
  return all.length > 0 && all.every(({ hasStore }) => hasStore) ? 'owner' : 'leader';
}

/** @param where the name of the group, with its preposition, or an empty string */
export function describeLeadership(
  group: Scenarios,
  where: string,
  nameOf: (label: string) => string,
): string {
  const sentences = summarizeLeadership(group).map(({ label, holder, elections, needless, vacancy }) => {
    const changes =
      elections === 0 ? 'no election' : `${pluralize(elections, 'election')} (${needless} needless)`;
    const gap = vacancy ? `, and was without ${holder} for up to ${formatMeasuredSeconds(vacancy)}` : '';
    return `${nameOf(label)} held ${changes}${where}${gap}.`;
  });
  return sentences.join(' ');
}

export function buildLeadershipTable(group: Scenarios & Partial<Pick<ScenarioGroup, 'title'>>): TableBlock {
  const summaries = summarizeLeadership(group);
  const holder = nameHolder(group.scenarios);
  const verb = holder === 'owner' ? 'owned the lease' : 'led';
  const formatTime = (time: Ms | undefined): string =>
    time === undefined ? '–' : formatMeasuredSeconds(time);
  return buildTable<LeadershipSummary>(
    summaries,
    [
      defineTextColumn('configuration', ({ label }) => label),
      defineNumberColumn(
        `longest without ${summaries[0]!.holder}`,
        ({ vacancy }) => formatTime(vacancy),
        `Longest time in which no running node ${verb}, including the faults that allow none.`,
      ),
      defineNumberColumn(
        'longest overlap',
        ({ overlap }) => formatTime(overlap),
        `Longest time for which several nodes ${verb} at once.`,
      ),
      defineNumberColumn(
        'elections',
        ({ elections }) => String(elections),
        `Changes of ${holder} after the warm-up.`,
      ),
      defineNumberColumn(
        'needless elections',
        ({ needless }) => String(needless),
        `Changes of ${holder} that no fault of the ${holder} explains.`,
      ),
    ],
    { ...(group.title !== undefined && { title: group.title }) },
  );
}

function summarizeLeadership({ scenarios }: Scenarios): LeadershipSummary[] {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ leadership }) => leadership);
  return [...Map.groupBy(rows, ({ label }) => label)].map(([label, own]) => ({
    label,
    holder: own[0]!.leadership!.hasStore ? 'an owner' : 'a leader',
    elections: sumBy(own, ({ leadership }) => leadership!.elections),
    needless: sumBy(own, ({ metrics }) => metrics['needless_elections']?.value ?? 0),
    vacancy: findLongest(own, ({ leadership }) => leadership!.longestVacancy),
    overlap: findLongest(own, ({ metrics }) => metrics['leader_overlap']?.value),
  }));
}

function findLongest(rows: readonly Row[], getTime: (row: Row) => Ms | null | undefined): Ms | undefined {
  const times = rows.flatMap((row) => getTime(row) ?? []);
  return times.length === 0 ? undefined : Math.max(...times);
}
