/**
 * Loads the fonts for exported figures. The main font is Inter. Fonts installed on this machine supply the
 * characters that Inter lacks.
 */
import { readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Font } from 'fontkit';
import { homeFolder } from '../../harness/base/platform/user-folders.ts';

export const FONT_WEIGHTS = ['regular', 'bold'] as const;

export type FontWeight = (typeof FONT_WEIGHTS)[number];

const SOURCES: Readonly<Record<FontWeight, string>> = {
  regular: '400Regular/Inter_400Regular.ttf',
  bold: '600SemiBold/Inter_600SemiBold.ttf',
};

/**
 * Reads the subset of Inter that ships in the npm package. Falls back to the full font if the subset is
 * absent, as in a source checkout.
 */
export async function readBundledFont(weight: FontWeight): Promise<Buffer> {
  return readFile(new URL(`./${weight}.ttf`, import.meta.url)).catch(() => readFullInterFont(weight));
}

export async function readFullInterFont(weight: FontWeight): Promise<Buffer> {
  return readFile(new URL(import.meta.resolve(`@expo-google-fonts/inter/${SOURCES[weight]}`)));
}

/** A loaded font. `has` is the subset of the requested characters that the font can draw. */
export interface LoadedFontFace {
  readonly name: string;
  readonly font: Font;
  readonly has: ReadonlySet<string>;
}

/** The directories in which Linux, macOS and Windows keep fonts. */
const SYSTEM_FONT_FOLDERS: readonly string[] = [
  '/usr/share/fonts',
  '/usr/local/share/fonts',
  join(homeFolder(), '.local/share/fonts'),
  join(homeFolder(), '.fonts'),
  '/System/Library/Fonts',
  '/Library/Fonts',
  join(homeFolder(), 'Library/Fonts'),
  join(process.env['WINDIR'] ?? 'C:\\Windows', 'Fonts'),
  join(homeFolder(), 'AppData/Local/Microsoft/Windows/Fonts'),
];

/**
 * Returns the main font, followed by only those system fonts that are needed to draw the remaining
 * characters.
 * @param mainFont The file content of the main font, Inter.
 */
export async function loadFontsForCharacters(
  characters: ReadonlySet<string>,
  weight: FontWeight,
  mainFont: Buffer,
  folders = SYSTEM_FONT_FOLDERS,
): Promise<readonly [LoadedFontFace, ...LoadedFontFace[]]> {
  const { create } = await import('fontkit');
  const open = (content: Buffer, name: string): LoadedFontFace => {
    const opened = create(content);
    const font = 'fonts' in opened ? opened.fonts[0]! : opened;
    return { name, font, has: new Set([...characters].filter((character) => canDraw(font, character))) };
  };
  const faces: [LoadedFontFace, ...LoadedFontFace[]] = [open(mainFont, weight)];
  const missing = new Set([...characters].filter((character) => !faces[0].has.has(character)));
  for (const path of missing.size > 0 ? listFontFiles(folders, weight) : []) {
    try {
      const face = open(await readFile(path), `${weight}-${faces.length}`);
      if (![...missing].some((character) => face.has.has(character))) continue;
      faces.push(face);
      for (const character of face.has) missing.delete(character);
    } catch {
      // A font that is damaged or that the user may not read is skipped.
    }
    if (missing.size === 0) break;
  }
  return faces;
}

/**
 * Returns whether the font has an outline for the character. Having a glyph is not enough, because the glyph
 * may be empty or a bitmap emoji.
 */
function canDraw(font: Font, character: string): boolean {
  const code = character.codePointAt(0)!;
  return font.hasGlyphForCodePoint(code) && font.glyphForCodePoint(code).path.commands.length > 0;
}

/** Matches the LastResort font, which is skipped because it draws a placeholder box for every character. */
const PLACEHOLDER_FONT = /lastresort/i;
const LIKE_INTER = /sans|arial|segoe/i;
const UNLIKE_INTER = /italic|oblique|condensed|narrow|mono|serif|light|thin|black/i;

/**
 * Lists the font files in the directories, starting with those whose names suggest a style most like Inter.
 */
function listFontFiles(folders: readonly string[], weight: FontWeight): string[] {
  const scoreDissimilarity = (path: string): number => {
    const name = basename(path);
    const signs = [
      UNLIKE_INTER.test(name),
      !LIKE_INTER.test(name),
      /bold/i.test(name) !== (weight === 'bold'),
    ];
    return signs.reduce((sum, sign) => 2 * sum + Number(sign), 0);
  };
  return folders
    .flatMap(listFilesRecursively)
    .filter((path) => /\.(ttf|otf|ttc|otc)$/i.test(path) && !PLACEHOLDER_FONT.test(path))
    .sort((a, b) => scoreDissimilarity(a) - scoreDissimilarity(b) || (a < b ? -1 : 1));
}

function listFilesRecursively(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true }).map((name) => join(folder, String(name)));
  } catch {
    return [];
  }
}
