/**
 * Extracts "(default: …)" from the description of a flag or key, so that the reference can show the default
 * in its own column.
 */

/** Matches `(default: …)`, which may contain one level of nested parentheses. */
const DEFAULT_PATTERN = /\s*\(default: ((?:[^()]|\([^()]*\))*)\)/;

export function splitDefaultFromDescription(description: string): {
  text: string;
  byDefault: string | undefined;
} {
  return {
    text: description.replace(DEFAULT_PATTERN, '').trim(),
    byDefault: DEFAULT_PATTERN.exec(description)?.[1],
  };
}
