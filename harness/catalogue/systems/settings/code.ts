/**
 * Parses numbers and durations in source code, such as `2 * 60 * 60`, `20 * time.Second`,
 * `TimeSpan.FromSeconds(10)` and `Long('10000')`.
 */

interface CodeAmount {
  readonly amount: number;
  /** The unit in lower case, such as `seconds`. Absent if the code names no unit. */
  readonly unit?: string;
  readonly before: string;
  readonly after: string;
}

const AMOUNT = /^(\D*)(\d[\d_]*(?:\.\d+)?(?:\s*\*\s*\d[\d_]*(?:\.\d+)?)*)(\D*)$/;

/** The supported notations, as the text before and after the number. A capture group holds the unit. */
const FORMS: readonly (readonly [before: RegExp, after: RegExp])[] = [
  [/^$/, /^[lL]?$/],
  [/^$/, /^\s*\*\s*(?:\w+\.)?([A-Z]?[a-z]+)$/],
  [/^$/, /^\.([a-z]+)(?:\(\))?$/i],
  // This form matches `time.Second * 20`. It requires `time.`, because in `timeoutSeconds * 1000` the name is
  // a variable and not a unit.
  [/^time\.([A-Z][a-z]+)\s*\*\s*$/, /^$/],
  [/^[\w.: ]+\(\s*([a-z]+)\s?[=:]\s?$/, /^\s*\)$/],
  [/^[\w.: ]*?([A-Z]?[a-z]+)\(\s*["']?$/, /^[lL]?["']?\s*\)$/],
];

/** Functions that only change the type of a number. */
const TYPE_CONVERSIONS = new Set(['int', 'integer', 'long', 'number', 'of', 'str', 'string']);

/**
 * Parses an expression such as `20 * time.Second` into its amount, its unit and the text around the number.
 */
export function parseAmountExpression(text: string): CodeAmount | undefined {
  if (text.length > 80) return undefined;
  // A bare `time.Second` means one second.
  const [, before, number, after] = (AMOUNT.exec(/^time\.[A-Z][a-z]+$/.test(text) ? `1 * ${text}` : text) ??
    []) as (string | undefined)[];
  if (before === undefined || number === undefined || after === undefined) return undefined;
  for (const form of FORMS) {
    const start = form[0].exec(before);
    const end = form[1].exec(after);
    if (!start || !end) continue;
    const product = number.split('*').reduce((total, part) => total * Number(part.replaceAll('_', '')), 1);
    // Rounding removes floating-point error: 1.1 * 3000 is not exactly 3300.
    const amount = Number(product.toPrecision(15));
    const unit = (start[1] ?? end[1])?.toLowerCase();
    return { amount, before, after, ...(unit !== undefined && !TYPE_CONVERSIONS.has(unit) && { unit }) };
  }
  return undefined;
}
