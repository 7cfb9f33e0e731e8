/** Amounts as programs write them: `2 * 60 * 60`, `20 * time.Second`, `TimeSpan.FromSeconds(10)`, `Long('10000')`. */

interface CodeAmount {
  readonly amount: number;
  /** A word such as `seconds`, if the program says one. */
  readonly unit?: string;
  readonly before: string;
  readonly after: string;
}

const AMOUNT = /^(\D*)(\d[\d_]*(?:\.\d+)?(?:\s*\*\s*\d[\d_]*(?:\.\d+)?)*)(\D*)$/;

/** What is around a number, with its unit. */
const FORMS: readonly (readonly [before: RegExp, after: RegExp])[] = [
  [/^$/, /^[lL]?$/],
  [/^$/, /^\s*\*\s*(?:\w+\.)?([A-Z]?[a-z]+)$/],
  [/^$/, /^\.([a-z]+)(?:\(\))?$/i],
  // not `timeoutSeconds * 1000`, which has a variable
  [/^time\.([A-Z][a-z]+)\s*\*\s*$/, /^$/],
  [/^[\w.: ]+\(\s*([a-z]+)\s?[=:]\s?$/, /^\s*\)$/],
  [/^[\w.: ]*?([A-Z]?[a-z]+)\(\s*["']?$/, /^[lL]?["']?\s*\)$/],
];

/** Functions that only change the type of a number. */
const TYPES = new Set(['int', 'integer', 'long', 'number', 'of', 'str', 'string']);

export function amountInCode(text: string): CodeAmount | undefined {
  if (text.length > 80) return undefined;
  // `time.Second` is one second
  const [, before, number, after] = (AMOUNT.exec(/^time\.[A-Z][a-z]+$/.test(text) ? `1 * ${text}` : text) ??
    []) as (string | undefined)[];
  if (before === undefined || number === undefined || after === undefined) return undefined;
  for (const form of FORMS) {
    const start = form[0].exec(before);
    const end = form[1].exec(after);
    if (!start || !end) continue;
    const product = number.split('*').reduce((all, part) => all * Number(part.replaceAll('_', '')), 1);
    // 1.1 * 3000 is not exactly 3300
    const amount = Number(product.toPrecision(15));
    const unit = (start[1] ?? end[1])?.toLowerCase();
    return { amount, before, after, ...(unit !== undefined && !TYPES.has(unit) && { unit }) };
  }
  return undefined;
}
