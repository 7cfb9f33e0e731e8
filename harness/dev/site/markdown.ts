/** Turns Markdown of docs/ into the text of a page. */
import { Marked, type Tokens } from 'marked';
import { parse } from 'yaml';

export interface PageText {
  readonly title: string;
  /** The first sentence or two, without markup. */
  readonly lead: string;
  readonly html: string;
  readonly sections: readonly PageSection[];
}

export interface PageSection {
  readonly id: string;
  readonly title: string;
  /** What a search looks through. */
  readonly words: string;
}

/** As GitHub makes them from headings, so links work there too. */
const anchorFor = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
const plain = (html: string): string =>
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

/** @param link turns the target of a link into an address of the site, if it has one */
export function textOf(markdown: string, link: (target: string) => string | undefined): PageText {
  const ids = new Map<string, number>();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }: Tokens.Heading): string {
        const name = anchorFor(plain(this.parser.parseInline(tokens)));
        const known = ids.get(name) ?? 0;
        ids.set(name, known + 1);
        const id = known === 0 ? name : `${name}-${known}`;
        return depth === 1 && text
          ? `<h1>${this.parser.parseInline(tokens)}</h1>\n`
          : `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link): string {
        const address = link(href);
        const words = this.parser.parseInline(tokens);
        return address === undefined ? words : `<a href="${escaped(address)}">${words}</a>`;
      },
      image({ href, text }: Tokens.Image): string {
        return `<img src="${escaped(link(href) ?? href)}" alt="${escaped(text)}">`;
      },
      table(token: Tokens.Table): string {
        const cells = (row: readonly Tokens.TableCell[], isHead: boolean): string =>
          `<tr>${row
            .map(({ tokens, text, align }, i) => {
              // a cell without words is no heading
              const tag = text === '' ? 'td' : isHead ? 'th' : i === 0 ? 'th scope="row"' : 'td';
              const kind = align === 'right' ? ' class="amount"' : '';
              return `<${tag}${kind}>${this.parser.parseInline(tokens)}</${tag.slice(0, 2)}>`;
            })
            .join('')}</tr>`;
        return `<div class="scroll" tabindex="0" role="group" aria-label="Table"><table><thead>${cells(token.header, true)}</thead><tbody>${token.rows.map((row) => cells(row, false)).join('')}</tbody></table></div>\n`;
      },
      code({ text, lang = '' }: Tokens.Code): string {
        return codeBlock(text, lang);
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
  const sections = parts.map((part): PageSection => {
    const [, id = '', title = ''] = /^<h2 id="([^"]*)">([\s\S]*?)<\/h2>/.exec(part) ?? [];
    return { id, title: plain(title), words: plain(part.replace(/^<h2[\s\S]*?<\/h2>/, '')) };
  });
  return {
    title: plain(/<h1>([\s\S]*?)<\/h1>/.exec(intro)?.[1] ?? ''),
    lead: plain(/<p>([\s\S]*?)<\/p>/.exec(html)?.[1] ?? '').replace(/ ([.,:;])(?= |$)/g, '$1'),
    html: `${intro.replace('<p>', '<p class="lead">')}${parts.map((part) => `<section>${part}</section>`).join('\n')}`,
    sections,
  };
}

/** A file or a command. The first line of a file is a comment with its name. */
function codeBlock(text: string, lang: string): string {
  const [, name] = /^(?:#|\/\/) (\S+\.\w+)\n/.exec(text) ?? [];
  const shown = name ? text.slice(text.indexOf('\n') + 1) : text;
  const code = `<pre tabindex="0"><code>${escaped(shown)}</code></pre>`;
  const copied = name !== undefined || ['sh', 'console'].includes(lang);
  if (!copied) return `${code}\n`;
  // an exercise runs its scenario, and pages have no reader for YAML
  const json = name?.endsWith('.yaml') && text.includes('\nthresholds:') && JSON.stringify(parse(shown));
  const scenario = json ? ` data-scenario="${escaped(json).replaceAll('"', '&quot;')}"` : '';
  return `<div class="file"${scenario}>${name ? `<b>${escaped(name)}</b>` : ''}${code}<button class="copy needs-js">Copy</button></div>\n`;
}
