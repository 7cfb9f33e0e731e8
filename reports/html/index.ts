import { RESULT_SCHEMA, type Result } from '../../harness/base/result.ts';
import { defineReporter } from '../define.ts';
import type { Report } from '../model.ts';
import { renderSectionsPage } from './blocks.ts';
import { renderHtmlDocument } from './document.ts';
import { formatRunPageTitle, renderRunPage } from './run/index.ts';
import { clusterSizeInputScript } from './run/overhead/nodes.ts';
import { runPageCss } from './run/style.ts';

export default defineReporter<unknown>({
  description: 'report.html: tables and charts in one self-contained file',
  async render(report) {
    const page = isRunReport(report)
      ? renderHtmlDocument(
          formatRunPageTitle(report.result),
          await renderRunPage(report),
          runPageCss,
          clusterSizeInputScript,
        )
      : renderHtmlDocument(report.title, await renderSectionsPage(report));
    return { [report.files.html]: page };
  },
});

/** Returns true for the report of a run, which has a dedicated page. Other reports use the generic layout. */
function isRunReport(report: Report): report is Report<Result> {
  return (report.result as Partial<Result> | undefined)?.schema === RESULT_SCHEMA;
}
