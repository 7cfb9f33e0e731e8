/** Renders the sections and blocks of any report as HTML. */

import { renderChartToSvg } from '../charts/draw.ts';
import { describeRuledOutParts } from '../charts/tradeoff/ruled-out.ts';
import type {
  LabelledValue,
  Report,
  ReportBlock,
  ReportSection,
  TableBlock,
  TableCell,
  TextBlock,
} from '../model.ts';
import { renderMainChartFigure } from './chart-figure.ts';
import { Html, html, renderInlineCode } from './markup.ts';

/** Renders the body of a generic report page: the title, navigation links, the sections and a footer. */
export async function renderSectionsPage({ title, subject, facts, sections }: Report): Promise<Html> {
  const links = sections.flatMap(({ id, heading }) =>
    id === undefined ? [] : [renderLink(id, heading ?? '')],
  );
  return html`<header><b>flatline</b>${subject !== undefined && html`<span>${subject}</span>`}</header>
<main class="sections" id="main:">
${renderHeadline(title)}
${links.length > 1 && html`<nav aria-label="Sections">${links}</nav>`}
${await Promise.all(sections.map(renderSection))}
${facts.length > 0 && html`<footer><h2>About this report</h2>${renderFactList(facts)}</footer>`}
</main>`;
}

/** Headlines with more characters than this are set in a smaller font. */
const MAX_LARGE_HEADLINE_CHARS = 80;

export function renderHeadline(headline: string): Html {
  return html`<h1${headline.length > MAX_LARGE_HEADLINE_CHARS && html` class="long"`}>${renderWithUnbrokenNames(headline)}</h1>`;
}

export function renderCommand(command: string | undefined): Html {
  return html`${command !== undefined && html`<p class="command">${renderCopyableCode(command)}</p>`}`;
}

/**
 * Renders a setting or a command, to which the page's script adds a button that copies it. A line can break
 * after a comma, so that it need not break inside a value.
 */
export function renderCopyableCode(text: string): Html {
  const parts = text.split(/(?<=,)(?=[a-z]\w*=)/i);
  return html`<code class="copy">${parts.map((part, i) => html`${i > 0 && html`<wbr>`}${part}`)}</code>`;
}

/**
 * Wraps hyphenated names such as `lease-duration` and `--jobs` in spans, so that browsers do not break lines
 * inside them.
 */
export function renderWithUnbrokenNames(text: string): Html[] {
  return text
    .split(/(\S*\w-\w\S*|--\w\S*)/)
    .map((part, i) => (i % 2 === 1 ? html`<span class="word">${part}</span>` : html`${part}`));
}

export async function renderSection({ heading, id, more, blocks }: ReportSection): Promise<Html> {
  if (more)
    return html`<section${idAttribute(id)} class="more"><details><summary><h2>${heading}</h2></summary>
${await renderHtmlBlocks(blocks)}</details></section>
`;
  return html`<section${idAttribute(id)}>${heading !== undefined && html`<h2>${heading}</h2>`}
${await renderHtmlBlocks(blocks)}</section>
`;
}

/**
 * Renders a list of report blocks.
 * @param level The heading level for the titles of tables and charts.
 */
export async function renderHtmlBlocks(blocks: readonly ReportBlock[], level: 3 | 4 = 3): Promise<Html> {
  return html`${await Promise.all(blocks.map((block) => renderBlock(block, level)))}`;
}

async function renderBlock(block: ReportBlock, level: 3 | 4): Promise<Html> {
  switch (block.kind) {
    case 'text':
      return html`<p${toneAttribute(block.tone)}>${renderInlineCode(block.text)}</p>`;
    case 'list':
      return html`<ul>${block.items.map(({ text, tone }) => html`<li${tone && html` class="${tone}"`}>${renderInlineCode(text)}</li>`)}</ul>`;
    case 'facts':
      return renderFactList(block.facts);
    case 'table':
      return block.rows.some(({ cells }) => cells.some(({ bar }) => bar !== undefined))
        ? html`<div class="ranking">${renderResponsiveTable(block, level)}</div>`
        : renderHtmlTable(block, level);
    case 'code':
      return html`<pre class="scroll${!block.redraw && ' copy'}" tabindex="0">${block.lines.map(
        ({ text, change }) => html`<span${change && html` class="${change}"`}>${text}
</span>`,
      )}</pre>`;
    case 'chart': {
      const { title, caption, tradeoff } = block;
      if (tradeoff) {
        const faded = describeRuledOutParts(tradeoff.data.views[0]?.ruledOut ?? []);
        const legend = html`${faded.map((text) => html`<span class="ruled-out">${text}</span>`)}`;
        const figure = await renderMainChartFigure(
          { ...tradeoff, title },
          { level: 2, legend, key: html`${caption}` },
        );
        return html`<div class="charts"><div class="chart-row alone">${figure}</div></div>`;
      }
      const spec = block.spec();
      const narrow = block.narrow?.();
      if (!spec) return html`<p class="aside">${title}: no data to plot.</p>`;
      return html`<figure><figcaption>${renderHeading(title, level)}${caption && html`<p class="aside">${caption}</p>`}</figcaption>
${await renderChart(spec, title)}${narrow && html`<div class="narrow">${await renderChart(narrow, title)}</div>`}</figure>`;
    }
    case 'details': {
      const { summary, verdict, open } = block;
      return html`<details${toneAttribute(verdict)}${open && html` open`}><summary>${verdict && html`<strong class="${verdict}">${verdict}</strong> `}${summary}</summary>
${await renderHtmlBlocks(block.blocks, level)}</details>`;
    }
  }
}

