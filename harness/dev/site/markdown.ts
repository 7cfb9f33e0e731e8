/** Renders the Markdown in docs/ as HTML for the site. */
import { Marked, type Tokens } from 'marked';
import { parse } from 'yaml';

export interface RenderedMarkdownPage {
  readonly title: string;
  /** The first paragraph, as plain text. */
  readonly lead: string;
  readonly html: string;
  readonly sections: readonly SitePageSection[];
}

export interface SitePageSection {
  readonly id: string;
  readonly title: string;
  /** The section's plain text, for the search index. */
  readonly words: string;
}

/**
 * Converts a heading into an anchor as GitHub does, so that the same links work on GitHub and on the site.
 */
const headingToAnchor = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

const escapeText = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
const htmlToPlainText = (html: string): string =>
  html
    .replace(/<(svg|style|script)[\s\S]*?<\/\1>/g, ' ')
    .replace(/<[^>]+>/g, ' ')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll('&amp;', '&')
    .replace(/\s+/g, ' ')
    .trim();

/**
 * Renders a Markdown document, and extracts its title, lead and sections.
 * @param link maps a link target to its address on the site, or to undefined to render the link as plain text
 */
export function renderMarkdownPage(
  markdown: string,
  link: (target: string) => string | undefined,
): RenderedMarkdownPage {
  const ids = new Map<string, number>();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }: Tokens.Heading): string {
        const name = headingToAnchor(htmlToPlainText(this.parser.parseInline(tokens)));
        const occurrences = ids.get(name) ?? 0;
        ids.set(name, occurrences + 1);
        const id = occurrences === 0 ? name : `${name}-${occurrences}`;
        return depth === 1 && text
          ? `<h1>${this.parser.parseInline(tokens)}</h1>\n`
          : `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link): string {
        const address = link(href);
        const words = this.parser.parseInline(tokens);
        return address === undefined ? words : `<a href="${escapeText(address)}">${words}</a>`;
      },
      image({ href, text }: Tokens.Image): string {
        return `<img src="${escapeText(link(href) ?? href)}" alt="${escapeText(text)}">`;
      },
      table(token: Tokens.Table): string {
        const cells = (row: readonly Tokens.TableCell[], isHead: boolean): string =>
          `<tr>${row
            .map(({ tokens, text, align }, i) => {
              // An empty cell must not be a <th>, because it labels nothing.
              const tag = text === '' ? 'td' : isHead ? 'th' : i === 0 ? 'th scope="row"' : 'td';
              const kind = align === 'right' ? ' class="amount"' : '';
              return `<${tag}${kind}>${this.parser.parseInline(tokens)}</${tag.slice(0, 2)}>`;
            })
            .join('')}</tr>`;
        return `<div class="scroll" tabindex="0" role="group" aria-label="Table"><table><thead>${cells(token.header, true)}</thead><tbody>${token.rows.map((row) => cells(row, false)).join('')}</tbody></table></div>\n`;
      },
      code({ text, lang = '' }: Tokens.Code): string {
        return renderCodeBlock(text, lang);
      },
      checkbox({ checked }: Tokens.Checkbox): string {
        return `<input type="checkbox"${checked ? ' checked' : ''}> `;
      },
      listitem(item: Tokens.ListItem): string {
        const text = this.parser.parse(item.tokens);
        return item.task ? `<li class="task"><label>${text}</label></li>\n` : `<li>${text}</li>\n`;
      },
    },
  });
  const html = marked.parse(markdown, { async: false });
  const [intro = '', ...parts] = html.split(/(?=<h2 id=)/);
  const sections = parts.map((part): SitePageSection => {
    const [, id = '', title = ''] = /^<h2 id="([^"]*)">([\s\S]*?)<\/h2>/.exec(part) ?? [];
    return {
      id,
      title: htmlToPlainText(title),
      words: htmlToPlainText(part.replace(/^<h2[\s\S]*?<\/h2>/, '')),
    };
  });
  return {
    title: htmlToPlainText(/<h1>([\s\S]*?)<\/h1>/.exec(intro)?.[1] ?? ''),
    lead: htmlToPlainText(/<p>([\s\S]*?)<\/p>/.exec(html)?.[1] ?? '').replace(/ ([.,:;])(?= |$)/g, '$1'),
    html: `${intro.replace('<p>', '<p class="lead">')}${parts.map((part) => `<section>${part}</section>`).join('\n')}`,
    sections,
  };
}

/**
 * Renders a code block. Files and shell commands get a copy button. A block is a file if its first line is a
 * comment with a file name.
 */
function renderCodeBlock(text: string, lang: string): string {
  const [, name] = /^(?:#|\/\/) (\S+\.\w+)\n/.exec(text) ?? [];
  const shown = name ? text.slice(text.indexOf('\n') + 1) : text;
  const code = `<pre tabindex="0"><code>${escapeText(shown)}</code></pre>`;
  const isCopyable = name !== undefined || ['sh', 'console'].includes(lang);
  if (!isCopyable) return `${code}\n`;
  // Embed an exercise's scenario as JSON, because the page runs it and has no YAML parser.
  const json = name?.endsWith('.yaml') && text.includes('\nthresholds:') && JSON.stringify(parse(shown));
  const scenario = json ? ` data-scenario="${escapeText(json).replaceAll('"', '&quot;')}"` : '';
  return `<div class="file"${scenario}>${name ? `<b>${escapeText(name)}</b>` : ''}${code}<button class="copy needs-js">Copy</button></div>\n`;
}
