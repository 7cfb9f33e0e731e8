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
    const page = isRun(report)
      ? htmlDocument(titleOf(report.result), await runPage(report), runCss, nodesScript)
      : htmlDocument(report.title, await sectionsPage(report));
    return { [report.files.html]: page };
  },
});

/** Reports of runs have a page of their own. All others show their sections. */
function isRun(report: Report): report is Report<Result> {
  return (report.result as Partial<Result> | undefined)?.schema === RESULT_SCHEMA;
}
