import subsetFont from 'subset-font';
import { expect, test } from 'vitest';
import { writeFilesAtomically } from '../../harness/base/util/files.ts';
import { createTestFolder } from '../../harness/dev/testing/projects.ts';
import { loadFontsForCharacters, readBundledFont } from './font.ts';
import { convertSvgTextToOutlines } from './outline.ts';

const svg = (text: string): string =>
  `<svg><text text-anchor="start" transform="translate(1,2)" font-size="11px">${text}</text></svg>`;

test('letters that the font of figures lacks come from a font of this machine', async () => {
  const inter = await readBundledFont('regular');
  const folder = createTestFolder();
  writeFilesAtomically(folder, { 'Damaged Sans.ttf': 'no font', 'deep/Whole Sans.ttf': inter });
  const own = await subsetFont(inter, 'abc', { targetFormat: 'truetype' });
  const faces = await loadFontsForCharacters(new Set('aбв测'), 'regular', own, [folder, `${folder}/missing`]);
  expect(faces.map(({ has }) => [...has].join(''))).toEqual(['a', 'aбв']);
});

test('letters that no font has are named and become boxes, or stay text for the fonts of readers', async () => {
  const missing: string[] = [];
  const onMissing = (letters: string) => void missing.push(letters);
  const boxes = await convertSvgTextToOutlines(svg('测试 a 测'), { onMissing, folders: [] });
  expect(missing).toEqual(['测试']);
  expect(boxes).not.toContain('<text');
  expect(boxes.match(/<use/g)).toHaveLength('□□ a □'.length);
  expect(await convertSvgTextToOutlines(svg('测试 a'), { folders: [] })).toContain('>测试 a</text>');
  expect(await convertSvgTextToOutlines(svg('δ &lt; ж'), { folders: [] })).not.toContain('<text');
});

test('a PDF keeps all text that its font has', async () => {
  const drawn = svg('phi').replace('</svg>', `${svg('测').replace(/<\/?svg>/g, '')}</svg>`);
  const mixed = await convertSvgTextToOutlines(drawn, {
    foreignOnly: true,
    onMissing: () => undefined,
    folders: [],
  });
  expect(mixed).toContain('>phi</text>');
  expect(mixed).not.toContain('测');
});
