/**
 * Renders a timeline as a sequence diagram that needs no script. The rows are a list in a CSS grid, and each
 * arrow or bar spans the grid rows between its ends, so it follows when text wraps or rows are hidden.
 */
import type {
  SequenceTimeline,
  TimelineArrow,
  TimelineRow,
} from '../../../../harness/base/result/failure.ts';
import { formatList, pluralize } from '../../../../harness/base/util/text.ts';
import { type Html, html } from '../../../html/markup.ts';
import { findRowColumn, formatRowTime } from '../../failures/rows.ts';
import { findEvidenceSpan, listConnectionSpans, type RowSpan } from '../../failures/spans.ts';

export interface DiagramOptions {
  /** The prefix of the IDs in the diagram, unique in the page. */
  readonly id: string;
  /** What `up` and `down` rows are about. Only connections get bars. */
  readonly subject: 'connections' | 'peers';
}

export function renderSequenceDiagram(timeline: SequenceTimeline, options: DiagramOptions): Html {
  return new SequenceDiagram(timeline, options).render();
}

class SequenceDiagram {
  readonly #timeline: SequenceTimeline;
  readonly #options: DiagramOptions;

  constructor(timeline: SequenceTimeline, options: DiagramOptions) {
    this.#timeline = timeline;
    this.#options = options;
  }

  render(): Html {
    const { columns, rows, mode } = this.#timeline;
    const { id, subject } = this.#options;
    if (rows.length === 0) return html`<p class="aside">Nothing was recorded in this trial.</p>`;
    const isExpandable = rows.some(({ emphasis }) => emphasis === 'rest');
    const hasEvidence = rows.some(({ emphasis }) => emphasis === 'evidence');
    const names = columns.map((node, column) => html`<b style="--c:${column}">${node}</b>`);
    return html`<figure class="sequence${columns.length === 2 && ' mirrored'}" style="--n:${columns.length}" aria-label="Sequence diagram of ${formatList(columns)}">
<figcaption><span>${mode === 'live' ? 'Live' : 'Simulated'}. Times are in seconds after the warm-up.</span>
<span class="legend" aria-hidden="true"><span><i class="is-message"></i>message</span><span><i class="is-fault"></i>fault</span>${subject === 'connections' && html`<span><i class="is-connection"></i>connected</span>`}${hasEvidence && html`<span><i class="is-evidence"></i>evidence</span>`}</span></figcaption>
<div class="top">${isExpandable && html`<div class="controls"><label><input type="checkbox" id="${id}-whole:"> Whole trial (${pluralize(rows.length, 'row')})</label>${hasEvidence && html`<a href="#${id}-evidence:">Go to the evidence</a>`}</div>`}
<div class="heads" aria-hidden="true"><span class="time">time</span><span class="lanes">${names}</span></div></div>
<div class="rows"><div class="drawing" aria-hidden="true">${this.#renderMarker()}${this.#renderBars()}${rows.map((row, index) => this.#renderArrow(row, index))}</div>
<ol role="list">${rows.map((row, index) => [this.#renderSkipped(index), this.#renderRow(row, index)])}</ol></div></figure>`;
  }

