/** Shows the sections of any report. */
import { drawChart } from '../charts/draw.ts';
import type { Block, Cell, Fact, Report, Section, Table, Text } from '../model.ts';
import { Html, html } from './markup.ts';

export async function sectionsPage({ title, facts, sections }: Report): Promise<Html> {
  const links = sections.flatMap(({ id, heading }) => (id === undefined ? [] : [link(id, heading ?? '')]));
  return html`<header><b>flatline</b></header>
<main class="sections">
<h1${title.length > LONG && html` class="long"`}>${unbrokenNames(title)}</h1>
${links.length > 1 && html`<nav aria-label="Sections">${links}</nav>`}
${await Promise.all(sections.map(sectionHtml))}
${facts.length > 0 && html`<footer><h2>About this report</h2>${factList(facts)}</footer>`}
</main>`;
}

/** Longer headlines are smaller. */
export const LONG = 80;

/** Browsers would break `lease-duration` and `--jobs` at their hyphens. */
export function unbrokenNames(text: string): Html[] {
  return text
    .split(/(\S*\w-\w\S*|--\w\S*)/)
    .map((part, i) => (i % 2 === 1 ? html`<span class="word">${part}</span>` : html`${part}`));
}

async function sectionHtml({ heading, id, more, blocks }: Section): Promise<Html> {
  if (more)
    return html`<section${idOf(id)} class="more"><details><summary><h2>${heading}</h2></summary>
${await blocksHtml(blocks)}</details></section>
`;
  return html`<section${idOf(id)}>${heading !== undefined && html`<h2>${heading}</h2>`}
${await blocksHtml(blocks)}</section>
`;
}

/** @param level of the headings above tables and charts */
export async function blocksHtml(blocks: readonly Block[], level: 3 | 4 = 3): Promise<Html> {
  return html`${await Promise.all(blocks.map((block) => blockHtml(block, level)))}`;
}

async function blockHtml(block: Block, level: 3 | 4): Promise<Html> {
  switch (block.kind) {
    case 'text':
      return html`<p${classOf(block.tone)}>${block.text}</p>`;
    case 'list':
      return html`<ul>${block.items.map(({ text, tone }) => html`<li${tone && html` class="${tone}"`}>${text}</li>`)}</ul>`;
    case 'facts':
      return factList(block.facts);
    case 'table':
      return tableHtml(block, level);
    case 'code':
      return html`<pre class="scroll" tabindex="0">${block.lines.map(
        ({ text, change }) => html`<span${change && html` class="${change}"`}>${text}
</span>`,
      )}</pre>`;
    case 'chart': {
      const { title, caption } = block;
      const spec = block.spec();
      const narrow = block.narrow?.();
      if (!spec) return html`<p class="aside">${title}: no data to plot.</p>`;
      return html`<figure><figcaption>${headingOf(title, level)}${caption && html`<p class="aside">${caption}</p>`}</figcaption>
${await drawing(spec, title)}${narrow && html`<div class="narrow">${await drawing(narrow, title)}</div>`}</figure>`;
    }
    case 'details': {
      const { summary, verdict, open } = block;
      return html`<details${classOf(verdict)}${open && html` open`}><summary>${verdict && html`<strong class="${verdict}">${verdict}</strong> `}${summary}</summary>
${await blocksHtml(block.blocks, level)}</details>`;
    }
  }
}

async function drawing(spec: object, title: string): Promise<Html> {
  return html`<div class="scroll" tabindex="0" role="group" aria-label="${title}"><div class="chart" role="img" aria-label="${title}"><div aria-hidden="true">${new Html(await drawChart(spec))}</div></div></div>`;
}

export function factList(facts: readonly Fact[]): Html {
  const entries = facts.map(
    ([name, value]) =>
      html`<div><dt>${name}</dt><dd>${typeof value === 'string' ? value : cellHtml(value)}</dd></div>`,
  );
  return html`<dl class="facts">${entries}</dl>`;
}

/** With `labelsCells`, each cell carries the head of its column, for the styles of run/stacked.ts. */
export function tableHtml(
  { title, columns, rows, notes = [] }: Table,
  level: 3 | 4,
  { labelsCells = false } = {},
): Html {
  const name = title !== undefined && headingOf(title, level);
  if (rows.length === 0) return html`${name}`;
  const heads = columns.map(
    ({ head, definition, words }) => html`<th scope="col"${tooltip(definition)}${side(words)}>${head}</th>`,
  );
  const lines = rows.map(({ id, mark, setting, cells }) => {
    const [first, ...others] = cells.map((cell, i) => {
      const label = labelsCells && i > 0 && html` data-head="${columns[i]!.head}"`;
      const attributes = html`${tooltip(cell.tooltip)}${side(columns[i]!.words)}${label}`;
      return { attributes, content: cellHtml(cell) };
    });
    return html`<tr${idOf(id)}${mark && html` class="${mark}"`}${setting !== undefined && html` data-setting="${setting}"`}><th scope="row"${first!.attributes}>${first!.content}</th>${others.map(({ attributes, content }) => html`<td${attributes}>${content}</td>`)}</tr>
`;
  });
  return html`${name}<div class="scroll" tabindex="0" role="group" aria-label="${title ?? columns[0]!.head}"><table class="figures${labelsCells && ' stacked'}"><thead><tr>${heads}</tr></thead><tbody>${lines}</tbody></table></div>
${notes.map((note) => html`<p class="aside">${note}</p>`)}`;
}

function headingOf(title: string, level: 3 | 4): Html {
  return level === 3 ? html`<h3>${title}</h3>` : html`<h4>${title}</h4>`;
}

function cellHtml(cell: Cell): Html {
  const { small, mark } = cell;
  return html`${textHtml(cell)}${mark !== undefined && ` ${mark}`}${small && html` <small>${small}</small>`}`;
}

function textHtml({ text, verdict, best, link: to, code }: Cell): Html {
  if (to !== undefined) return link(to, text);
  if (code) return html`<code>${text}</code>`;
  if (verdict) return html`<strong class="${verdict}">${text}</strong>`;
  return best ? html`<strong>${text}</strong>` : html`${text}`;
}

function link(id: string, text: string): Html {
  return html`<a href="#${id}">${text}</a>`;
}

function classOf(tone: Text['tone']): Html | undefined {
  if (tone === undefined) return undefined;
  return tone === 'aside' ? html` class="aside"` : html` class="note ${tone}"`;
}

function idOf(id: string | undefined): Html | undefined {
  return id === undefined ? undefined : html` id="${id}"`;
}

function tooltip(text: string | undefined): Html | undefined {
  return text === undefined ? undefined : html` title="${text}"`;
}

function side(words: boolean | undefined): Html | undefined {
  return words ? html` class="words"` : undefined;
}
