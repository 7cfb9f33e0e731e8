/** Parses numbers in local formats, with a decimal comma or with thousands separators. */

type DecimalMark = '.' | ',';

/** Matches a number such as 1,234, in which the separator could mark either thousands or decimals. */
const AMBIGUOUS = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/;
/** Matches spaces and apostrophes that are used as thousands separators. */
const GROUPING_CHARACTERS = /(?<=\d)[ '’](?=\d{3}(?!\d))/g;
const NUMBER_WITH_SEPARATOR = /^[+-]?\d[\d.,]*[.,]\d*$/;

/**
 * Infers a file's decimal separator. A file formats all its numbers alike, so one unambiguous number
 * determines how to read the rest.
 */
export class LocaleNumberParser {
  #decimal: DecimalMark | undefined;
  /**
   * Whether an ambiguous number was already read with a decimal point, which is the default because most
   * files use it.
   */
  #hasAssumedPoint = false;

  /**
   * Infers the decimal separator from a value, if possible. Call this for a file's first values before
   * parsing any of them.
   */
  learn(text: string, isWhole = false): void {
    this.#decimal ??= inferDecimalMark(normalizeDigits(text), isWhole);
  }

  /** Returns whether the text is unambiguous in this file and can be passed to `Number` as it is. */
  isPlain(text: string): boolean {
    return (this.#decimal === '.' ? /^\d+(?:\.\d+)?$/ : /^\d+$/).test(text);
  }

  /**
   * Converts a number to standard notation, so that `1.234,5` becomes `1234.5`. Text that is not a number is
   * only tidied.
   * @param ambiguityError Builds the error to throw, from the reason why the number is ambiguous.
   */
  plain(rawText: string, ambiguityError: (why: string) => Error, isWhole = false): string {
    if (/^\d+$/.test(rawText)) return rawText;
    const text = normalizeDigits(rawText);
    if (!NUMBER_WITH_SEPARATOR.test(text)) return text;
    const separator = inferDecimalMark(text, isWhole);
    const before = this.#decimal ?? (this.#hasAssumedPoint ? '.' : undefined);
    if (separator !== undefined && before !== undefined && separator !== before)
      throw ambiguityError(
        `"${rawText}" has a decimal ${SEPARATOR_NAMES[separator]}, but earlier numbers have a decimal ${SEPARATOR_NAMES[before]}`,
      );
    this.#decimal ??= separator;
    if (this.#decimal === undefined) {
      if (text.includes(','))
        throw ambiguityError(`"${rawText}" could mean ${text.replace(',', '')} or ${text.replace(',', '.')}`);
      this.#hasAssumedPoint = true;
    }
    const [decimal, thousands] = this.#decimal === ',' ? [',', '.'] : ['.', ','];
    const number = text.replaceAll(thousands, '').replace(decimal, '.');
    return isWhole ? number.replace(/\.0+$/, '') : number;
  }
}

const SEPARATOR_NAMES = { '.': 'point', ',': 'comma' } as const;

/**
 * Normalizes special spaces and full-width digits to ASCII, and removes spaces and apostrophes between
 * thousands.
 */
function normalizeDigits(text: string): string {
  return text.normalize('NFKC').trim().replaceAll(GROUPING_CHARACTERS, '');
}

/** Returns the decimal separator that a value implies, or undefined if the value gives no evidence. */
function inferDecimalMark(text: string, isWhole: boolean): DecimalMark | undefined {
  if (!NUMBER_WITH_SEPARATOR.test(text)) return undefined;
  const marks = text.match(/[.,]/g)!;
  const last = marks.at(-1) as DecimalMark;
  const other = last === '.' ? ',' : '.';
  if (marks.includes(other)) return last;
  if (marks.length > 1 || (isWhole && AMBIGUOUS.test(text))) return other;
  return AMBIGUOUS.test(text) ? undefined : last;
}
