/** Renders the scenarios of a run as one list, whose rows open to their metrics. */
import type { Failure } from '../../../../harness/base/result/failure.ts';
import type { Result } from '../../../../harness/base/result.ts';
import { pluralize } from '../../../../harness/base/util/text.ts';
import { listFailuresOfScenario } from '../../../checks/explained.ts';
import {
  listScenarioVerdicts,
  type ScenarioVerdict,
  VERDICT_TONES,
} from '../../../checks/scenario-verdicts.ts';
import { isChaosRun } from '../../../findings/chaos.ts';
import { getAnchorLookup, getFailureAnchor } from '../../../html/anchors.ts';
import { renderHtmlBlocks } from '../../../html/blocks.ts';
import { type Html, html, renderInlineCode } from '../../../html/markup.ts';
import type { TableBlock } from '../../../model.ts';
import { buildScenarioBlocks } from '../../../sections/run.ts';
import { isSingleConnectionRun } from '../../../sections/run-kind.ts';
import { buildSkippedScenarioBlocks } from '../../../sections/skipped.ts';
import { describeCheckReason, formatFailureSubject } from '../../failures/describe.ts';
import { buildDetectionTimeTable } from '../../sections/connection-measurements.ts';

/** The worst verdict comes first. The passes are folded into one row, and the skips grouped by their remedy. */
export async function renderScenarioList(result: Result): Promise<Html> {
  const { passed = [], others = [] } = Object.groupBy(listScenarioVerdicts(result), (judged) =>
    judged.verdict === 'PASS' && !isUnjudged(judged) ? 'passed' : 'others',
  );
  const renderRows = (verdicts: readonly ScenarioVerdict[]): Promise<Html[]> =>
    Promise.all(verdicts.map((judged) => renderRow(judged, result)));
  return html`<div class="scenarios">${await renderRows(others)}
${passed.length > 0 && html`<details class="passes"><summary><span class="badge pass">PASS</span> <b class="name">${pluralize(passed.length, 'scenario')}</b></summary>${await renderRows(passed)}</details>`}
${await renderHtmlBlocks(buildSkippedScenarioBlocks(result))}</div>`;
}

async function renderRow(judged: ScenarioVerdict, result: Result): Promise<Html> {
  const { scenario, loss, guess } = judged;
  const [failure] = listFailuresOfScenario(result, scenario);
  const reason = failure ? describeFailure(failure, judged) : describeReason(judged);
  const problem = [loss, guess, reason].filter((text) => text !== undefined).join(' ');
  const hasDetections = isSingleConnectionRun(result) && !isChaosRun(result);
  const detections = hasDetections ? buildDetectionTimeTable({ ...result, scenarios: [scenario] }) : [];
  const metrics = buildScenarioBlocks(result, scenario).filter(({ kind }) => kind !== 'chart');
  const link =
    failure &&
    html` See the failure in <a href="#${getFailureAnchor(result, failure)}">${formatFailureSubject(result, failure)}</a>.`;
  return html`<details class="scenario" id="${getAnchorLookup(result.scenarios)(scenario)}"><summary>${renderBadge(judged)} <b class="name">${scenario.title}</b> <span class="about">${renderInlineCode(problem || scenario.description)}</span> ${detections.map(renderDetectionTimes)}</summary>
${problem !== '' && html`<p>${scenario.description}${link}</p>`}${await renderHtmlBlocks([...detections, ...metrics])}</details>`;
}

function isUnjudged({ scenario, verdict }: ScenarioVerdict): boolean {
  return verdict === 'PASS' && (scenario.checks.length === 0 || scenario.state !== 'complete');
}

function renderBadge(judged: ScenarioVerdict): Html {
  const { scenario, verdict } = judged;
  if (!isUnjudged(judged)) return html`<span class="badge ${VERDICT_TONES[verdict]}">${verdict}</span>`;
  return html`<span class="badge">${scenario.state === 'complete' ? 'no checks' : scenario.state}</span>`;
}

/** Puts the table of one scenario on one line. Its first column only names the scenario. */
function renderDetectionTimes({ columns, rows }: TableBlock): Html {
  const times = columns.map(({ head }, i) => `${head} ${rows[0]!.cells[i]!.text}`).slice(1);
  return html`<span class="detection">detection: ${times.join(', ')}</span>`;
}

/** The headline has the times of the scenario whose trial is shown, which may be another one. */
function describeFailure(failure: Failure, { scenario, check }: ScenarioVerdict): string {
  if (failure.diagnosis) return failure.diagnosis.cause;
  return failure.scenario === scenario.id || !check ? failure.headline : describeCheckReason(check);
}

function describeReason({ scenario, check }: ScenarioVerdict): string | undefined {
  if (!check) return scenario.invalid[0];
  return check.rule ? check.condition : describeCheckReason(check);
}
