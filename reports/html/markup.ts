/** Writes HTML. Texts are escaped, so only templates can add tags. */
import { escapeHtml } from '../../harness/base/util/escape.ts';

export class Html {
  readonly text: string;
  /** For markup that another program wrote, such as a chart. Everything else uses `html`. */
  constructor(text: string) {
    this.text = text;
  }
}

type Value = Html | string | number | false | undefined | readonly Value[];

export function html(parts: TemplateStringsArray, ...values: readonly Value[]): Html {
  return new Html(String.raw({ raw: parts }, ...values.map(written)));
}

function written(value: Value): string {
  if (value === undefined || value === false) return '';
  if (value instanceof Html) return value.text;
  return typeof value === 'object' ? value.map(written).join('') : escapeHtml(String(value));
}
