/** The fonts of figures: Inter, then those of this machine for letters that it lacks. */
import { readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Font } from 'fontkit';
import { homeFolder } from '../../harness/base/util/host.ts';

export const weights = ['regular', 'bold'] as const;

export type Weight = (typeof weights)[number];

const SOURCES: Readonly<Record<Weight, string>> = {
  regular: '400Regular/Inter_400Regular.ttf',
  bold: '600SemiBold/Inter_600SemiBold.ttf',
};

/** The npm package has its own copy, with fewer characters. */
export async function readFont(weight: Weight): Promise<Buffer> {
  return readFile(new URL(`./${weight}.ttf`, import.meta.url)).catch(() => readWholeFont(weight));
}

export async function readWholeFont(weight: Weight): Promise<Buffer> {
  return readFile(new URL(import.meta.resolve(`@expo-google-fonts/inter/${SOURCES[weight]}`)));
}

/** A font, and which of the wanted letters it can draw. */
export interface Face {
  readonly name: string;
  readonly font: Font;
  readonly has: ReadonlySet<string>;
}

/** Where Linux, macOS and Windows keep fonts. */
const FOLDERS: readonly string[] = [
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
 * As few fonts as can draw these letters. The first one is that of figures.
 * @param own its content
 */
export async function facesFor(
  letters: ReadonlySet<string>,
  weight: Weight,
  own: Buffer,
  folders = FOLDERS,
): Promise<readonly [Face, ...Face[]]> {
  const { create } = await import('fontkit');
  const open = (content: Buffer, name: string): Face => {
    const opened = create(content);
    const font = 'fonts' in opened ? opened.fonts[0]! : opened;
    return { name, font, has: new Set([...letters].filter((letter) => canDraw(font, letter))) };
  };
  const faces: [Face, ...Face[]] = [open(own, weight)];
  const missing = new Set([...letters].filter((letter) => !faces[0].has.has(letter)));
  for (const path of missing.size > 0 ? fontsIn(folders, weight) : []) {
    try {
      const face = open(await readFile(path), `${weight}-${faces.length}`);
      if (![...missing].some((letter) => face.has.has(letter))) continue;
      faces.push(face);
      for (const letter of face.has) missing.delete(letter);
    } catch {
      // a damaged font, or one that others may not read
    }
    if (missing.size === 0) break;
  }
  return faces;
}

/** A font may have only pictures of emoji, or nothing. */
function canDraw(font: Font, letter: string): boolean {
  const code = letter.codePointAt(0)!;
  return font.hasGlyphForCodePoint(code) && font.glyphForCodePoint(code).path.commands.length > 0;
}

/** It has a box for every letter. */
const USELESS = /lastresort/i;
const LIKE_INTER = /sans|arial|segoe/i;
const UNLIKE_INTER = /italic|oblique|condensed|narrow|mono|serif|light|thin|black/i;

/** Those that look most like Inter first. */
function fontsIn(folders: readonly string[], weight: Weight): string[] {
  const differences = (path: string): number => {
    const name = basename(path);
    const signs = [
      UNLIKE_INTER.test(name),
      !LIKE_INTER.test(name),
      /bold/i.test(name) !== (weight === 'bold'),
    ];
    return signs.reduce((sum, sign) => 2 * sum + Number(sign), 0);
  };
  return folders
    .flatMap(filesIn)
    .filter((path) => /\.(ttf|otf|ttc|otc)$/i.test(path) && !USELESS.test(path))
    .sort((a, b) => differences(a) - differences(b) || (a < b ? -1 : 1));
}

function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true }).map((name) => join(folder, String(name)));
  } catch {
    return [];
  }
}
