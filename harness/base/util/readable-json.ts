/** Formats JSON so that it is easy to read and to diff. */

const WIDTH = 110;

/** JSON for people and for line-by-line diffs. Short values and arrays of plain values take a single line. */
export function readableJson(value: unknown, indent = ''): string {
  const isPlain = (item: unknown): boolean => typeof item !== 'object' || item === null;
  if (isPlain(value) || (Array.isArray(value) && value.every(isPlain))) return JSON.stringify(value);
  if (!isLong(value)) {
    const line = JSON.stringify(value);
    if (line.length + indent.length <= WIDTH) return line;
  }
  const deeper = `${indent} `;
  if (Array.isArray(value)) {
    return `[\n${value.map((item) => deeper + readableJson(item ?? null, deeper)).join(',\n')}\n${indent}]`;
  }
  const fields = Object.entries(value as object).filter(([, field]) => field !== undefined);
  const lines = fields.map(
    ([name, field]) => `${deeper}${JSON.stringify(name)}: ${readableJson(field, deeper)}`,
  );
  return `{\n${lines.join(',\n')}\n${indent}}`;
}

/** Whether it surely needs several lines. This saves writing large values once for each level around them. */
function isLong(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return (Array.isArray(value) && value.length > WIDTH / 2) || Object.values(value).some(isLong);
}
