/** The checks of the run page, directly below the headline: a table of all, and the evidence for those that did not pass. */

import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { formatDurationSpaced } from '../../../harness/base/util/format-time.ts';
import { findTwinCheck } from '../../../harness/judge/scoring/checks/twin.ts';
import { isFalsePositiveCheck } from '../../../harness/judge/scoring/totals/budget.ts';
import {
  formatCheckTally,
  listReportedChecks,
  type ReportedCheck,
  toDisplayedVerdict,
} from '../../checks/index.ts';
import { describeHeadline } from '../../findings/index.ts';
import {
  buildTable,
  defineNumberColumn,
  defineTextColumn,
  type TableBlock,
  type TableCell,
} from '../../model.ts';
import {
  buildCheckFacts,
  buildUnpassedCheckBlocks,
  describeTrials,
  formatInUnitOfLimit,
} from '../../sections/checks.ts';
import { formatObservedLinkTime } from '../../wording/quantities.ts';
import { renderHtmlBlocks, renderResponsiveTable } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import { findMomentLink } from './timeline.ts';

/** Further checks are collapsed. Those that did not pass come first. */
const MAX_OPEN_CHECKS = 8;

export async function renderChecksSection(result: Result): Promise<Html> {
  const checks = listReportedChecks(result);
  if (checks.length === 0) return html``;
  const table = buildChecksTable(result, checks);
  const renderRows = (from: number, until?: number): Html =>
    renderResponsiveTable({ ...table, rows: table.rows.slice(from, until) });
  const rest = checks.slice(MAX_OPEN_CHECKS).map(({ check }) => check);
  const folded =
    rest.length > 0 &&
    html`<details><summary>More ${formatCheckTally(rest).toLowerCase()}</summary>${renderRows(MAX_OPEN_CHECKS)}</details>`;
  return html`<section class="checks" aria-labelledby="checks:"><h2 id="checks:" class="hidden">Checks</h2>
<div class="check-table">${renderRows(0, MAX_OPEN_CHECKS)}${folded}</div>${await renderEvidence(result, checks)}</section>`;
}

async function renderEvidence(result: Result, checks: readonly ReportedCheck[]): Promise<Html> {
  const blocks = buildUnpassedCheckBlocks(checks);
  const [only, ...others] = checks.filter(({ check }) => check.verdict !== 'pass');
  const headline = describeHeadline(result);
  const isInHeadline = others.length === 0 && headline.kind === 'statement' && headline.statement.check;
  if (blocks.length === 0 || !isInHeadline) return renderHtmlBlocks(blocks);
  return html`<div class="note fail">${await renderHtmlBlocks([buildCheckFacts(only!)])}</div>`;
}

function buildChecksTable(result: Result, checks: readonly ReportedCheck[]): TableBlock {
  const hasTwin = checks.some(({ scenario }) => scenario.twin);
  const hasSeveralRows = new Set(checks.map(({ check }) => check.row)).size > 1;
  return buildTable(checks, [
    defineTextColumn('check', ({ check: { condition, phase }, scenario }) => ({
      text: condition,
      small: [
        ...(result.scenarios.length > 1 ? [scenario.title] : []),
        ...(phase === null ? [] : [`phase ${phase}`]),
      ].join(', '),
    })),
    defineTextColumn('configuration', ({ check, anchor }) =>
      hasSeveralRows ? { text: check.row, link: anchor } : '',
    ),
    defineTextColumn('verdict', ({ check }) => {
      const verdict = toDisplayedVerdict(check);
      return { text: verdict, verdict, tooltip: check.why };
    }),
    defineNumberColumn('limit', ({ check: { measured } }) =>
      measured ? formatValue(measured.limit, measured) : '',
    ),
    defineNumberColumn(hasTwin ? 'measured live' : 'measured', buildOwnValueCell),
    defineNumberColumn('simulation', buildTwinValueCell),
    defineTextColumn('decided by', describeDecider),
    defineTextColumn('timeline', ({ check, scenario }) => {
      const link = findMomentLink(result, scenario, check);
      return link ? { text: link.text, link: link.anchor } : '';
    }),
  ]);
}

type Measured = NonNullable<CheckResult['measured']>;

function formatValue(value: number | null, measured: Measured): string {
  return measured.unit === 'ms' && value !== null
    ? formatDurationSpaced(value)
    : formatInUnitOfLimit(value, measured);
}

function buildOwnValueCell({ check, scenario }: ReportedCheck): TableCell {
  return buildValueCell(check.isSimulated ? check.live : check.measured, describeSample(check, scenario));
}

function buildTwinValueCell({ check, scenario: { twin } }: ReportedCheck): TableCell | string {
  const simulated = twin && findTwinCheck(twin, check);
  if (!simulated) return '';
  const cell = buildValueCell(simulated.measured, describeSample(simulated, twin));
  const isLiveOnly = simulated.measured?.unit === 'count' && !check.isSimulated;
  return isLiveOnly ? { ...cell, small: `${cell.small}; a count is judged only live` } : cell;
}

function describeSample(check: CheckResult, scenario: ScenarioResult): string {
  const row = scenario.rows.find(({ label }) => label === check.row);
  if (!row || check.phase !== null || !isFalsePositiveCheck(check)) return describeTrials(check, scenario);
  return `in ${formatObservedLinkTime(row.figures.observedTime, scenario.rateUnit ?? 'hour')}`;
}

function buildValueCell(measured: Measured | undefined, sample: string): TableCell {
  if (!measured) return { text: '', small: sample };
  const { value, low, high, unit, isCalculated } = measured;
  const text = formatValue(value, measured);
  if (isCalculated) return { text, small: 'calculated' };
  const from = formatValue(low, measured);
  const to = formatValue(high, measured);
  const hasBounds = unit !== 'count' && low !== null && high !== null && from !== to;
  return { text, small: hasBounds ? `${from} to ${to}; ${sample}` : sample };
}

function describeDecider({ check, scenario }: ReportedCheck): string {
  if (check.verdict === 'inconclusive' || check.verdict === 'invalid') return '–';
  if (check.isSimulated) return 'simulation';
  if (check.measured?.isCalculated) return 'calculation';
  if (scenario.cluster === 'recorded') return 'replay';
  return scenario.cluster === 'simulated' || scenario.virtualTime ? 'simulation' : 'live run';
}

export const checksCss = `
.checks .facts small{font-size:inherit}
main .checks{padding-top:12px}.check-table .figures{width:100%}.check-table .figures small{white-space:normal}
main:not(.sections) .check-table .figures tbody th{white-space:normal;overflow-wrap:anywhere;font-weight:600}
.checks .check-table>details{margin:0;border:0;font-size:14px}.check-table summary{padding:6px 4px}
@media (max-width:680px){.check-table .stacked tr{grid-template-columns:repeat(3,minmax(0,1fr))}.check-table .stacked td::before{min-height:0}}
`;
