/** Hides private keys in output that is read line by line, where only an earlier line says that a key follows. */

const KEY_BOUNDARY = /-----(BEGIN|END) [A-Z\d ]{0,20}PRIVATE KEY/g;
/** A line of a key can follow a prefix, such as a time. */
const ENCODED_RUN = /[A-Za-z\d+/]{16,}={0,2}/g;
/** The last line of a key can be as short as a word. */
const ENCODED_REMAINDER = /(?<!\S)(?:[A-Za-z\d+/=]{4}){1,4}(?=\r?$)/;
/** Ends a key whose last line never comes. An RSA key of 8192 bits has 100 lines. */
const MAX_KEY_LINES = 200;
const REDACTED = '•••';

/** Reads the lines of one program in order. Its other lines can come between those of a key, and stay readable. */
export class PrivateKeyMask {
  #remainingLines = 0;
  #followsKeyLine = false;

  apply(line: string): string {
    const masked = this.#remainingLines > 0 ? this.#maskLineInKey(line) : line;
    const boundary = [...line.matchAll(KEY_BOUNDARY)].at(-1)?.[1];
    if (boundary) this.#remainingLines = boundary === 'BEGIN' ? MAX_KEY_LINES : 0;
    return masked;
  }

  #maskLineInKey(line: string): string {
    this.#remainingLines--;
    const masked = line.replace(ENCODED_RUN, REDACTED);
    const mayBeRemainder = this.#followsKeyLine && masked === line;
    this.#followsKeyLine = masked !== line;
    return mayBeRemainder ? line.replace(ENCODED_REMAINDER, REDACTED) : masked;
  }
}
