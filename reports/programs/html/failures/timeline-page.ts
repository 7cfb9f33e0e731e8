/** Renders the page that `flatline explain` writes: the failures of a run, or one of its trials. */
import type { Result } from '../../../../harness/base/result.ts';
import type { ExplainedTrial, TimelineExplanation } from '../../../../harness/judge/explain/timelines.ts';
import { renderHtmlDocument } from '../../../html/document.ts';
import { type Html, html } from '../../../html/markup.ts';
import type { Report } from '../../../model.ts';
import { verdictPageCss } from '../verdicts/style.ts';
import { renderFailures, renderTimeline } from './index.ts';
import { failuresCss } from './style.ts';

export function renderTimelinePage(
  run: Result,
  { title, result: shown }: Report<TimelineExplanation>,
): string {
  const body = html`<header><b>flatline</b><span>run ${run.id}</span></header>
<main class="verdicts"><h1>${title}</h1>
${shown.kind === 'failures' ? renderFailures(run, shown.failures, 'context') : renderTrial(run, shown)}</main>`;
  return renderHtmlDocument(`${title} · flatline`, body, failuresCss + verdictPageCss);
}

function renderTrial({ scenarios }: Result, { scenario: id, timeline }: ExplainedTrial): Html {
  const scenario = scenarios.find((other) => other.id === id)!;
  return html`<p class="say">${scenario.description}</p><section class="failures">${renderTimeline(timeline, scenario, 'trial')}</section>`;
}
