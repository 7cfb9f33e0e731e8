import type { RenderOptions, Reporter } from '../../../reports/define.ts';
import { loadReporters, type ReporterName } from '../../../reports/index.ts';
import type { Report } from '../../../reports/model.ts';

/** Renders a report with the given reporters, and returns the text of each output file by name. */
export async function renderReportFiles(
  report: Report,
  names: readonly (ReporterName | Reporter)[],
  options: Partial<RenderOptions> = {},
): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const reporter of await loadReporters(names)) {
    const reporterFiles = await reporter.render(report, {
      color: false,
      width: Number.POSITIVE_INFINITY,
      ...options,
    });
    Object.assign(files, reporterFiles);
  }
  return files;
}
