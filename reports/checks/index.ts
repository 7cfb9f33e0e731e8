/** Formats checks and their evidence, so that every report format words them the same way. */

import { formatSampledNodesFlag, getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import type { CheckResult, CheckVerdict } from '../../harness/base/result/checks.ts';
import type { Failure } from '../../harness/base/result/failure.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { countTrialsPerSystem } from '../../harness/base/trial-number.ts';
import { formatDuration } from '../../harness/base/util/format-time.ts';
import { toRateScale } from '../../harness/base/util/rate.ts';
import { roundUpDuration } from '../../harness/base/util/units.ts';
import { benefitsFromMoreLinks, MORE_LINKS } from '../../harness/judge/scoring/checks/more-links.ts';
import { estimateTimeToDecideCheck } from '../../harness/judge/scoring/length/scored.ts';
import { formatLinkCount } from '../../harness/judge/scoring/totals/prose.ts';
import { getAnchorLookup } from '../html/anchors.ts';
import { buildCheckExplainCommandLine } from '../incident/command.ts';
import type { DisplayedVerdict } from '../model.ts';
import { countScenarioLinks } from '../wording/heartbeat-setup.ts';
import {
  type DisplayUnit,
  formatConfidenceBounds,
  formatValueWithUnit,
  toDisplayUnit,
} from '../wording/text.ts';
import { listFailuresOfCheck } from './explained.ts';
import { formatCheckTitle, formatHint, isHintAbout } from './failed-check.ts';
import { suggestPassingSetting } from './passing-setting.ts';

/** A check together with its scenario, and the commands and links that a report shows for it. */
export interface ReportedCheck {
  readonly check: CheckResult;
  readonly scenario: ScenarioResult;
  /** The run's id. */
  readonly run: string;
  /** The command that regenerates the run's reports. */
  readonly report: string;
  /** The URL fragment that links to the checked configuration in the HTML report. */
  readonly anchor: string;
  /**
   * The `flatline explain` command for a check that did not pass; undefined if there is no event to explain.
   */
  readonly explain: string | undefined;
  /** The failures that violated the check. */
  readonly failures: readonly Failure[];
}

const VERDICT_ORDER: readonly CheckVerdict[] = ['fail', 'invalid', 'inconclusive', 'pass'];

/** Returns the checks of all scenarios, with failed checks first. */
export function listReportedChecks(result: Result): ReportedCheck[] {
  const { id, scenarios, report } = result;
  const run = { run: id, report: report ?? `flatline report ${id}` };
  const anchorOf = getAnchorLookup(scenarios);
  const checks = scenarios.flatMap((scenario) =>
    scenario.checks.map((check) => ({
      check,
      scenario,
      ...run,
      anchor: anchorOf(scenario, check.row),
      explain: buildCheckExplainCommandLine(result, scenario, check),
      failures: listFailuresOfCheck(result, scenario, check),
    })),
  );
  return checks.sort(
    (a, b) => VERDICT_ORDER.indexOf(a.check.verdict) - VERDICT_ORDER.indexOf(b.check.verdict),
  );
}

/**
 * Counts checks by verdict, as in `Checks: 1 failed, 2 inconclusive, 39 passed`. Returns an empty string if
 * there are no checks.
 */
export function formatCheckTally(checks: readonly Pick<CheckResult, 'verdict' | 'level'>[]): string {
  if (checks.length === 0) return '';
  const verdicts = checks.map(toDisplayedVerdict);
  const counts = Object.entries(TALLY_WORDS).flatMap(([verdict, word]) => {
    const count = verdicts.filter((other) => other === verdict).length;
    return count > 0 ? [`${count} ${word}`] : [];
  });
  return `Checks: ${counts.join(', ')}`;
}

/**
 * Returns a note that a passed limit on the false-positive rate is per link, because a reader may take it for
 * a limit on the whole cluster.
 */
export function describePerLinkPasses({ scenarios }: Pick<Result, 'scenarios'>): string[] {
  const sizes = scenarios
    .filter(({ cluster }) => cluster !== 'recorded')
    .filter(({ checks }) =>
      checks.some(
        ({ verdict, measured }) => verdict === 'pass' && measured?.unit === '1/h' && !measured.clusterLinks,
      ),
    )
    .flatMap((scenario) => countScenarioLinks(scenario) ?? []);
  const links = Math.max(0, ...sizes);
  return links > 1
    ? [`The limit on the rate is per link. For all ${formatLinkCount(links)} together, add "per cluster".`]
    : [];
}

/** Returns a line for a run without checks, whose exit code of 0 could be mistaken for a verdict. */
export function describeUncheckedRun({ scenarios }: Pick<Result, 'scenarios'>): string[] {
  const hasChecks = scenarios.some(({ checks, heldRules }) => checks.length > 0 || heldRules !== undefined);
  return hasChecks || scenarios.length === 0
    ? []
    : ['Nothing was checked. To let a run fail, add --threshold.'];
}

const TALLY_WORDS: Readonly<Record<DisplayedVerdict, string>> = {
  fail: 'failed',
  invalid: 'invalid',
  inconclusive: 'inconclusive',
  warning: 'warned',
  pass: 'passed',
};

/** Returns the verdict that reports show: a failed check with `level: warn` becomes a warning. */
export function toDisplayedVerdict({
  verdict,
  level,
}: Pick<CheckResult, 'verdict' | 'level'>): DisplayedVerdict {
  return verdict === 'fail' && level === 'warn' ? 'warning' : verdict;
}

export function formatVerdictLabel(check: Pick<CheckResult, 'verdict' | 'level'>): string {
  return toDisplayedVerdict(check).toUpperCase();
}

/** One labelled line of evidence for a check. */
type Evidence = readonly [label: string, text: string];

export function listCheckEvidence({ check, scenario, explain }: ReportedCheck): Evidence[] {
  const { measured, why, likely, baseline } = check;
  return omitMissing([
    [chooseReasonLabel(check), why],
    [
      'baseline',
      baseline &&
        measured &&
        formatBaseline(baseline, toDisplayUnit({ unit: measured.unit, rateUnit: toRateScale(measured) })),
    ],
    ['likely cause', likely],
    ...(check.verdict === 'fail' ? suggestPassingSetting(check.row, scenario) : []),
    [
      'hint',
      check.verdict === 'fail' && isHintAbout(scenario, check.condition) ? formatHint(scenario) : undefined,
    ],
    ['to decide', describeRequiredRun(scenario, check)],
    ['reproduce', scenario.again],
    ['explain', explain],
  ]);
}

function chooseReasonLabel({ verdict, undecidable, measured, isSimulated }: CheckResult): string {
  if (verdict === 'invalid') return 'reason';
  if (isSimulated) return 'simulated';
  if (measured?.isCalculated) return 'calculated';
  return undecidable ? 'undecidable' : 'measured';
}

function omitMissing(lines: readonly (readonly [string, string | undefined])[]): Evidence[] {
  return lines.filter((line): line is Evidence => line[1] !== undefined);
}

const LABEL_WIDTH = 'likely cause'.length;

/** Formats a check as a block of text: its title line, its evidence and directions to the HTML report. */
export function formatCheckDetails(reported: ReportedCheck): string {
  const { check, scenario, report, anchor } = reported;
  const evidence: Evidence[] = [
    ...listCheckEvidence(reported),
    ['report', `${report} --reporter html`],
    ['page', `report.html#${anchor}`],
  ];
  return [
    `${formatVerdictLabel(check)}  ${formatCheckTitle(scenario.title, check.row, check)}`,
    ...evidence.map(([label, text]) => `  ${label.padEnd(LABEL_WIDTH)}  ${text}`),
  ].join('\n');
}

function formatBaseline(baseline: NonNullable<CheckResult['baseline']>, unit: DisplayUnit) {
  const interval = formatConfidenceBounds(baseline, unit);
  return `${formatValueWithUnit(baseline.value, unit)}${interval ? ` (95% CI ${interval})` : ''}`;
}

/** Describes the run that would decide an inconclusive check. */
function describeRequiredRun(scenario: ScenarioResult, check: CheckResult): string | undefined {
  const needed = estimateTimeToDecideCheck(check, scenario);
  if (needed === undefined) return undefined;
  const time = formatDuration(roundUpDuration(needed));
  const { cutShort, cluster } = scenario;
  const trialCount = countTrialsPerSystem(scenario);
  const flag =
    getReportedOrigin(scenario) === 'simulated'
      ? `${formatSampledNodesFlag(scenario)}--simulate`
      : '--observe';
  if (cutShort)
    return `rerun with ${flag} ${time} and without abortOnFail, which stopped the run after ${trialCount.completed} of ${trialCount.planned} trials`;
  if (benefitsFromMoreLinks(cluster, check.metric))
    return `rerun with ${MORE_LINKS}, or with ${flag} ${time}`;
  return cluster === 'recorded' ? `record a trace of about ${time}` : `rerun with ${flag} ${time}`;
}
