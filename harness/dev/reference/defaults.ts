/** Descriptions name their default in parentheses. The reference shows it in a separate column. */

/** `(default: …)`, which may contain one level of parentheses. */
const DEFAULT = /\s*\(default: ((?:[^()]|\([^()]*\))*)\)/;

export function splitDefault(description: string): { text: string; byDefault: string | undefined } {
  return {
    text: description.replace(DEFAULT, '').trim(),
    byDefault: DEFAULT.exec(description)?.[1],
  };
}
