/** Numbers as people and spreadsheets write them: with a decimal comma, or with separators between thousands. */

type DecimalMark = '.' | ',';

/** Such as 1,234: one thousand, or little more than one. */
const AMBIGUOUS = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/;
/** Spaces and apostrophes between thousands. */
const GAPS = /(?<=\d)[ '’](?=\d{3}(?!\d))/g;
const MARKED = /^[+-]?\d[\d.,]*[.,]\d*$/;

/** A file writes all of its numbers in the same way, so a clear one explains the others. */
export class NumberStyle {
  #decimal: DecimalMark | undefined;
  /** Some were read with a decimal point, because most files have that. */
  #hasPoints = false;

  /** For the first values of a file, before any of them is read. */
  learn(text: string, isWhole = false): void {
    this.#decimal ??= decimalIn(tidied(text), isWhole);
  }

  /** Whether it has only one meaning in this file, and any program could read it. */
  isPlain(text: string): boolean {
    return (this.#decimal === '.' ? /^\d+(?:\.\d+)?$/ : /^\d+$/).test(text);
  }

  /**
   * As programs write it: `1.234,5` becomes `1234.5`. Whatever is no number stays as it is.
   * @param unclear gets the reason if nobody can know what the number is
   */
  plain(given: string, unclear: (why: string) => Error, isWhole = false): string {
    if (/^\d+$/.test(given)) return given;
    const text = tidied(given);
    if (!MARKED.test(text)) return text;
    const own = decimalIn(text, isWhole);
    const before = this.#decimal ?? (this.#hasPoints ? '.' : undefined);
    if (own !== undefined && before !== undefined && own !== before)
      throw unclear(
        `"${given}" has a decimal ${NAMES[own]}, but earlier numbers have a decimal ${NAMES[before]}`,
      );
    this.#decimal ??= own;
    if (this.#decimal === undefined) {
      if (text.includes(','))
        throw unclear(`"${given}" could mean ${text.replace(',', '')} or ${text.replace(',', '.')}`);
      this.#hasPoints = true;
    }
    const [decimal, thousands] = this.#decimal === ',' ? [',', '.'] : ['.', ','];
    const number = text.replaceAll(thousands, '').replace(decimal, '.');
    return isWhole ? number.replace(/\.0+$/, '') : number;
  }
}

const NAMES = { '.': 'point', ',': 'comma' } as const;

/** With special spaces, and digits of Asian fonts, as plain ones. */
function tidied(text: string): string {
  return text.normalize('NFKC').trim().replaceAll(GAPS, '');
}

/** What this value says about all others; undefined if it says nothing. */
function decimalIn(text: string, isWhole: boolean): DecimalMark | undefined {
  if (!MARKED.test(text)) return undefined;
  const marks = text.match(/[.,]/g)!;
  const last = marks.at(-1) as DecimalMark;
  const other = last === '.' ? ',' : '.';
  if (marks.includes(other)) return last;
  if (marks.length > 1 || (isWhole && AMBIGUOUS.test(text))) return other;
  return AMBIGUOUS.test(text) ? undefined : last;
}