async function renderChart(spec: object, title: string): Promise<Html> {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${title}"><div class="chart" role="img" aria-label="${title}"><div aria-hidden="true">${new Html(await renderChartToSvg(spec))}</div></div></div>`;
}

export function renderFactList(facts: readonly LabelledValue[]): Html {
  const entries = facts.map(
    ([name, value]) =>
      html`<div><dt>${name}</dt><dd>${typeof value === 'string' ? renderInlineCode(value) : renderCell(value)}</dd></div>`,
  );
  return html`<dl class="facts">${entries}</dl>`;
}

const MAX_COLUMNS_ON_PHONE = 4;

/** Renders a table whose rows become grids of labelled cells if it is too wide for a phone. */
export function renderResponsiveTable(table: TableBlock, level: 3 | 4 = 3): Html {
  return renderHtmlTable(table, level, { labelsCells: table.columns.length > MAX_COLUMNS_ON_PHONE });
}

/**
 * Renders a table with its title and notes. With `labelsCells`, each cell repeats its column heading in a
 * `data-head` attribute. Phones show that heading above the cell (see run/stacked.ts).
 */
function renderHtmlTable(
  { title, columns, rows, notes = [] }: TableBlock,
  level: 3 | 4,
  { labelsCells = false } = {},
): Html {
  const heading = title !== undefined && renderHeading(title, level);
  if (rows.length === 0) return html`${heading}`;
  const heads = columns.map(
    ({ head, definition, words }) =>
      html`<th scope="col"${tooltipAttribute(definition)}${alignmentAttribute(words)}>${head}</th>`,
  );
  const renderedRows = rows.map(({ id, mark, setting, cells }) => {
    const [first, ...others] = cells.map((cell, i) => {
      const label = labelsCells && i > 0 && html` data-head="${columns[i]!.head}"`;
      const attributes = html`${tooltipAttribute(cell.tooltip)}${alignmentAttribute(columns[i]!.words)}${label}`;
      return { attributes, content: renderCell(cell) };
    });
    return html`<tr${idAttribute(id)}${mark && html` class="${mark}"`}${setting !== undefined && html` data-setting="${setting}"`}><th scope="row"${first!.attributes}>${first!.content}</th>${others.map(({ attributes, content }) => html`<td${attributes}>${content}</td>`)}</tr>
`;
  });
  return html`${heading}<div class="scroll" tabindex="0" role="group" aria-label="${title ?? columns[0]!.head}"><table class="figures${labelsCells && ' stacked'}"><thead><tr>${heads}</tr></thead><tbody>${renderedRows}</tbody></table></div>
${notes.map((note) => html`<p class="aside">${note}</p>`)}`;
}

function renderHeading(title: string, level: 3 | 4): Html {
  return level === 3 ? html`<h3>${title}</h3>` : html`<h4>${title}</h4>`;
}

function renderCell(cell: TableCell): Html {
  const { small, mark, detail, bar, symbol } = cell;
  const glyph =
    symbol &&
    html`<i class="symbol" aria-hidden="true" style="color:var(--${symbol.colour})" data-glyph="${symbol.glyph}"></i>`;
  const text = html`${glyph}${renderCellText(cell)}${mark !== undefined && ` ${mark}`}`;
  if (bar !== undefined) return html`<strong>${text}</strong>`;
  return html`${text}${small && html` <small>${small}</small>`}${detail !== undefined && html` <small class="detail">${renderCopyableCode(detail)}</small>`}`;
}

function renderCellText({ text, verdict, best, link: targetId, code }: TableCell): Html {
  if (targetId !== undefined) return renderLink(targetId, text);
  if (code) return renderCopyableCode(text);
  if (verdict) return html`<strong class="${verdict}">${text}</strong>`;
  return best ? html`<strong class="best">${text}</strong>` : html`${text}`;
}

function renderLink(id: string, text: string): Html {
  return html`<a href="#${id}">${text}</a>`;
}

function toneAttribute(tone: TextBlock['tone']): Html | undefined {
  if (tone === undefined) return undefined;
  return tone === 'aside' ? html` class="aside"` : html` class="note ${tone}"`;
}

function idAttribute(id: string | undefined): Html | undefined {
  return id === undefined ? undefined : html` id="${id}"`;
}

function tooltipAttribute(text: string | undefined): Html | undefined {
  return text === undefined ? undefined : html` title="${text.replaceAll('`', '')}"`;
}

function alignmentAttribute(isText: boolean | undefined): Html | undefined {
  return isText ? html` class="words"` : undefined;
}
