/**
 * Assembles the HTML page of a connection run, a cluster's suite or a chaos run: the verdict, the failures, the scenarios, and
 * then what was measured.
 */
import type { Result } from '../../../harness/base/result.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { getAnchorLookup } from '../../anchors.ts';
import { isChaosRun } from '../../chaos.ts';
import { buildFailoverTables } from '../../failovers.ts';
import { formatRunHeadline } from '../../findings.ts';
import type { Report, ReportBlock, TableBlock } from '../../model.ts';
import { isSingleClusterRun, isSingleConnectionRun } from '../../run-kind.ts';
import { buildChaosRemarks, buildRuleTable, buildUnexplainedRuleBlocks } from '../../sections/chaos.ts';
import { buildClusterOverheadTable, buildLostWriteBlocks } from '../../sections/cluster-measurements.ts';
import {
  buildConnectionOverheadTable,
  buildDetectionTimeTable,
} from '../../sections/connection-measurements.ts';
import { buildHeldRuleBlocks, buildUnjudgedRuleBlocks } from '../../sections/held-rules.ts';
import { buildCombinedAcceptanceSections } from '../../sections/known-failures.ts';
import { buildLiveCaveatBlocks } from '../../sections/live-caveats.ts';
import { buildScenarioBlocks } from '../../sections/run.ts';
import { buildScenarioRemarks, buildUnexplainedVerdictBlocks } from '../../sections/scenario-verdicts.ts';
import { buildShrunkFailureSections } from '../../sections/shrunk.ts';
import { renderFactList, renderHtmlBlocks, renderSection, renderWithUnbrokenNames } from '../blocks.ts';
import { renderFailures } from '../failures/index.ts';
import { type Html, html } from '../markup.ts';
import { renderResponsiveTable } from '../run/stacked.ts';
import { renderScenarioGrid } from './grid.ts';

export async function renderVerdictPage({ result, facts, files }: Report<Result>): Promise<Html> {
  const isChaos = isChaosRun(result);
  const unexplained = isChaos ? buildUnexplainedRuleBlocks(result) : buildUnexplainedVerdictBlocks(result);
  const remarks = isChaos
    ? [...buildUnjudgedRuleBlocks(result), ...buildChaosRemarks(result)]
    : [...buildHeldRuleBlocks(result), ...buildScenarioRemarks(result), ...buildLiveCaveatBlocks(result)];
  const losses = isSingleClusterRun(result) ? buildLostWriteBlocks(result) : [];
  const acceptance = buildCombinedAcceptanceSections(result).flatMap(({ blocks }) => blocks);
  return html`<a class="skip" href="#main:">Skip to the result</a>
<header><b>flatline</b><span>${describeSubject(result)}</span><time datetime="${result.startedAt}">${result.startedAt.slice(0, 10)}</time></header>
<main id="main:" class="verdicts"><h1>${renderWithUnbrokenNames(formatRunHeadline(result))}</h1>
${await renderRemarks(losses)}${renderFailures(result)}${await renderRemarks([...unexplained, ...acceptance])}
${await Promise.all(buildShrunkFailureSections(result).map(renderSection))}
<section><h2>Scenarios</h2>${renderScenarioGrid(result)}</section>${await renderRemarks(remarks)}
${renderTableSection('Rules', isChaos ? [buildRuleTable(result)] : [])}
${renderMeasurements(result)}
<section><h2>All metrics</h2>${await renderScenarioDetails(result)}
<p class="fine">Every metric with its 95% CI is in <a href="${files.csv}">${files.csv}</a> and <a href="${files.json}">${files.json}</a>.</p></section>
<footer><h2>This run</h2>${renderFactList(facts)}</footer>
</main>`;
}

function renderMeasurements(result: Result): Html {
  if (isSingleClusterRun(result))
    return html`${renderTableSection('Results by kind of fault', buildFailoverTables(result))}
${renderTableSection('Overhead', buildClusterOverheadTable(result))}`;
  return html`${renderTableSection('Detection time', isChaosRun(result) ? [] : buildDetectionTimeTable(result))}
${renderTableSection('Overhead', isSingleConnectionRun(result) ? buildConnectionOverheadTable(result) : [])}`;
}

function describeSubject({ scenarios }: Result): string {
  const rows = scenarios.flatMap((scenario) => scenario.rows).filter(({ modelOf }) => modelOf === undefined);
  const labels = [...new Set(rows.map(({ label }) => label))];
  const subject = labels.length === 1 ? labels[0] : pluralize(labels.length, 'configuration');
  return `${subject}, ${pluralize(scenarios.length, 'scenario')}`;
}

async function renderRemarks(blocks: readonly ReportBlock[]): Promise<Html> {
  return blocks.length === 0 ? html`` : html`<div class="remarks">${await renderHtmlBlocks(blocks)}</div>`;
}

function renderTableSection(heading: string, tables: readonly TableBlock[]): Html | false {
  return (
    tables.length > 0 && html`<section><h2>${heading}</h2>${tables.map(renderResponsiveTable)}</section>`
  );
}

function renderScenarioDetails(result: Result): Promise<Html[]> {
  const anchorOf = getAnchorLookup(result.scenarios);
  return Promise.all(
    result.scenarios.map(async (scenario) => {
      const blocks = buildScenarioBlocks(result, scenario).filter(({ kind }) => kind !== 'chart');
      return html`<details id="${anchorOf(scenario)}"><summary><b>${scenario.title}</b></summary>${await renderHtmlBlocks(blocks)}</details>`;
    }),
  );
}
