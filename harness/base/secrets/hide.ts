/** Redacts secrets from the user's commands and from all text of programs, because reports are often shared. */
import { FlatlineError } from '../util/errors.ts';
import { percentDecodeCredential } from './address.ts';
import { BOOLEAN_VALUE_PATTERN, findSecrets, isSecretName, type SecretRange } from './find.ts';
import { findSecretsInProgramText, type ProgramTextKind } from './find-in-program-text.ts';
import { isOrdinaryWord } from './ordinary-words.ts';
import { listProgramSecrets } from './program-secrets.ts';
import { findRandomParts } from './random-parts.ts';

export type SecretRedactor = (text: string) => string;

const REDACTED = '•••';
/**
 * The length from which a secret is redacted wherever it occurs. Shorter strings also occur by chance, so a
 * shorter password is redacted only as a whole word. A shorter value of an environment variable is not
 * redacted at all.
 */
const MIN_DISTINCTIVE_LENGTH = 5;
const MIN_FRAGMENT_LENGTH = 3;
/** A secret of several lines, such as a private key, is logged line by line. Shorter lines are its syntax. */
const MIN_SECRET_LINE_LENGTH = 16;
/** How many of the secrets that a text names are also looked for in the rest of it. Keeps the time linear. */
const MAX_REPEATED_SECRETS = 20;
/**
 * A line of output that was cut off may end with the first part of a secret. This is the longest such part to
 * look for, in characters. Lines are always cut to less than this length.
 */
const MAX_TRUNCATED_LENGTH = 1000;
/**
 * Matches the characters at which shells and URL parsers may split a password. Their error messages may then
 * quote a fragment of the password, which must be redacted too.
 */
const SEPARATORS = /[\s@/?#:&;|<>()'"`$\\,]+/;

/**
 * Creates a function that redacts secrets from any text. It redacts the secrets found in `typed` and `env`,
 * and anything else in the text that looks like a secret.
 * @param typed addresses and shell commands that may contain secrets
 * @param env environment variables. Values with names such as `…_PASSWORD` are secrets too.
 * @param kind what the texts are. A text from `typed` is always read as a command. Source code keeps its line
 * breaks.
 */
export function createSecretRedactor(
  typed: readonly string[],
  env: Readonly<Record<string, string | undefined>> = {},
  kind: 'command' | ProgramTextKind = 'command',
): SecretRedactor {
  const passwords = typed.flatMap((text) =>
    findSecrets(text).flatMap(({ start, end, value }) => [
      text.slice(start, end),
      value,
      percentDecodeCredential(value),
    ]),
  );
  const values = [
    ...Object.entries(env).flatMap(([name, value = '']) => (isSecretName(name) ? [value] : [])),
    ...(kind === 'command' ? [] : [...listProgramSecrets(), ...listKeysInUrls(env)]),
  ];
  const variables = values.flatMap((value) =>
    value.length >= MIN_DISTINCTIVE_LENGTH && !BOOLEAN_VALUE_PATTERN.test(value) && !isOrdinaryWord(value)
      ? [value, ...value.split(/\r?\n/).filter(({ length }) => length >= MIN_SECRET_LINE_LENGTH)]
      : [],
  );
  // Do not search for a password that equals the scheme or user name, as in postgres://postgres:postgres@db.
  // Redacting every "postgres" would reveal what the password is.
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
    const isCommand = kind === 'command' || typed.includes(text);
    const named = isCommand ? findSecrets(text) : findSecretsInProgramText(text, kind);
    const ranges = [
      ...named,
      ...(kind === 'output' && !isCommand ? findRepetitions(text, named) : []),
      ...distinctive.flatMap((secret) => [...findOccurrences(text, secret), ...findTruncated(text, secret)]),
      ...wholeWords.flatMap((word) => findWholeWords(text, word)),
    ];
    return replaceRanges(text, kind === 'source' ? splitAtLineBreaks(text, ranges) : ranges);
  };
}

/**
 * Finds the keys in inherited environment variables, because CI or a config file may set the variables of
 * `.env` before a program starts. Only URLs are searched: other values hold commit hashes and temporary
 * paths, which look random too.
 */
function listKeysInUrls(env: Readonly<Record<string, string | undefined>>): string[] {
  return Object.values(env).flatMap((value = '') =>
    /^(?!file:)[\w+]+:\/\//.test(value) ? findRandomParts(value) : [],
  );
}

/**
 * Returns the error with its secrets redacted. A `FlatlineError` is copied without its cause. Other errors
 * have their message and stack redacted in place.
 */
export function redactError<Thrown>(error: Thrown, hide: SecretRedactor): Thrown {
  if (typeof error === 'string') return hide(error) as Thrown;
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

/** Redacts an error that the user's code has thrown, or that quotes a program. */
export function redactProgramError<Thrown>(error: Thrown): Thrown {
  return redactError(error, createSecretRedactor([], process.env, 'output'));
}

/**
 * Finds the secrets of a text where it repeats them without their names. Plain words are left out: redacting
 * every "postgres" would garble the text and reveal the password.
 */
function findRepetitions(text: string, named: readonly SecretRange[]): SecretRange[] {
  const secrets = named
    .map(({ start, end }) => text.slice(start, end))
    .filter((secret) => secret.length >= MIN_DISTINCTIVE_LENGTH && !/^[a-z]+$/.test(secret));
  return [...new Set(secrets)]
    .slice(0, MAX_REPEATED_SECRETS)
    .flatMap((secret) => findOccurrences(text, secret));
}

function splitAtLineBreaks(text: string, ranges: readonly SecretRange[]): SecretRange[] {
  return ranges.flatMap(({ start, end }) =>
    [...text.slice(start, end).matchAll(/[^\n]+/g)].map(({ 0: line, index }) => ({
      start: start + index,
      end: start + index + line.length,
    })),
  );
}

/** Lists the forms in which programs echo a secret: verbatim, trimmed, URL-encoded and JSON-escaped. */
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

/**
 * Finds the occurrences of `word` as a whole word. Ignores ASCII case, because a URL parser that mistakes
 * part of a password for a host name converts it to lower case.
 */
function findWholeWords(text: string, word: string): SecretRange[] {
  const lowerCase = (mixed: string): string => mixed.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const isWordCharacter = (index: number): boolean => /[\p{L}\p{N}]/u.test(text[index] ?? '');
  return findOccurrences(lowerCase(text), lowerCase(word)).filter(
    ({ start, end }) => !isWordCharacter(start - 1) && !isWordCharacter(end),
  );
}

/**
 * Finds the beginning of a secret at the very end of the text. Long lines of program output are truncated
 * before they are redacted, and the cut may fall inside a secret.
 */
function findTruncated(text: string, secret: string): SecretRange[] {
  const longest = Math.min(secret.length - 1, text.length, MAX_TRUNCATED_LENGTH);
  for (let length = longest; length >= MIN_DISTINCTIVE_LENGTH; length--)
    if (text.endsWith(secret.slice(0, length))) return [{ start: text.length - length, end: text.length }];
  return [];
}

/** Replaces each range with the redaction mark. Overlapping or adjacent ranges get a single mark. */
function replaceRanges(text: string, ranges: readonly SecretRange[]): string {
  let result = '';
  let hiddenUntil: number | undefined;
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    if (hiddenUntil === undefined || start > hiddenUntil) result += text.slice(hiddenUntil, start) + REDACTED;
    hiddenUntil = Math.max(hiddenUntil ?? 0, end);
  }
  return result + text.slice(hiddenUntil);
}
