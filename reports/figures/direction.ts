/**
 * Orders bidirectional text for drawing. Hebrew and Arabic run from right to left, but numbers within them
 * run from left to right.
 */

interface DirectionalRun {
  readonly text: string;
  readonly leftwards: boolean;
}

const RTL_LETTER = String.raw`\p{Script=Hebrew}\p{Script=Arabic}\p{Script=Syriac}\p{Script=Thaana}`;
/** Matches any sequence of characters that contains no left-to-right letter. */
const NO_LTR_LETTERS = String.raw`[${RTL_LETTER}\P{L}]*`;

/**
 * Matches a right-to-left run: from its first letter to its last letter, or to a trailing number or closing
 * bracket that belongs to the run.
 */
const RTL_RUN = new RegExp(
  String.raw`([${RTL_LETTER}](?:${NO_LTR_LETTERS}[${RTL_LETTER}\p{N}])?\p{M}*(?:(?<=[${RTL_LETTER}]${NO_LTR_LETTERS}\(${NO_LTR_LETTERS})\))?)`,
  'u',
);

const NUMBER = /(\p{N}+(?:[.,:/]\p{N}+)*)/u;

/**
 * Splits a line into runs of one direction, in visual order from the left. Follows Unicode’s bidirectional
 * rules for a left-to-right paragraph.
 */
export function splitIntoBidiRuns(line: string): DirectionalRun[] {
  const parts = line.split(RTL_RUN).flatMap((text, i): DirectionalRun[] => {
    if (i % 2 === 0) return [{ text, leftwards: false }];
    return text
      .split(NUMBER)
      .map((inner, j) => (j % 2 === 1 ? { text: inner, leftwards: false } : mirrorBrackets(inner)))
      .reverse();
  });
  return parts.filter(({ text }) => text !== '');
}

const BRACKET_PAIRS = '()[]{}<>«»';

/**
 * Returns a right-to-left run with its brackets mirrored, because there an opening bracket looks like a
 * closing bracket.
 */
function mirrorBrackets(text: string): DirectionalRun {
  const turned = text.replace(
    /[()[\]{}<>«»]/g,
    (bracket) => BRACKET_PAIRS[BRACKET_PAIRS.indexOf(bracket) ^ 1]!,
  );
  return { text: turned, leftwards: true };
}
