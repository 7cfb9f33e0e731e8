/** Quotes the arguments of the commands that flatline prints for the user to paste into a shell. */

/**
 * Matches a word that no shell changes. PowerShell reads a comma as an array, a leading `@` as splatting, and
 * splits `-a.b` and `-a:b`.
 */
const PLAIN_WORD = /^(?!@|-[^-].*[.:])[\w@%+=:./-]+$/;

/** Matches what bash and PowerShell both expand between double quotes. The `$` of `crash$` is literal. */
const EXPANSION = /`|\$(?![)|]|$)/;

/** Matches what only bash changes between double quotes: quotes, escapes and references to its history. */
const SPECIAL_IN_BASH = /"|\\(?:[\\$]|$)|!(?![= ])/;

/** Matches a variable of cmd, which it expands even between double quotes. */
const CMD_VARIABLE = /%[a-z_][\w()]*(?::[^%]*)?%/i;

/** Matches what has no spelling that suits both shells of Windows. PowerShell knows typographic quotes. */
const DIFFERENT_ON_WINDOWS = /[“”„]|\\"/;

/** Matches the characters that could move the cursor, start a line or hide text. */
const CONTROL_CHARACTERS = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Quotes text as a single argument that bash, PowerShell and cmd read alike. If there is no such spelling,
 * the argument suits the shells of this machine.
 */
export function quoteShellArgument(text: string): string {
  return quoteForPlatform(text, process.platform);
}

/** Quotes text as `quoteShellArgument` does on `platform`. */
export function quoteForPlatform(text: string, platform: string): string {
  if (PLAIN_WORD.test(text) && !CMD_VARIABLE.test(text)) return text;
  const needsEscapes = [CONTROL_CHARACTERS, EXPANSION, CMD_VARIABLE, DIFFERENT_ON_WINDOWS].some(
    (pattern) => text.search(pattern) >= 0,
  );
  if (platform === 'win32') return needsEscapes ? quoteForPowerShell(text) : quoteForWindows(text);
  return needsEscapes || SPECIAL_IN_BASH.test(text) ? quotePosixArgument(text) : `"${text}"`;
}

/** Quotes text as a single argument of a POSIX shell, on any platform. */
export function quotePosixArgument(text: string): string {
  // Write control characters as $'…' escapes, which Bash and Zsh understand. The command then stays on one
  // line and can be pasted.
  if (text.search(CONTROL_CHARACTERS) >= 0) {
    const escaped = text
      .replace(/['\\]/g, '\\$&')
      .replace(
        CONTROL_CHARACTERS,
        (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
      );
    return `$'${escaped}'`;
  }
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * Quotes text for both cmd and PowerShell. A final backslash is doubled, because a program that cmd starts
 * would read `\"` as a quote. PowerShell 7 passes both backslashes, which name the same directory.
 */
function quoteForWindows(text: string): string {
  return `"${text.replaceAll('"', '""').replace(/\\+$/, '$&$&')}"`;
}

/** Quotes text for PowerShell alone, which is the default shell of Windows. */
function quoteForPowerShell(text: string): string {
  if (text.search(CONTROL_CHARACTERS) < 0) return `'${text.replace(/['‘’‚‛]/g, '$&$&')}'`;
  const escaped = text
    .replace(/[`$"“”„]/g, '`$&')
    .replace(CONTROL_CHARACTERS, (character) => `$([char]${character.charCodeAt(0)})`);
  return `"${escaped}"`;
}
