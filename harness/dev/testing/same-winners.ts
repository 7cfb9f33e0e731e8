/** Reads the winners from each output of a run, as a user would, and expects them to be the same. */
import { expect } from 'vitest';
import { buildRunReport } from '../../../reports/sections/run.ts';
import { RunResult } from '../../app/api/result.ts';
import type { Result } from '../../base/result.ts';
import { groupScenarios } from '../../judge/scoring/totals/summary.ts';
import { renderReportFiles } from './reports.ts';

/** Captures the names in a sentence that declares a winner. */
const DECLARATION =
  /(?:Best|Best so far|Fastest proven)\b[^:\n]*: (.*?)(?:\.(?:\s|$)| \((?:simulated|live)|$)|Only (.*?) (?:passed all checks|is left), within/m;

/** Expects the stored finding, the API, the terminal, Markdown and HTML to agree on a run of one scenario. */
export async function expectSameWinnersEverywhere(result: Result, context: string): Promise<string[]> {
  const [group, another] = groupScenarios(result.scenarios);
  // A sweep of intervals has a winner at each.
  if (!group || another) return [];
  const stored = result.findings.flatMap((finding) =>
    finding.kind === 'fastest without false positives' || finding.kind === 'fastest with few false positives'
      ? finding.candidates
      : [],
  );
  const violating = group.scenarios[0]!.checks.filter(({ verdict }) => verdict !== 'pass').map(
    ({ row }) => row,
  );
  expect(
    stored.filter((label) => violating.includes(label)),
    context,
  ).toEqual([]);
  expect(new RunResult(result).winner, context).toBe(stored[0]);

  const files = await renderReportFiles(buildRunReport(result), ['terminal', 'markdown', 'html']);
  const page = files['report.html'];
  const marked = group.configurations.filter(({ label }) =>
    page!.includes(`/${label.replaceAll(' ', '-')}" class="winner"`),
  );
  expect(marked.map(({ label }) => label).sort(), context).toEqual(stored.toSorted());
  // A configuration without a rival is described, and not declared the winner.
  if (group.configurations.length === 1) return stored;
  for (const file of ['stdout', 'summary.md']) {
    const text = files[file]!;
    const [, several, only] = DECLARATION.exec(text) ?? [];
    const names = (several ?? only ?? '').split(/, | and /);
    const named = group.configurations.filter(({ name }) => names.includes(name));
    expect(named.map(({ label }) => label).sort(), `${context}\n${file}\n${text}`).toEqual(stored.toSorted());
  }
  return stored;
}
