/** Formats JSON so that it is easy to read and to diff. */

const MAX_LINE_WIDTH = 110;

/**
 * Formats JSON for reading and for line-based diffs. Short values and arrays of primitives stay on one line.
 */
export function formatReadableJson(value: unknown, indent = ''): string {
  const isPlain = (item: unknown): boolean => typeof item !== 'object' || item === null;
  if (isPlain(value) || (Array.isArray(value) && value.every(isPlain))) return JSON.stringify(value);
  if (!isLong(value)) {
    const line = JSON.stringify(value);
    if (line.length + indent.length <= MAX_LINE_WIDTH) return line;
  }
  const deeper = `${indent} `;
  if (Array.isArray(value)) {
    return `[\n${value.map((item) => deeper + formatReadableJson(item ?? null, deeper)).join(',\n')}\n${indent}]`;
  }
  const fields = Object.entries(value as object).filter(([, field]) => field !== undefined);
  const lines = fields.map(
    ([name, field]) => `${deeper}${JSON.stringify(name)}: ${formatReadableJson(field, deeper)}`,
  );
  return `{\n${lines.join(',\n')}\n${indent}}`;
}

/**
 * Returns true if a value is certain not to fit on one line. The check avoids serialising a large value again
 * at every level of nesting.
 */
function isLong(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (Array.isArray(value) && value.length > MAX_LINE_WIDTH / 2) || Object.values(value).some(isLong);
}
