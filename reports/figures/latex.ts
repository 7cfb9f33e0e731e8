/** Text of users, for LaTeX. */
import { withoutControls } from '../../harness/base/util/escape.ts';

/** Without further packages, LaTeX has no letters for some of these. */
const LETTERS: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '<': '\\textless{}',
  '>': '\\textgreater{}',
  '|': '\\textbar{}',
  '"': "''",
  // after a line of a table, a bracket would be a length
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
  return withoutControls(text).replace(
    /[[{}$&#%_\\~^<>|"–›φκµ≤≥\n]/g,
    (letter) => LETTERS[letter] ?? `\\${letter}`,
  );
}

/** Beyond Latin and its punctuation. */
const FOREIGN = /[^\0-\u024f\u2000-\u206f]/u;

/** A letter that pdfLaTeX lacks; undefined if there is none. */
export function foreignLetter(escaped: string): string | undefined {
  return FOREIGN.exec(escaped)?.[0];
}
