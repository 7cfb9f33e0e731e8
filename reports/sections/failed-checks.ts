/**
 * Reports the checks that failed a run, each with its evidence and the commands that reproduce and explain
 * it.
 */
import type { Result } from '../../harness/base/result.ts';
import { isCheckExplained } from '../checks/explained.ts';
import { type FailedCheck, formatCheckTitle, formatHint } from '../checks/failed-check.ts';
import { listReportedChecks, toDisplayedVerdict } from '../checks/index.ts';
import { buildCheckExplainCommandLine } from '../incident/command.ts';
import { createTextBlock, type LabelledValue, type ReportBlock } from '../model.ts';

/**
 * Builds a block for each failed check. A command that several checks share is shown once.
 * @param isFirstInTitle Whether the report's title already states the first check, which then needs no
 * heading.
 */
export function buildFailedCheckBlocks(
  result: Result,
  checks: readonly FailedCheck[],
  isFirstInTitle: boolean,
): ReportBlock[] {
  const shownCommands = new Set<string>();
  const blocks = checks.map((check, i): ReportBlock => {
    const { verdict, summary, evidence } = check;
    const commands = listCheckCommands(result, check).filter(([, command]) => !shownCommands.has(command));
    for (const [, command] of commands) shownCommands.add(command);
    const facts: ReportBlock = {
      kind: 'facts',
      verdict,
      facts: [
        ...evidence,
        ...commands.map(([label, command]): LabelledValue => [label, { text: command, code: true }]),
      ],
    };
    if (i === 0 && isFirstInTitle) return facts;
    return { kind: 'details', verdict, summary, open: true, blocks: [facts] };
  });
  return [
    ...blocks,
    ...checks.flatMap(({ passed }) => (passed === undefined ? [] : [createTextBlock(passed)])),
  ];
}

/**
 * Builds a block for each scenario that has a hint and only warned, from its first warning. Other warnings
 * appear only in the section on checks.
 */
export function buildHintedWarningBlocks(result: Result): ReportBlock[] {
  const hinted = listReportedChecks(result).filter(
    ({ check, scenario }) =>
      check.verdict === 'fail' && scenario.hint !== undefined && !isCheckExplained(result, scenario, check),
  );
  return [...Map.groupBy(hinted, ({ scenario }) => scenario)].flatMap(
    ([scenario, reported]): ReportBlock[] => {
      if (reported.some(({ check }) => toDisplayedVerdict(check) === 'fail')) return [];
      const { check } = reported[0]!;
      const facts: LabelledValue[] = [
        ['measured', check.why],
        ['hint', formatHint(scenario)!],
      ];
      return [
        {
          kind: 'details',
          verdict: 'warning',
          summary: formatCheckTitle(scenario.title, check.row, check),
          open: true,
          blocks: [{ kind: 'facts', verdict: 'warning', facts }],
        },
      ];
    },
  );
}

export function listCheckCommands(
  result: Result,
  { example }: FailedCheck,
): [label: string, command: string][] {
  const scenario = result.scenarios.find(({ title }) => title === example.scenario);
  if (!scenario) return [];
  const check = scenario.checks.find(
    ({ row, condition }) => row === example.candidates[0] && condition === example.condition,
  );
  const explain = check && buildCheckExplainCommandLine(result, scenario, check);
  const reproduce: [string, string] = ['reproduce', scenario.again];
  return explain === undefined ? [reproduce] : [reproduce, ['explain', explain]];
}
