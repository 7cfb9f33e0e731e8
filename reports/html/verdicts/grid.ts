/** Renders the scenarios of a run as a grid of tiles, each with its verdict. */
import type { Failure } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import { getAnchorLookup, getFailureAnchor } from '../../anchors.ts';
import { describeCheckReason } from '../../failures/describe.ts';
import { listFailuresOfScenario } from '../../failures/explained.ts';
import { listScenarioVerdicts, type ScenarioVerdict, VERDICT_TONES } from '../../scenario-verdicts.ts';
import { listSkips } from '../../skipped.ts';
import { type Html, html, renderInlineCode } from '../markup.ts';

export function renderScenarioGrid(result: Result): Html {
  const tiles = listScenarioVerdicts(result).map((judged) => renderTile(judged, result));
  const skipped = listSkips(result).map(
    ({ title, reason, notRun }) =>
      html`<li><b>${title}</b> <span class="badge">${notRun ? 'not run' : 'skipped'}</span><p>${reason}</p></li>`,
  );
  return html`<ul class="tiles" role="list">${tiles}${skipped}</ul>`;
}

/** A tile links to the scenario's first failure, or else to its measurements. */
function renderTile(judged: ScenarioVerdict, result: Result): Html {
  const { scenario, verdict, loss } = judged;
  const [failure] = listFailuresOfScenario(result, scenario);
  const target = failure ? getFailureAnchor(result, failure) : getAnchorLookup(result.scenarios)(scenario);
  const reason = failure ? describeFailure(failure, judged) : describeReason(judged);
  const isUnjudged = verdict === 'PASS' && (scenario.checks.length === 0 || scenario.state !== 'complete');
  const label = isUnjudged ? (scenario.state === 'complete' ? 'no checks' : scenario.state) : verdict;
  const tone = isUnjudged ? 'unjudged' : VERDICT_TONES[verdict];
  return html`<li class="tile-${tone}"><a href="#${target}">${scenario.title}</a> <span class="badge ${tone}">${label}</span><p>${scenario.description}</p>${loss !== undefined && html`<p class="reason">${loss}</p>`}${reason !== undefined && html`<p class="reason">${renderInlineCode(reason)}</p>`}</li>`;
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
