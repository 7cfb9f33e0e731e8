/**
 * Finds template actions that insert whole settings into a YAML block, such as Helm's `{{- toYaml
 * .Values.probe | nindent 12 }}`.
 */

export interface TemplateInsert {
  /** Offset of the template action's line in the text. */
  readonly at: number;
  /** The start of the action, for messages. Later arguments are omitted because they could be secret. */
  readonly written: string;
  /** The key of the YAML block that the action fills. */
  readonly block: string;
}

const ACTION = /^\s*\{\{-?\s*([\w.$]*(?: [.$][\w.]*)?)/;
/** Matches template actions that produce no output, such as `if` and variable assignments. */
const CONTROL = /^(?:$|\$\w+$|(?:if|else|end|with|range|define)\b)/;
const INDENT = /\bn?indent (\d+)/;
const BLOCK_KEY = /^[\s-]*([\w.-]+):\s*$/;

/**
 * Yields each template action that inserts content into a YAML block.
 * @param text The text to scan, with comments already removed.
 */
export function* findTemplateInserts(text: string): Generator<TemplateInsert> {
  if (!text.includes('{{')) return;
  const parents: { indent: number; key: string | undefined }[] = [];
  for (const { 0: line, index: at } of text.matchAll(/[^\r\n]+/g)) {
    const ownIndent = line.search(/[^\s-]/);
    if (ownIndent < 0) continue;
    const start = ACTION.exec(line)?.[1];
    if (start === undefined) {
      while (parents.length > 0 && parents.at(-1)!.indent >= ownIndent) parents.pop();
      parents.push({ indent: ownIndent, key: BLOCK_KEY.exec(line)?.[1] });
    } else if (!CONTROL.test(start)) {
      const indent = Number(INDENT.exec(line)?.[1] ?? ownIndent);
      const block = parents.findLast((parent) => parent.indent < indent)?.key;
      if (block !== undefined) yield { at, written: `{{ ${start} … }}`, block };
    }
  }
}
