import { RESULT_SCHEMA, type Result } from '../../harness/base/result.ts';
import { defineReporter } from '../define.ts';
import type { Report } from '../model.ts';
import { sectionsPage } from './blocks.ts';
import { htmlDocument } from './document.ts';
import { runPage, titleOf } from './run/index.ts';
import { nodesScript } from './run/overhead/nodes.ts';
import { runCss } from './run/style.ts';

export default defineReporter<unknown>({
  description: 'report.html: tables and charts in one self-contained file',
  async render(report) {
    const page = isRunReport(report)
      ? htmlDocument(titleOf(report.result), await runPage(report), runCss, nodesScript)
      : htmlDocument(report.title, await sectionsPage(report));
    return { [report.files.html]: page };
  },
});

/** Returns true for the report of a run, which has a dedicated page. Other reports use the generic layout. */
function isRunReport(report: Report): report is Report<Result> {
  return (report.result as Partial<Result> | undefined)?.schema === RESULT_SCHEMA;
}
