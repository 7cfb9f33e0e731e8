/** Translates the month names and AM/PM markers of localized logs into English, using Node's `Intl` data. */

/**
 * The languages to try, in order. A word can mean different months in different languages, so the first
 * language that knows all of a log's month names wins.
 */
const LANGUAGES =
  'en de es fr pt it ru pl cs tr zh ja ko uk nl sv da nb fi hu ro el bg hr sk sl sr lt lv et id ca gl eu he ar hi th is be az kk'.split(
    ' ',
  );
export const ENGLISH_MONTH_ABBREVIATIONS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
/**
 * The most distinct unrecognized words to look up as month names. A log with more has something else where
 * its month names would be.
 */
const MAX_UNKNOWN_WORDS = 100;

const TIME = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d{1,9})?`;
const WORD = String.raw`\p{L}[\p{L}\p{M}.]*`;
/** Matches a word in the position of a month name, as in `dic 04 08:00:00` or `04 dic 2026`. */
const MONTH = new RegExp(
  String.raw`(?<![\p{L}\d])(?:\d\d?[月월]|${WORD})(?= {1,2}\d\d?(?:,? \d{4})?,? +\D{0,6}${TIME})` +
    String.raw`|(?<=(?<!\d)\d\d?[-/ .]{1,2})${WORD}(?=[-/ ,.]{1,2}\d{4}(?!\d)| ${TIME} \S+ \d{4})`,
  'u',
);
const BESIDE_TIME = new RegExp(String.raw`(?=\p{L})[^\0-\x7f]\.? ?${TIME}|${TIME} ?(?=\p{L})[^\0-\x7f]`, 'u');

interface Language {
  /** The spellings of each month, starting with January. */
  readonly months: readonly (readonly string[])[];
  /** Two patterns, which match a time with this language's AM marker and with its PM marker. */
  readonly halves: readonly RegExp[];
}

export class DateWordTranslator {
  /** Whether the log uses month names or AM/PM markers that are not English. */
  areForeign = false;
  #language: Language | undefined;
  /**
   * The language of the AM/PM markers. It is tracked separately, because Chinese and Japanese share their
   * month names.
   */
  #dayPeriodLanguage: Language | undefined;
  /** The 0-based month for each month name seen so far, keyed by its spelling in the log. */
  #months = new Map<string, number>();
  readonly #unknown = new Set<string>();

  /** Learns the language from one of the log's first lines, and returns that line translated. */
  recognize(text: string): string {
    const translated = this.translate(text);
    const hasHalf = ({ halves }: Language): boolean => halves.some((half) => half.test(text));
    if (this.#dayPeriodLanguage) return translated;
    if (this.#language && hasHalf(this.#language)) this.#dayPeriodLanguage = this.#language;
    else if (BESIDE_TIME.test(text)) this.#dayPeriodLanguage = findLanguage(hasHalf);
    this.areForeign ||= isForeign(this.#dayPeriodLanguage);
    return this.translate(text);
  }

  /** Returns the text with its month name and AM/PM marker translated into English. */
  translate(text: string): string {
    const month = MONTH.exec(text)?.[0];
    if (month !== undefined && !this.#months.has(month)) this.#learn(month);
    const number = this.#months.get(month ?? '');
    const dated = number === undefined ? text : text.replace(month!, ENGLISH_MONTH_ABBREVIATIONS[number]!);
    const half = this.#dayPeriodLanguage?.halves.findIndex((pattern) => pattern.test(dated)) ?? -1;
    return half < 0
      ? dated
      : dated.replace(this.#dayPeriodLanguage!.halves[half]!, `$1$2 ${half === 0 ? 'AM' : 'PM'}`);
  }

  /** Adds a month name, and finds a language in which it and all earlier names are months. */
  #learn(word: string): void {
    if (this.#unknown.has(word) || this.#unknown.size > MAX_UNKNOWN_WORDS) return;
    const names = [...this.#months.keys(), word];
    const findLanguageBy = (test: typeof isPrefixOfForm) =>
      findLanguage(({ months }) =>
        names.every((name) => months.some((forms) => test(forms, normalizeWord(name)))),
      );
    const language = findLanguageBy(isPrefixOfForm) ?? findLanguageBy(isContractionOfForm);
    if (!language) this.#unknown.add(word);
    else {
      this.#language = language;
      this.areForeign ||= isForeign(language);
      this.#months = new Map(
        names.map((name) => [name, findMonthIndex(language.months, normalizeWord(name))]),
      );
    }
  }
}

export const ENGLISH_WEEKDAY = /^(?:mon|tues?|wed(?:nes)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?$/i;
let weekdayNames: ReadonlySet<string> | undefined;

/** Returns whether a word is the name of a day of the week, or its abbreviation, in any of the languages. */
export function isWeekdayName(word: string): boolean {
  if (ENGLISH_WEEKDAY.test(word)) return true;
  weekdayNames ??= new Set(LANGUAGES.flatMap(listWeekdayNames));
  return weekdayNames.has(normalizeWord(word));
}

function listWeekdayNames(language: string): string[] {
  return (['short', 'long'] as const).flatMap((weekday) => {
    const format = new Intl.DateTimeFormat(language, { weekday, timeZone: 'UTC' });
    return Array.from({ length: 7 }, (_, day) => normalizeWord(format.format(Date.UTC(2026, 0, 1 + day))));
  });
}

function normalizeWord(word: string): string {
  return word.normalize('NFC').toLowerCase().replaceAll('.', '');
}

function findMonthIndex(months: Language['months'], word: string): number {
  const month = months.findIndex((forms) => isPrefixOfForm(forms, word));
  return month < 0 ? months.findIndex((forms) => isContractionOfForm(forms, word)) : month;
}

function isPrefixOfForm(forms: readonly string[], word: string): boolean {
  return forms.some((form) => form.startsWith(word));
}

/** Returns whether a word abbreviates a month name by omitting letters, as Dutch `mrt` does for `maart`. */
function isContractionOfForm(forms: readonly string[], word: string): boolean {
  return forms.some((form) => form[0] === word[0] && containsSubsequence(form, word));
}

function containsSubsequence(form: string, word: string): boolean {
  let matched = 0;
  for (const letter of form) if (letter === word[matched]) matched++;
  return matched === word.length;
}

const languages = new Map<string, Language>();

function isForeign(language: Language | undefined): boolean {
  return language !== undefined && language !== languages.get('en');
}

function findLanguage(test: (language: Language) => boolean): Language | undefined {
  for (const name of LANGUAGES) {
    const language = languages.getOrInsertComputed(name, () => loadLanguage(name));
    if (test(language)) return language;
  }
  return undefined;
}

function loadLanguage(name: string): Language {
  const createFormatter = (options: Intl.DateTimeFormatOptions) => {
    const format = new Intl.DateTimeFormat(name, { ...options, timeZone: 'UTC' });
    return (month: number, hour = 0) => format.formatToParts(Date.UTC(2026, month, 1, hour));
  };
  const styles = (['short', 'long'] as const).map((month) => [
    createFormatter({ month }),
    createFormatter({ month, day: 'numeric' }),
  ]);
  const formatHour = createFormatter({ hour: 'numeric', hour12: true });
  return {
    // Some languages inflect a month name when it appears next to a day.
    months: ENGLISH_MONTH_ABBREVIATIONS.map((_, month) =>
      styles.flatMap(([alone, beside]) => [
        normalizeWord(Array.from(alone!(month), ({ value }) => value).join('')),
        normalizeWord(beside!(month).find(({ type }) => type === 'month')!.value),
      ]),
    ),
    halves: [9, 21].map((hour) => {
      const word = formatHour(0, hour).find(({ type }) => type === 'dayPeriod')!.value;
      const marker = word.replaceAll('.', String.raw`\.?`).replaceAll(/\s/g, String.raw`\s?`);
      return new RegExp(String.raw`(?:${marker}\s?(${TIME})|(${TIME})\s?${marker})(?!\p{L})`, 'iu');
    }),
  };
}
