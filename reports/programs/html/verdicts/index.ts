/**
 * Assembles the HTML page of a connection run, a cluster's suite or a chaos run: the verdict, the failures, the scenarios, and
 * then what was measured.
 */
import type { Result } from '../../../../harness/base/result.ts';
import { pluralize } from '../../../../harness/base/util/text.ts';
import { isChaosRun } from '../../../findings/chaos.ts';
import {
  renderFactList,
  renderHtmlBlocks,
  renderResponsiveTable,
  renderSection,
} from '../../../html/blocks.ts';
import { type Html, html } from '../../../html/markup.ts';
import { renderFailureTimelines } from '../../../html/run/timeline.ts';
import type { Report, ReportBlock, TableBlock } from '../../../model.ts';
import { buildChaosRemarks, buildRuleTable, buildUnexplainedRuleBlocks } from '../../../sections/chaos.ts';
import { buildCombinedAcceptanceSections } from '../../../sections/known-failures.ts';
import { isSingleClusterRun, isSingleConnectionRun } from '../../../sections/run-kind.ts';
import { buildShrunkFailureSections } from '../../../sections/shrunk.ts';
import { buildFailoverTables } from '../../failovers.ts';
import { buildClusterOverheadTable, buildLostWriteBlocks } from '../../sections/cluster-measurements.ts';
import {
  buildConnectionMeasurementBlocks,
  buildConnectionOverheadTable,
} from '../../sections/connection-measurements.ts';
import { buildHeldRuleBlocks, buildUnjudgedRuleBlocks } from '../../sections/held-rules.ts';
import { buildLiveCaveatBlocks } from '../../sections/live-caveats.ts';
import {
  buildScenarioRemarks,
  buildUnexplainedVerdictBlocks,
  omitSharedProject,
} from '../../sections/scenario-verdicts.ts';
import { renderFailures } from '../failures/index.ts';
import { renderVerdictHeadline } from './headline.ts';
import { renderScenarioList } from './scenario-list.ts';

export async function renderVerdictPage({ result: run, facts, files }: Report<Result>): Promise<Html> {
  const isChaos = isChaosRun(run);
  const result = isChaos ? run : omitSharedProject(run);
  const unexplained = isChaos ? buildUnexplainedRuleBlocks(result) : buildUnexplainedVerdictBlocks(result);
  const remarks = isChaos
    ? [...buildUnjudgedRuleBlocks(result), ...buildChaosRemarks(result)]
    : [...buildHeldRuleBlocks(result), ...buildScenarioRemarks(result), ...buildLiveCaveatBlocks(result)];
  const losses = isSingleClusterRun(result) ? buildLostWriteBlocks(run) : [];
  const acceptance = buildCombinedAcceptanceSections(run).flatMap(({ blocks }) => blocks);
  return html`<a class="skip" href="#main:">Skip to the result</a>
<header><b>flatline</b><span>${describeSubject(result)}</span><time datetime="${result.startedAt}">${result.startedAt.slice(0, 10)}</time></header>
<main id="main:" class="verdicts">${renderVerdictHeadline(run)}
${await renderRemarks(losses)}${renderFailures(result)}${await renderRemarks([...unexplained, ...acceptance])}
${await renderFailureTimelines(run)}${await Promise.all(buildShrunkFailureSections(run).map(renderSection))}
<section><h2>Scenarios</h2>${await renderScenarioList(result)}</section>${await renderRemarks(remarks)}
${renderTableSection('Rules', isChaos ? [buildRuleTable(result)] : [])}
${renderMeasurements(result)}
<p class="fine">Every metric with its 95% CI is in <a href="${files.csv}">${files.csv}</a> and <a href="${files.json}">${files.json}</a>.</p>
<footer><h2>This run</h2>${renderFactList(facts)}</footer>
</main>`;
}

function renderMeasurements(result: Result): Html {
  if (isSingleClusterRun(result))
    return html`${renderTableSection('Results by kind of fault', buildFailoverTables(result))}
${renderTableSection('Overhead', buildClusterOverheadTable(result))}`;
  const blocks = isChaosRun(result) ? [] : buildConnectionMeasurementBlocks(result);
  const times = blocks.flatMap((block) => (block.kind === 'facts' ? block.facts : []));
  return html`${times.length > 0 && html`<section class="times"><h2>Detection time</h2>${renderFactList(times)}</section>`}
${renderTableSection('Overhead', isSingleConnectionRun(result) ? buildConnectionOverheadTable(result) : [])}`;
}

function describeSubject({ scenarios }: Result): string {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ modelOf }) => modelOf === undefined);
  const labels = [...new Set(rows.map(({ label }) => label))];
  return labels.length === 1 ? labels[0]! : pluralize(labels.length, 'configuration');
}

async function renderRemarks(blocks: readonly ReportBlock[]): Promise<Html> {
  return blocks.length === 0 ? html`` : html`<div class="remarks">${await renderHtmlBlocks(blocks)}</div>`;
}

function renderTableSection(heading: string, tables: readonly TableBlock[]): Html | false {
  return (
    tables.length > 0 &&
    html`<section><h2>${heading}</h2>${tables.map((table) => renderResponsiveTable(table))}</section>`
  );
}
