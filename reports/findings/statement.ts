/** The text of a finding, in a form that every report format can use. */

import type { Finding } from '../../harness/base/result/findings.ts';
import type { Result } from '../../harness/base/result.ts';
import { formatGroupTitle, type ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import type { FailedCheck } from '../checks/failed-check.ts';
import { formatHeartbeatInterval } from '../wording/quantities.ts';

export interface FindingStatement {
  /** The finding in one sentence. */
  readonly text: string;
  /** A shorter form of `text`, for a page that states the run's conditions elsewhere. */
  readonly short?: ShortStatement | undefined;
  /** What a screen says in place of `text`, below its table. Empty if the table says it all. */
  readonly brief?: string | undefined;
  /** The evidence for the finding, in further sentences. */
  readonly more?: string;
  /** What a brief report says in place of `more`, if its tables show the rest. It may be empty. */
  readonly caveats?: string;
  /** The command to run next. If present, `more` ends with a sentence that introduces it. */
  readonly command?: string;
  /** `check verdict` sums up the checks of a run, and has no stored finding. */
  readonly kind: Finding['kind'] | 'check verdict';
  /** The finding that the statement puts into words. */
  readonly finding?: Finding;
  /** The group or scenario that `text` is about, if the run has several. */
  readonly about?: string | undefined;
  /**
   * For a check that did not pass, its title and evidence as separate fields, for formats that align them in
   * columns. Absent for other findings.
   */
  readonly check?: FailedCheck;
}

export interface ShortStatement {
  /** Names the winner and its gain. */
  readonly headline: string;
  /** The text below the headline: every caveat. */
  readonly lead: string;
}

export function addToLead(
  short: ShortStatement | undefined,
  sentences: readonly (string | false | undefined)[],
): ShortStatement | undefined {
  return short && { ...short, lead: [short.lead, ...sentences].filter(Boolean).join(' ') };
}

/** The parts of a run's result that are needed to describe its findings. */
export type ResultWithFindings = Pick<
  Result,
  'findings' | 'scenarios' | 'tookMs' | 'simulationSpeed' | 'shard' | 'skipped'
>;

/** The parts of a scenario group that are needed to describe a finding about it. */
export type FindingGroup = Pick<
  ScenarioGroup,
  'titleParts' | 'cluster' | 'scenarios' | 'configurations' | 'rateUnit'
>;

/** The kinds of statement that say which configuration to use, or why the run cannot tell. */
export const ANSWER_KINDS: readonly FindingStatement['kind'][] = [
  'interval frontier',
  'fastest without false positives',
  'fastest with few false positives',
  'unranked',
  'nobody without false positives',
  'too short to choose',
  'nothing to compare',
];

export function formatGroupHeading({ titleParts }: Pick<ScenarioGroup, 'titleParts'>): string | undefined {
  return titleParts && formatGroupTitle(titleParts, formatHeartbeatInterval);
}

/** Names a group within a sentence, as in ` in nightly`. Empty if the run has only one. */
export function formatWhere(group: Pick<ScenarioGroup, 'titleParts'>): string {
  return group.titleParts ? ` in ${formatGroupHeading(group)}` : '';
}
