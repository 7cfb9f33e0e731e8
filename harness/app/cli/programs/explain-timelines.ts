/** Prints the timelines that `flatline explain` found for a run, and writes them as a page. */
import { renderTimelinePage } from '../../../../reports/programs/html/failures/timeline-page.ts';
import { buildTimelineReport } from '../../../../reports/programs/timelines.ts';
import type { RunTimelines } from '../../api/explain-timelines.ts';
import { printReportPaths, warnIfReportUnwritten, writeReports } from '../output.ts';
import type { Terminal } from '../terminal.ts';

export async function reportTimelines(
  { result, folder, shown }: RunTimelines,
  terminal: Terminal,
): Promise<void> {
  const report = buildTimelineReport(result, shown);
  const page = { render: () => ({ [report.files.html]: renderTimelinePage(result, report) }) };
  const saved = await writeReports(report, ['terminal', page], folder, terminal);
  printReportPaths(saved.paths, undefined, terminal);
  warnIfReportUnwritten(saved, terminal);
  if (saved.failure) throw saved.failure;
}
