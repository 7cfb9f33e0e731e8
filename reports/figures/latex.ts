/** Escapes user-supplied text for LaTeX. */
import { escapeControlCharacters } from '../../harness/base/util/escape.ts';

/**
 * The LaTeX replacements of special characters. Without extra packages, LaTeX has no glyph for some of them.
 */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '<': '\\textless{}',
  '>': '\\textgreater{}',
  '|': '\\textbar{}',
  '"': "''",
  // After the `\\` that ends a table row, LaTeX would read a bare bracket as the start of a length.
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
