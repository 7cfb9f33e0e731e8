/** Finds the signs of a check's outcome in free text, such as `is UP`, `503` or `12 ms`. */
import { parseCellNumber } from '../cell-values.ts';

/**
 * `answered` means that the line has only a latency, and `one` and `zero` only a digit. What these mean depends
 * on the rest of the log.
 */
export type CheckOutcome = 'up' | 'down' | 'answered' | 'one' | 'zero' | 'unclear';

/**
 * The signs of an outcome, strongest first. The notice of a recovery may mention the failure before it, and a
 * script's own verdict counts for more than the HTTP status that it quotes.
 */
const STRENGTHS = ['recovery', 'word', 'code', 'hint'] as const;
export type OutcomeSigns = Record<(typeof STRENGTHS)[number], Set<CheckOutcome>>;

const UP_WORDS =
  'up|ok|okay|success|successful(?:ly)?|succeeded|alive|healthy|online|pass(?:ed|ing)?|reachable|available|accessible|connected|running|responding|working|active|operational|good|pong|restored|erfolgreich|erreichbar|éxito|exitoso|succès|sucesso|успешно';
const DOWN_WORDS = [
  String.raw`(?:not|never|no longer|nicht|\w+n't)[ _-](?:\w+ ){0,2}?(?:${UP_WORDS}|ready|reached|respond)`,
  'no (?:reply|response|answer|route|internet|connection|connectivity|network)',
  "(?:can|could) ?(?:not|n?'t)|unable|down|n?ko|nok|fail(?:ed|ure|ing)?|error|err|timed?[ _-]?out",
  'un(?:reachable|available|healthy|responsive|successful)|inaccessible|inactive|dead|offline|outage|lost',
  'refused|disconnected|fehler|fehlgeschlagen|échec|falha|fallo|ошибка',
].join('|');
const asWords = (words: string, symbols: string): RegExp =>
  new RegExp(String.raw`(?<![\p{L}\d]|[\p{L}\d]-)(?:${words})(?![\p{L}\d]|-\p{L})|${symbols}`, 'giu');
const UP = asWords(UP_WORDS, '[✓✔✅🟢]|成功|正常');
const DOWN = asWords(DOWN_WORDS, '[✗✘❌🔴]|失败|失敗|超时');
const RECOVERY =
  /(?<!\b(?:not|is down|until|waiting|when|if)\b.{0,80})\b(?:is back up|back online|(?:is|are) up again)\b/gi;
/** Matches a failure word that reports no failure, as in `0 errors`, `no timeout` or `failed probes: 0`. */
const NO_FAILURE =
  /(?<![\w.=:] ?)(?:0|no|without) (?:errors?|failures?|failed|lost|timeouts?)\b|\b(?:failed|lost) \p{L}+s: 0(?![\w.])/giu;
const EXIT_CODE = /\b(?:exit(?:ed)?(?: with)?(?: code| status)?|return code|rc):? (\d+)\b/gi;
const LOSS = /(\d+(?:\.\d+)?) ?% (?:packet )?los[st]/gi;
const LATENCY = /(?<![\w.-])(\d+(?:[.,]\d+)? ?(?:ms|s|secs?|seconds)\b|\d+\.\d+(?![\w.]))/gi;
/** Only common codes count, because a bare number may as well be a latency. curl writes 000 for no response. */
const HTTP_CODE =
  /(?<![\w./-])(?:(?<up>20[0-46]|30[1-478])|(?<down>000|50[0234]|52[0-6]|530)|[45]\d\d)(?![\w.%])/g;
const BOOLEAN = /(?<![\p{L}\d])(?:(?<up>true|yes)|false|no(?! \p{L}))(?![\p{L}\d])/giu;

/** Stands in the text for a sign that has been counted. */
export const STATUS_MARK = '\u0001';

export function createOutcomeSigns(): OutcomeSigns {
  return { recovery: new Set(), word: new Set(), code: new Set(), hint: new Set() };
}

/** Returns the outcome that the strongest signs agree on, or undefined if there are none. */
export function decideOutcome(signs: OutcomeSigns): CheckOutcome | undefined {
  const outcomes = STRENGTHS.map((strength) => signs[strength]).find(({ size }) => size > 0);
  if (!outcomes) return undefined;
  return outcomes.size === 1 ? [...outcomes][0] : 'unclear';
}

export function isSuccessWord(word: string): boolean {
  return word.replace(UP, '') === '';
}

export function addLossSign(percent: number, signs: OutcomeSigns): void {
  if (percent >= 100) signs.word.add('down');
  else signs.hint.add('answered');
}

/** Adds the signs in free text, and returns the text with a mark in place of each. */
export function addProseSigns(text: string, signs: OutcomeSigns): string {
  let rest = text.replaceAll(NO_FAILURE, ' ');
  const take = (pattern: RegExp, read: (match: RegExpExecArray) => void): void => {
    for (const match of rest.matchAll(pattern)) read(match);
    rest = rest.replaceAll(pattern, STATUS_MARK);
  };
  take(LOSS, ([, percent]) => addLossSign(Number(percent), signs));
  take(EXIT_CODE, ([, code]) => signs.code.add(Number(code) === 0 ? 'up' : 'down'));
  take(RECOVERY, () => signs.recovery.add('up'));
  take(DOWN, () => signs.word.add('down'));
  take(UP, () => signs.word.add('up'));
  take(LATENCY, ([, time]) => signs.hint.add(parseCellNumber(time!) === 0 ? 'unclear' : 'answered'));
  take(HTTP_CODE, ({ groups }) =>
    signs.code.add(groups!['up'] ? 'up' : groups!['down'] ? 'down' : 'unclear'),
  );
  take(BOOLEAN, ({ groups }) => signs.code.add(groups!['up'] ? 'up' : 'down'));
  const digit = /(?:^|[\s,;:|=])([01])\s*$/.exec(rest)?.[1];
  if (digit !== undefined && !/\d/.test(rest.replace(/[01]\s*$/, '').replaceAll(/\p{L}[\p{L}\d-]*/gu, '')))
    signs.code.add(digit === '1' ? 'one' : 'zero');
  return rest;
}
