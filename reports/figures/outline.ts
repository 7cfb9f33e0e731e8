/** Replaces the text of an SVG chart with glyph outlines, because no font is installed on every machine. */
import { escapeControlCharacters } from '../../harness/base/util/escape.ts';
import { splitIntoBidiRuns } from './direction.ts';
import {
  FONT_WEIGHTS,
  type FontWeight,
  type LoadedFontFace,
  loadFontsForCharacters,
  readBundledFont,
} from './font.ts';

type Faces = readonly [LoadedFontFace, ...LoadedFontFace[]];

export interface TextOutlineOptions {
  /** Whether to convert only the text with characters that the bundled font, Inter, lacks. */
  readonly foreignOnly?: boolean;
  /**
   * Called with the characters that no installed font has, which are then drawn as boxes. Without this
   * callback, text with such characters stays text, and viewers show it in their own fonts.
   */
  readonly onMissing?: (letters: string) => void;
  /** The directories to search for fallback fonts (default: the system's font directories). */
  readonly folders?: readonly string[];
}

/** Matches a text element as Vega writes it, capturing the attributes and the content. */
const TEXT_ELEMENT = /<text([^>]*)>([^<]*)<\/text>/g;
const BOX = '□';

export async function convertSvgTextToOutlines(
  drawn: string,
  { foreignOnly = false, onMissing, folders }: TextOutlineOptions = {},
): Promise<string> {
  const svg = escapeControlCharacters(drawn);
  const texts = [...svg.matchAll(TEXT_ELEMENT)].map(([, attributes = '', escaped = '']) => ({
    weight: readFontWeight(attributes),
    text: unescapeXml(escaped),
  }));
  const faces = {} as Record<FontWeight, Faces>;
  for (const weight of FONT_WEIGHTS) {
    const textsOfWeight = texts.filter((text) => text.weight === weight);
    const letters = new Set([BOX, ...textsOfWeight.flatMap(({ text }) => listVisibleCharacters(text))]);
    faces[weight] = await loadFontsForCharacters(letters, weight, await readBundledFont(weight), folders);
  }
  const isMissing = (letter: string, weight: FontWeight): boolean =>
    faces[weight].every(({ has }) => !has.has(letter));
  const missing = texts.flatMap(({ text, weight }) =>
    listVisibleCharacters(text).filter((letter) => isMissing(letter, weight)),
  );
  if (missing.length > 0) onMissing?.([...new Set(missing)].join(''));
  // Each glyph is defined once and then referenced, because a figure has hundreds of characters.
  const outlines = new Map<string, string>();
  const outlined = svg.replace(TEXT_ELEMENT, (whole, attributes: string, escaped: string) => {
    const weight = readFontWeight(attributes);
    const text = unescapeXml(escaped);
    const letters = listVisibleCharacters(text);
    if (foreignOnly && letters.every((letter) => faces[weight][0].has.has(letter))) return whole;
    if (!onMissing && letters.some((letter) => isMissing(letter, weight))) return whole;
    return convertTextElement(text, attributes, faces[weight], outlines);
  });
  const paths = [...outlines].map(([id, path]) => `<path id="${id}" d="${path}"/>`);
  return outlined.replace(/^<svg[^>]*>/, (start) => `${start}<defs>${paths.join('')}</defs>`);
}

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

function unescapeXml(text: string): string {
  return text.replace(/&(\w+);/g, (entity, name: string) => ENTITIES[name] ?? entity);
}

function readAttribute(attributes: string, name: string): string {
  return new RegExp(` ${name}="([^"]*)"`).exec(attributes)?.[1] ?? '';
}

function readFontWeight(attributes: string): FontWeight {
  return Number(readAttribute(attributes, 'font-weight')) >= 600 ? 'bold' : 'regular';
}

/** Returns the visible characters of a text, without white space and ignorable code points. */
function listVisibleCharacters(text: string): string[] {
  return [...text].filter((letter) => !/[\s\p{Default_Ignorable_Code_Point}]/u.test(letter));
}

/** Converts one text element to an SVG group of glyph references, and adds any new glyphs to `outlines`. */
function convertTextElement(
  text: string,
  attributes: string,
  faces: Faces,
  outlines: Map<string, string>,
): string {
  const [{ font: inter }] = faces;
  const scale = Number.parseFloat(readAttribute(attributes, 'font-size')) / inter.unitsPerEm;
  let width = 0;
  const glyphs = splitIntoBidiRuns(text).flatMap(({ text: part, leftwards }) => {
    const runs = splitByFont(part, faces);
    return (leftwards ? runs.reverse() : runs).flatMap(({ face: { name, font }, text: run }) => {
      const size = inter.unitsPerEm / font.unitsPerEm;
      const laidOut = font.layout(run, undefined, null, null, leftwards ? 'rtl' : null);
      return laidOut.glyphs.map(({ id, path }, i) => {
        const { xOffset, yOffset, xAdvance } = laidOut.positions[i]!;
        const key = `${name}-${id}`;
        outlines.getOrInsertComputed(key, () => (size === 1 ? path : path.scale(size)).toSVG());
        const place = { key, x: width + size * xOffset, y: Math.round(size * yOffset) };
        width += size * xAdvance;
        return place;
      });
    });
  });
  const start = { middle: -width / 2, end: -width }[readAttribute(attributes, 'text-anchor')] ?? 0;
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

/**
 * Splits a text into pieces that each use one font. A word keeps a single font if possible, because in
 * scripts such as Arabic its letters are joined.
 */
function splitByFont(text: string, faces: Faces): { readonly face: LoadedFontFace; text: string }[] {
  const runs: { readonly face: LoadedFontFace; text: string }[] = [];
  const add = (part: string, face: LoadedFontFace): void => {
    const last = runs.at(-1);
    if (last?.face === face) last.text += part;
    else runs.push({ face, text: part });
  };
  const findFace = (part: string): LoadedFontFace | undefined =>
    faces.find(({ has }) => listVisibleCharacters(part).every((letter) => has.has(letter)));
  for (const word of text.split(/(?<=\s)/)) {
    const face = findFace(word);
    if (face) add(word, face);
    else for (const letter of word) add(findFace(letter) ? letter : BOX, findFace(letter) ?? faces[0]);
  }
  return runs;
}
