/** Escapes user-supplied text for LaTeX. */
import { escapeControlCharacters } from '../../harness/base/util/escape.ts';

/**
 * The LaTeX replacements for characters that are special in LaTeX, or that it cannot print without extra
 * packages.
 */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '<': '\\textless{}',
  '>': '\\textgreater{}',
  '|': '\\textbar{}',
  '"': "''",
  // After the `\\` that ends a table row, LaTeX would read a bare `[` as the start of an optional argument.
  '[': '{[}',
  '–': '--',
  '›': '/',
  φ: '$\\varphi$',
  κ: '$\\kappa$',
  µ: '$\\mu$',
  '≤': '$\\le$\\,',
  '≥': '$\\ge$\\,',
  '\n': ' ',
};

export function escapeLatex(text: string): string {
  return escapeControlCharacters(text).replace(
    /[[{}$&#%_\\~^<>|"–›φκµ≤≥\n]/g,
    (letter) => REPLACEMENTS[letter] ?? `\\${letter}`,
  );
}

/** Matches a character outside the Latin and General Punctuation blocks of Unicode. */
const NON_LATIN_CHARACTER = /[^\0-\u024f\u2000-\u206f]/u;

/** Returns the first character that pdfLaTeX cannot typeset, or undefined if there is none. */
export function findNonLatinCharacter(escaped: string): string | undefined {
  return NON_LATIN_CHARACTER.exec(escaped)?.[0];
}
