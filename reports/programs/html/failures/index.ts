/** Renders each distinct failure of a run: its diagnosis, its source line and its sequence diagram. */
import type {
  Failure,
  SequenceTimeline,
  SourceLocation,
  TimelineRow,
} from '../../../../harness/base/result/failure.ts';
import { isConnectionRun } from '../../../../harness/base/result/subject.ts';
import type { Result, ScenarioResult } from '../../../../harness/base/result.ts';
import { getFailureAnchor } from '../../../html/anchors.ts';
import { renderCopyableCode, renderFactList } from '../../../html/blocks.ts';
import { type Html, html, renderInlineCode } from '../../../html/markup.ts';
import {
  formatFailureSubject,
  getFailureScenario,
  getFailureVerdict,
  listDiagnosisFacts,
  listFailureCommands,
  listShrinkFacts,
  listStackFacts,
  listViolationFacts,
} from '../../failures/describe.ts';
import { formatFailureLocation } from '../../failures/excerpt.ts';
import { fillSingleRowGaps } from '../../failures/rows.ts';
import { isKeyRow } from '../../failures/text-timeline.ts';
import { renderSequenceDiagram } from './diagram.ts';

/** Which rows a diagram shows until the reader expands it to the whole trial. */
type InitialRows = 'key' | 'context';

/** Only the first failure is expanded. A list above names the causes of all. */
export function renderFailures(
  result: Result,
  failures: readonly Failure[] = result.failures ?? [],
  initialRows: InitialRows = 'key',
): Html {
  if (failures.length === 0) return html``;
  const rendered = failures.map((failure, i) => renderFailure(result, failure, i === 0, initialRows));
  return html`<section class="failures" aria-label="Failures">${failures.length > 1 && renderIndex(result, failures)}${rendered}</section>`;
}

function renderIndex(result: Result, failures: readonly Failure[]): Html {
  const links = failures.map(
    (failure) =>
      html`<li>${renderBadge(failure)} <a href="#${getFailureAnchor(result, failure)}">${formatFailureSubject(result, failure)}</a> ${renderInlineCode(failure.diagnosis?.cause ?? failure.headline)}</li>`,
  );
  return html`<nav aria-label="List of failures"><ol role="list">${links}</ol></nav>`;
}

function renderFailure(result: Result, failure: Failure, isOpen: boolean, initialRows: InitialRows): Html {
  const { headline, diagnosis, location, timeline, eventLog } = failure;
  const id = getFailureAnchor(result, failure);
  const shownTimeline = initialRows === 'key' ? hideContextRows(timeline) : timeline;
  const facts = [
    ...listStackFacts(failure),
    ...listViolationFacts(result, failure),
    ...listShrinkFacts(result, failure),
    ...listFailureCommands(result, failure).filter(([name]) => name !== 'reproduce'),
    ...(eventLog === undefined ? [] : [['event log', { text: eventLog, code: true }] as const]),
  ];
  const explanation = diagnosis
    ? html`<p><strong>${renderInlineCode(diagnosis.cause)}</strong> ${renderInlineCode(diagnosis.evidence)}</p><p><b>Fix:</b> ${renderInlineCode(diagnosis.fix)}</p>`
    : html`<p>flatline found no known cause in this timeline.</p>${renderFactList(listDiagnosisFacts(result, { ...failure, stack: [] }))}`;
  return html`<details class="failure"${isOpen && html` open`}><summary><h2>${renderBadge(failure)} <span class="subject">${formatFailureSubject(result, failure)}:</span> ${renderInlineCode(headline)}</h2></summary>
<div class="body" id="${id}"><div class="diagnosis">${explanation}<p><b>Reproduce:</b> ${renderCopyableCode(failure.reproduce)}</p></div>
${location && renderSource(location)}
${renderTimeline(shownTimeline, getFailureScenario(result, failure), id.slice(0, -1))}
${renderFactList(facts)}</div></details>`;
}

function renderBadge(failure: Failure): Html {
  const verdict = getFailureVerdict(failure);
  return html`<span class="badge ${verdict}">${verdict}</span>`;
}

function hideContextRows(timeline: SequenceTimeline): SequenceTimeline {
  const shown = fillSingleRowGaps(timeline.rows.map(isKeyRow));
  const rows = timeline.rows.map((row, i): TimelineRow => (shown[i] ? row : { ...row, emphasis: 'rest' }));
  return { ...timeline, rows };
}

/** Renders a sequence diagram with its notes. */
export function renderTimeline(timeline: SequenceTimeline, scenario: ScenarioResult, id: string): Html {
  const subject = isConnectionRun(scenario) ? 'connections' : 'peers';
  const notes = timeline.notes.map((note) => html`<p class="aside">${renderInlineCode(note)}</p>`);
  return html`<div class="timeline">${renderSequenceDiagram(timeline, { id, subject })}${notes}</div>`;
}

function renderSource(location: SourceLocation): Html {
  const { excerpt, library } = location;
  const lines = excerpt.map(({ line, text }) => {
    if (line !== location.line) return html`<span><i>${line}</i><span>${text}</span></span>`;
    const before = text.slice(0, location.column - 1);
    const [token = ''] = /^(?:[\w$]+|.)/u.exec(text.slice(before.length)) ?? [];
    return html`<span class="faulty"><i>${line}</i><span>${before}<mark>${token}</mark>${text.slice(before.length + token.length)}</span></span>`;
  });
  return html`<figure class="source"><figcaption>${formatFailureLocation(location)}${library !== undefined && ` (in ${library})`}</figcaption>${lines.length > 0 && html`<pre>${lines}</pre>`}</figure>`;
}
