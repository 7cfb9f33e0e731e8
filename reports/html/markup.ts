/**
 * A template tag for HTML. Interpolated strings are escaped, so only the templates themselves can add tags.
 */
import { escapeHtml } from '../../harness/base/util/escape.ts';

/** Markup that is safe to insert into a page without escaping. */
export class Html {
  readonly text: string;
  /**
   * Wraps trusted markup, such as the SVG of a chart, without escaping it. Prefer the `html` template tag.
   */
  constructor(text: string) {
    this.text = text;
  }
}

type TemplateValue = Html | string | number | false | undefined | readonly TemplateValue[];

/**
 * Builds markup from a template. Strings are escaped, arrays are joined, and `false` and `undefined` are
 * omitted.
 */
export function html(parts: TemplateStringsArray, ...values: readonly TemplateValue[]): Html {
  return new Html(String.raw({ raw: parts }, ...values.map(serializeValue)));
}

/** Renders text in backticks as `<code>`. A backtick without a partner, as in a quoted log line, stays. */
export function renderInlineCode(text: string): Html {
  return html`${text.split(/`([^`]+)`/).map((part, i) => (i % 2 === 1 ? html`<code>${part}</code>` : part))}`;
}

function serializeValue(value: TemplateValue): string {
  if (value === undefined || value === false) return '';
  if (value instanceof Html) return value.text;
  return typeof value === 'object' ? value.map(serializeValue).join('') : escapeHtml(String(value));
}
