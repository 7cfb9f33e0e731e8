/** Hides secrets in what users type and in what their programs print, because reports get shared. */
import { FlatlineError } from '../util/errors.ts';
import { decodeLoginPart } from './address.ts';
import { findSecrets, SECRET_NAME, type SecretRange, SWITCH } from './find.ts';

export type HideSecrets = (text: string) => string;

const HIDDEN = '•••';
/** Shorter values occur by chance: such a secret is hidden only as a whole word, and such a variable not at all. */
const MIN_DISTINCTIVE_LENGTH = 5;
const MIN_FRAGMENT_LENGTH = 3;
/** More than any truncated line has. */
const MAX_TRUNCATED_LENGTH = 1000;
/** A shell or a URL parser cuts a password at these characters, and then quotes a fragment in its error. */
const SEPARATORS = /[\s@/?#:&;|<>()'"`$\\,]+/;

/**
 * @param typed addresses and shell commands
 * @param env the values of variables with names such as `…_PASSWORD` are secrets too
 * @returns a function that hides these secrets in any text, and all others that it recognises there
 */
export function secretHider(
  typed: readonly string[],
  env: Readonly<Record<string, string | undefined>> = {},
): HideSecrets {
  const passwords = typed.flatMap((text) =>
    findSecrets(text).flatMap(({ start, end, value }) => [
      text.slice(start, end),
      value,
      decodeLoginPart(value),
    ]),
  );
  const variables = Object.entries(env).flatMap(([name, value = '']) =>
    SECRET_NAME.test(name) && value.length >= MIN_DISTINCTIVE_LENGTH && !SWITCH.test(value) ? [value] : [],
  );
  // with postgres://postgres:postgres@db, hiding the word everywhere would give the password away
  const publicNames = typed.flatMap((text) =>
    [...text.matchAll(/(?<![\w-])([\w-]+):\/\/([^\s/@:]*):/g)].flatMap(([, scheme, user]) => [scheme, user]),
  );
  const longestFirst = (texts: readonly string[]): string[] =>
    [...new Set(texts)]
      .filter((text) => text !== '' && !publicNames.includes(text))
      .sort((a, b) => b.length - a.length);
  const secrets = longestFirst([...passwords, ...variables].flatMap(listSpellings));
  const distinctive = secrets.filter(({ length }) => length >= MIN_DISTINCTIVE_LENGTH);
  const wholeWords = longestFirst([
    ...secrets.filter((secret) => secret.length < MIN_DISTINCTIVE_LENGTH && /[\p{L}\p{N}]{2}/u.test(secret)),
    ...passwords
      .flatMap((password) => password.split(SEPARATORS))
      .filter(({ length }) => length >= MIN_FRAGMENT_LENGTH),
  ]);
  return (text) => {
    const ranges = [
      ...findSecrets(text),
      ...distinctive.flatMap((secret) => [...findOccurrences(text, secret), ...findTruncated(text, secret)]),
      ...wholeWords.flatMap((word) => findWholeWords(text, word)),
    ];
    return replaceRanges(text, ranges);
  };
}

/** The same error without secrets. An unexpected error keeps its stack, but not its cause. */
export function hideInError<Thrown>(error: Thrown, hide: HideSecrets): Thrown {
  if (error instanceof FlatlineError) {
    const { code, message, where, fix } = error;
    return new FlatlineError(code, hide(message), { where, fix }) as Thrown;
  }
  if (error instanceof Error && !(error instanceof DOMException)) {
    error.message = hide(error.message);
    if (error.stack !== undefined) error.stack = hide(error.stack);
  }
  return error;
}

/** Programs repeat a secret as it is, trimmed, in a URL, or in a JSON string. */
function listSpellings(secret: string): string[] {
  return [
    secret,
    secret.trim(),
    encodeURIComponent(secret.toWellFormed()),
    JSON.stringify(secret).slice(1, -1),
  ];
}

function findOccurrences(text: string, secret: string): SecretRange[] {
  const ranges: SecretRange[] = [];
  for (let start = text.indexOf(secret); start >= 0; start = text.indexOf(secret, start + secret.length))
    ranges.push({ start, end: start + secret.length });
  return ranges;
}

/** Ignores the case of ASCII letters, because URL parsers put what they take for a host name in lower case. */
function findWholeWords(text: string, word: string): SecretRange[] {
  const lowerCase = (mixed: string): string => mixed.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const isWordCharacter = (index: number): boolean => /[\p{L}\p{N}]/u.test(text[index] ?? '');
  return findOccurrences(lowerCase(text), lowerCase(word)).filter(
    ({ start, end }) => !isWordCharacter(start - 1) && !isWordCharacter(end),
  );
}

/** The start of the secret at the end of the text: long lines of program output are truncated before they get here. */
function findTruncated(text: string, secret: string): SecretRange[] {
  const longest = Math.min(secret.length - 1, text.length, MAX_TRUNCATED_LENGTH);
  for (let length = longest; length >= MIN_DISTINCTIVE_LENGTH; length--)
    if (text.endsWith(secret.slice(0, length))) return [{ start: text.length - length, end: text.length }];
  return [];
}

/** Ranges that overlap or touch become one. */
function replaceRanges(text: string, ranges: readonly SecretRange[]): string {
  let result = '';
  let hiddenUntil: number | undefined;
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    if (hiddenUntil === undefined || start > hiddenUntil) result += text.slice(hiddenUntil, start) + HIDDEN;
    hiddenUntil = Math.max(hiddenUntil ?? 0, end);
  }
  return result + text.slice(hiddenUntil);
}
