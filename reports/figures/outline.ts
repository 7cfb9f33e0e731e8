/** Replaces the text of a chart by outlines, since no font is installed everywhere. */
import { withoutControls } from '../../harness/base/util/escape.ts';
import { partsFromLeft } from './direction.ts';
import { type Face, facesFor, readFont, type Weight, weights } from './font.ts';

type Faces = readonly [Face, ...Face[]];

export interface OutlineOptions {
  /** Only the text that Inter cannot show. */
  readonly foreignOnly?: boolean;
  /**
   * Hears of letters that no font of this machine has. They become boxes. Without it, text with such letters stays text, which readers
   * see in their own fonts.
   */
  readonly onMissing?: (letters: string) => void;
  /** Folders with fonts, instead of those of this machine. */
  readonly folders?: readonly string[];
}

/** What Vega writes. */
const TEXT = /<text([^>]*)>([^<]*)<\/text>/g;
const BOX = '□';

export async function outlineText(
  drawn: string,
  { foreignOnly = false, onMissing, folders }: OutlineOptions = {},
): Promise<string> {
  const svg = withoutControls(drawn);
  const texts = [...svg.matchAll(TEXT)].map(([, attributes = '', escaped = '']) => ({
    weight: weightOf(attributes),
    text: unescaped(escaped),
  }));
  const faces = {} as Record<Weight, Faces>;
  for (const weight of weights) {
    const own = texts.filter((text) => text.weight === weight);
    const letters = new Set([BOX, ...own.flatMap(({ text }) => lettersIn(text))]);
    faces[weight] = await facesFor(letters, weight, await readFont(weight), folders);
  }
  const isMissing = (letter: string, weight: Weight): boolean =>
    faces[weight].every(({ has }) => !has.has(letter));
  const missing = texts.flatMap(({ text, weight }) =>
    lettersIn(text).filter((letter) => isMissing(letter, weight)),
  );
  if (missing.length > 0) onMissing?.([...new Set(missing)].join(''));
  // each character is drawn once, because a figure has hundreds
  const outlines = new Map<string, string>();
  const outlined = svg.replace(TEXT, (whole, attributes: string, escaped: string) => {
    const weight = weightOf(attributes);
    const text = unescaped(escaped);
    const letters = lettersIn(text);
    if (foreignOnly && letters.every((letter) => faces[weight][0].has.has(letter))) return whole;
    if (!onMissing && letters.some((letter) => isMissing(letter, weight))) return whole;
    return outline(text, attributes, faces[weight], outlines);
  });
  const paths = [...outlines].map(([id, path]) => `<path id="${id}" d="${path}"/>`);
  return outlined.replace(/^<svg[^>]*>/, (start) => `${start}<defs>${paths.join('')}</defs>`);
}

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

function unescaped(text: string): string {
  return text.replace(/&(\w+);/g, (entity, name: string) => ENTITIES[name] ?? entity);
}

function attributeOf(attributes: string, name: string): string {
  return new RegExp(` ${name}="([^"]*)"`).exec(attributes)?.[1] ?? '';
}

function weightOf(attributes: string): Weight {
  return Number(attributeOf(attributes, 'font-weight')) >= 600 ? 'bold' : 'regular';
}

/** What needs ink. */
function lettersIn(text: string): string[] {
  return [...text].filter((letter) => !/[\s\p{Default_Ignorable_Code_Point}]/u.test(letter));
}

/** Adds new characters to the outlines. */
function outline(text: string, attributes: string, faces: Faces, outlines: Map<string, string>): string {
  const [{ font: inter }] = faces;
  const scale = Number.parseFloat(attributeOf(attributes, 'font-size')) / inter.unitsPerEm;
  let width = 0;
  const glyphs = partsFromLeft(text).flatMap(({ text: part, leftwards }) => {
    const runs = runsIn(part, faces);
    return (leftwards ? runs.reverse() : runs).flatMap(({ face: { name, font }, text: run }) => {
      const size = inter.unitsPerEm / font.unitsPerEm;
      const laidOut = font.layout(run, undefined, null, null, leftwards ? 'rtl' : null);
      return laidOut.glyphs.map(({ id, path }, i) => {
        const { xOffset, yOffset, xAdvance } = laidOut.positions[i]!;
        const key = `${name}-${id}`;
        if (!outlines.has(key)) outlines.set(key, (size === 1 ? path : path.scale(size)).toSVG());
        const place = { key, x: width + size * xOffset, y: Math.round(size * yOffset) };
        width += size * xAdvance;
        return place;
      });
    });
  });
  const start = { middle: -width / 2, end: -width }[attributeOf(attributes, 'text-anchor')] ?? 0;
  const uses = glyphs.map(
    ({ key, x, y }) =>
      `<use xlink:href="#${key}" x="${Math.round(start + x)}"${y === 0 ? '' : ` y="${y}"`}/>`,
  );
  const kept = attributes
    .replace(/ (text-anchor|font-[a-z]+)="[^"]*"/g, '')
    .replace(
      / transform="([^"]*)"/,
      ` transform="$1 scale(${scale.toPrecision(4)},-${scale.toPrecision(4)})"`,
    )
    .replace(
      / stroke-width="([^"]*)"/,
      (_, stroke) => ` stroke-width="${Math.round(Number(stroke) / scale)}"`,
    );
  return `<g${kept}>${uses.join('')}</g>`;
}

/** The parts of a text that one font draws. A word has one font if possible, because letters of some scripts join. */
function runsIn(text: string, faces: Faces): { readonly face: Face; text: string }[] {
  const runs: { readonly face: Face; text: string }[] = [];
  const add = (part: string, face: Face): void => {
    const last = runs.at(-1);
    if (last?.face === face) last.text += part;
    else runs.push({ face, text: part });
  };
  const faceOf = (part: string): Face | undefined =>
    faces.find(({ has }) => lettersIn(part).every((letter) => has.has(letter)));
  for (const word of text.split(/(?<=\s)/)) {
    const face = faceOf(word);
    if (face) add(word, face);
    else for (const letter of word) add(faceOf(letter) ? letter : BOX, faceOf(letter) ?? faces[0]);
  }
  return runs;
}
