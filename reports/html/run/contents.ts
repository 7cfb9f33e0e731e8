/** The table of contents of the run page, and the sections that are folded until a reader asks for them. */
import { type Html, html } from '../markup.ts';

/** A part of the page that the table of contents lists, unless the part is empty. */
export interface PagePart {
  /** The id of an element at the start of `content`. */
  readonly anchor: string;
  readonly label: string;
  readonly content: Html;
}

/** Renders a menu for the page's header. It opens over the page, so that it takes no room from the answer. */
export function renderContentsMenu(parts: readonly PagePart[]): Html {
  const links = parts
    .filter(({ content }) => content.text !== '')
    .map(({ anchor, label }) => html`<a href="#${anchor}">${label}</a>`);
  return html`<details class="contents"><summary>Contents</summary><nav aria-label="Contents">${links}</nav></details>`;
}

/** Renders a section's heading as a button that unfolds the content. A link to the heading unfolds it too. */
export function renderFoldedContent(anchor: string, heading: string, content: Html): Html {
  return html`<details class="folded"><summary><h2 id="${anchor}">${heading}</h2></summary>
${content}</details>`;
}

export const contentsCss = `
.contents,.contents[open]{position:relative;flex:none;border:0;padding:0}
.contents>summary{margin:-10px -4px;padding:10px 4px;color:var(--go);font-weight:600}
.contents>nav{position:absolute;right:0;z-index:3;display:block;width:max-content;max-width:calc(100vw - 32px);margin:8px 0 0;padding:6px 0;background:var(--paper);border:1px solid var(--mute);border-radius:6px;box-shadow:0 4px 16px #0003}
.contents a{display:block;padding:7px 18px;text-decoration:none}.contents a:hover{background:var(--strip)}
section>details.folded:first-of-type{margin-top:0;border:0}.folded>summary{padding:0}.folded>summary h2{display:inline}
.folded>details{border-bottom:1px solid var(--line)}.folded>summary+*{margin-top:12px}
@media (max-width:680px){.contents{margin-left:auto}.contents a{padding:11px 18px}}
@media print{.contents{display:none}.folded::details-content{content-visibility:visible}}
`;
