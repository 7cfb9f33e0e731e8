import { RESULT_SCHEMA, type Result } from '../../harness/base/result.ts';
import { defineReporter } from '../define.ts';
import type { Report } from '../model.ts';
import { failuresCss } from '../programs/html/failures/style.ts';
import { renderVerdictPage } from '../programs/html/verdicts/index.ts';
import { verdictPageCss } from '../programs/html/verdicts/style.ts';
import { isVerdictRun } from '../sections/run-kind.ts';
import { renderSectionsPage } from './blocks.ts';
import { renderHtmlDocument } from './document.ts';
import { buildBudgetVisibilityCss } from './run/budget.ts';
import { chartReadoutScript } from './run/chart-readout.ts';
import { readoutCss } from './run/chart-style.ts';
import { formatRunPageTitle, renderRunPage } from './run/index.ts';
import { buildIntervalVisibilityCss } from './run/interval-switch.ts';
import { clusterSizeInputScript } from './run/overhead/nodes.ts';
import { createRunPage } from './run/page.ts';
import { runPageCss, sectionsPageCss } from './run/style.ts';
import { timelineCss } from './run/timeline.ts';
import { timelineScript } from './run/timeline-script.ts';

export default defineReporter<unknown>({
  description: 'report.html: tables and charts in one self-contained file',
  async render(report) {
    return { [report.files.html]: await renderPage(report) };
  },
});

async function renderPage(report: Report): Promise<string> {
  if (!isRunReport(report))
    return renderHtmlDocument(
      report.title,
      await renderSectionsPage({ ...report, ...report.buildPage?.() }),
      sectionsPageCss,
      chartReadoutScript,
    );
  const { result } = report;
  const title = formatRunPageTitle(result);
  if (isVerdictRun(result)) {
    const css = failuresCss + verdictPageCss + readoutCss + timelineCss;
    return renderHtmlDocument(title, await renderVerdictPage(report), css, timelineScript);
  }
  const run = createRunPage(result);
  const css =
    runPageCss +
    buildIntervalVisibilityCss(result) +
    buildBudgetVisibilityCss(run) +
    (result.failures ? failuresCss : '');
  return renderHtmlDocument(
    title,
    await renderRunPage(run, report),
    css,
    clusterSizeInputScript + chartReadoutScript + timelineScript,
  );
}

/** Returns true for the report of a run, which has a dedicated page. Other reports use the generic layout. */
function isRunReport(report: Report): report is Report<Result> {
  return (report.result as Partial<Result> | undefined)?.schema === RESULT_SCHEMA;
}