  #renderMarker(): Html {
    return html`<svg class="defs"><marker id="${this.#options.id}-head:" viewBox="0 0 8 8" refX="11" refY="4" markerWidth="8" markerHeight="8" markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0L8 4L0 8z"/></marker></svg>`;
  }

  #renderBars(): Html[] {
    const { columns, rows } = this.#timeline;
    const lifelines = columns.map(
      (_, column) =>
        html`<i class="lifeline" style="--c:${column};grid-row:1/${toGridRow(rows.length)}"></i>`,
    );
    const faults = rows.flatMap((row, from) => {
      if (row.kind !== 'fault' || row.endRow === undefined) return [];
      const touched = row.nodes.map((node) => columns.indexOf(node));
      const kind = touched.length > 1 ? 'link-fault' : 'node-fault';
      return this.#renderBar(kind, { from, until: row.endRow }, Math.min(...touched), Math.max(...touched));
    });
    const connected = this.#options.subject === 'connections' ? columns : [];
    const connections = connected.flatMap((node, column) =>
      listConnectionSpans(rows, node).map((span) => this.#renderBar('connection', span, column, column)),
    );
    const evidence = findEvidenceSpan(rows);
    return [
      ...lifelines,
      ...faults,
      ...connections,
      ...(evidence ? [this.#renderBar('bracket', evidence, 0, 0)] : []),
    ];
  }

  /** While rows are hidden, a bar that lies wholly among them is hidden too. */
  #renderBar(kind: string, { from, until }: RowSpan, left: number, right: number): Html {
    const { rows } = this.#timeline;
    const last = until === 'never' ? rows.length - 1 : until;
    const isHidden = rows.slice(from, last + 1).every(({ emphasis }) => emphasis === 'rest');
    const classes = [
      kind,
      isHidden && 'rest',
      this.#isHidden(from) && 'starts-hidden',
      this.#isHidden(last) && 'ends-hidden',
      until === 'never' && 'endless',
    ];
    const end = until === 'never' ? toGridRow(last) + 1 : toGridRow(until);
    return html`<i class="${joinClasses(classes)}" style="--c:${left};--w:${right - left};grid-row:${toGridRow(from)}/${end}"></i>`;
  }

  #renderArrow(row: TimelineRow, index: number): Html | undefined {
    if (row.kind !== 'event' || !row.arrow) return undefined;
    const { columns } = this.#timeline;
    const { peer, arrival } = row.arrow;
    const from = columns.indexOf(row.node);
    const to = columns.indexOf(peer);
    if (to < 0) return undefined;
    const place = `--c:${Math.min(from, to)};--w:${Math.abs(to - from)};grid-row:${toGridRow(index)}`;
    const [start, end] = from < to ? ['0', '100%'] : ['100%', '0'];
    const head = html`marker-end="url(#${this.#options.id}-head:)"`;
    const visibility = this.#isHidden(index) && 'rest';
    if (arrival === 'lost')
      return html`<i class="${joinClasses(['lost', from > to && 'leftward', visibility])}" style="${place}"></i>`;
    const renderLevel = (when: string | false): Html =>
      html`<svg class="${joinClasses(['level', when])}" style="${place}"><line x1="${start}" x2="${end}" ${head}/></svg>`;
    if (arrival === 'not-shown' || arrival <= index) return renderLevel(visibility);
    const isArrivalHidden = !this.#isHidden(index) && this.#isHidden(arrival);
    const slanted = html`<svg${(visibility || isArrivalHidden) && html` class="rest"`} style="${place}/${toGridRow(arrival)}"><line x1="${start}" x2="${end}" y2="100%" ${head}/></svg>`;
    return isArrivalHidden ? html`${renderLevel('brief')}${slanted}` : slanted;
  }

  /** Counts the hidden rows that start at an index. A click on the count shows the whole trial. */
  #renderSkipped(index: number): Html | undefined {
    if (!this.#isHidden(index) || this.#isHidden(index - 1)) return undefined;
    let end = index;
    while (this.#isHidden(end)) end++;
    return html`<li class="skipped brief" style="grid-row:${toGridRow(index) - 1}"><label for="${this.#options.id}-whole:">${pluralize(end - index, 'row')} hidden</label></li>`;
  }

  #renderRow(row: TimelineRow, index: number): Html {
    const { columns, rows } = this.#timeline;
    const column = findRowColumn(row, columns);
    const time = formatRowTime(row.at);
    const previous = rows[index - 1];
    const isRepeatedTime =
      previous !== undefined &&
      formatRowTime(previous.at) === time &&
      (this.#isHidden(index) || !this.#isHidden(index - 1));
    const isEvidence = row.emphasis === 'evidence';
    const isFirstEvidence = isEvidence && rows.findIndex(({ emphasis }) => emphasis === 'evidence') === index;
    const classes = [
      `is-${row.kind === 'event' ? row.category : row.kind}`,
      column === 0 && 'left',
      isEvidence && 'is-evidence',
      this.#isHidden(index) && 'rest',
    ];
    const nodes = row.kind === 'event' ? [row.node] : row.kind === 'fault' ? row.nodes : [];
    const dots = nodes.map((node) => html`<i style="--c:${columns.indexOf(node)}"></i>`);
    const spoken = [
      row.kind === 'fault' && 'fault',
      row.kind === 'event' && row.arrow !== undefined && this.#describeArrow(row.arrow),
      isEvidence && 'evidence',
    ].filter((part) => part !== false);
    return html`<li class="${joinClasses(classes)}"${isFirstEvidence && html` id="${this.#options.id}-evidence:" tabindex="-1"`} style="grid-row:${toGridRow(index)}"><span class="time${isRepeatedTime && ' repeated'}">${time} </span><span class="lanes">${dots}</span><span class="what">${nodes.length > 0 && html`<b>${nodes.join(', ')} </b>`}${row.text}${spoken.length > 0 && html`<span class="hidden"> (${spoken.join('; ')})</span>`}</span></li>
`;
  }

  #describeArrow({ peer, arrival }: TimelineArrow): string {
    if (arrival === 'lost') return `to ${peer}, never arrives`;
    if (arrival === 'not-shown') return `to ${peer}`;
    return `to ${peer}, arrives at ${formatRowTime(this.#timeline.rows[arrival]!.at)}`;
  }

  #isHidden(index: number): boolean {
    return this.#timeline.rows[index]?.emphasis === 'rest';
  }
}

/** The odd grid rows are for the counts of hidden rows, and have no height otherwise. */
function toGridRow(index: number): number {
  return 2 * index + 2;
}

function joinClasses(names: readonly (string | false)[]): string {
  return names.filter((name) => name !== false).join(' ');
}
