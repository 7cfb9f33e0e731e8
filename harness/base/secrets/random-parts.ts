/** Recognises keys by their look, as in `wss://host/v3/KEY`. All limits here are judgement calls. */

/** The alphabets of hex, UUIDs and Base64, without the slash that separates the parts of a path. */
const LONG_TOKEN = /[\w+-]{16,}/g;
const LONG_ALPHANUMERIC_RUN = /[a-z\d]{16,}/gi;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** Matches between a letter and a digit, and where a word of camel case begins. */
const WORD_BOUNDARY = /(?<=\d)(?=[A-Za-z])|(?<=[A-Za-z])(?=\d)|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g;
/** Random Base64 has a boundary at about every second character, and a name far fewer. */
const MIN_BOUNDARIES_PER_CHARACTER = 0.25;
const MIN_BOUNDARIES = 6;
/**
 * Each pattern tells a key from a name such as `mystorageaccount01`: only hex digits, two separate numbers, a
 * long number, or too many consonants in a row to pronounce.
 */
const SIGNS_OF_A_KEY = [/^[\da-f]+$/i, /\d\D+\d/, /\d{5}/, /[b-df-hj-np-tv-xz]{7}/i];

export function findRandomParts(value: string): string[] {
  return (value.match(LONG_TOKEN) ?? []).flatMap((token) => {
    const runs = (token.match(LONG_ALPHANUMERIC_RUN) ?? []).filter(isRandomRun);
    const parts = [...runs, ...(token.match(UUID) ?? [])];
    return [...new Set(hasManyBoundaries(token) ? [token, ...parts] : parts)];
  });
}

function isRandomRun(run: string): boolean {
  return /\D/.test(run) && (hasManyBoundaries(run) || SIGNS_OF_A_KEY.some((sign) => sign.test(run)));
}

function hasManyBoundaries(text: string): boolean {
  const count = text.match(WORD_BOUNDARY)?.length ?? 0;
  return count >= Math.max(MIN_BOUNDARIES, MIN_BOUNDARIES_PER_CHARACTER * text.length);
}
