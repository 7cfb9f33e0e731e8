import { expect, test } from 'vitest';
import type { Figures } from '../../harness/base/result/row.ts';
import { requireFigureMetric } from './measures.ts';
import type { FigurePanelData } from './plots.ts';
import { renderLatexTable } from './table.ts';

const settings: FigurePanelData['settings'] = [1, 8].map((threshold) => ({
  label: `phi minStd=10ms threshold=${threshold}`,
  detector: 'phi',
  plain: 'phi',
  title: 'φ accrual (normal)',
  isChosen: false,
  figures: {
    slowest: 900 * threshold,
    unnoticed: 0,
    perHour: { value: 8 - threshold, low: 0, high: 9 },
  } as Figures,
  metrics: {
    detection_time_p50: { value: 100 * threshold, low: 90 * threshold, high: null },
    query_accuracy: { value: 0.9, low: 0.8, high: 0.95 },
  },
}));
const plot: FigurePanelData = { title: '', crashes: 1234, observedTime: 7_200_000, settings };

/** Returns the cells of each table line, without font commands. */
function linesOf(text: string): string[][] {
  const plain = text.replace(/\\(textbf|scriptsize|itshape)\b ?|\\multicolumn\{\d\}\{[^}]*\}+|[{}]/g, '');
  return plain
    .split('\n')
    .filter((line) => line.includes('&'))
    .map((line) =>
      line
        .replace(/ \\\\.*/, '')
        .split('&')
        .map((cell) => cell.trim()),
    );
}

test('each setting has its figures, and their intervals below', () => {
  const text = renderLatexTable([plot], [], [], 'column');
  expect(linesOf(text).slice(-4)).toEqual([
    ['minStd=10ms,', '100', '900', '7'],
    ['threshold=1', '$\\ge$\\,90', '', '0--9'],
    ['minStd=10ms,', '800', '7200', '0'],
    ['threshold=8', '$\\ge$\\,720', '', '$\\le$\\,9'],
  ]);
  expect(text).toContain('$\\varphi$ accrual (normal)');
  expect(text).toContain('1,234 crashes, 2 h');
  expect(text).toContain('{@{}lrrr@{}}');
});

test('missed crashes have a column, and metrics can be chosen', () => {
  const [configuration] = settings;
  const missing = { ...configuration!, figures: { ...configuration!.figures, unnoticed: 2 } };
  expect(linesOf(renderLatexTable([{ ...plot, settings: [missing] }], [], [], 'column')).at(-2)).toEqual([
    'φ accrual (normal),'.replace('φ', '$\\varphi$'),
    '100',
    '–'.replace('–', '--'),
    '7',
    '2',
  ]);
  const chosen = renderLatexTable([plot], [requireFigureMetric('query_accuracy')], [], 'column');
  expect(linesOf(chosen).slice(-2)).toEqual([
    ['minStd=10ms,', '90'],
    ['threshold=8', '80--95'],
  ]);
});

test('networks are side by side as far as the size allows', () => {
  const several = ['lossy_link', 'b', 'c'].map((title) => ({ ...plot, title }));
  const columnsIn = (text: string): number => /\{@\{\}l(r+)@/.exec(text)![1]!.length;
  const narrow = renderLatexTable(several, [], [], 'column');
  const wide = renderLatexTable(several, [], [], 'page');
  expect([columnsIn(narrow), columnsIn(wide)]).toEqual([3, 9]);
  expect(wide).toContain('lossy\\_link');
  expect(narrow.match(/threshold=8/g)).toHaveLength(3);
});

test('whoever is in front comes first, in bold', () => {
  const mine = { ...settings[0]!, label: 'mine', detector: 'mine', title: 'mine' };
  const text = renderLatexTable([{ ...plot, settings: [...settings, mine] }], [], ['mine'], 'column');
  expect(text.indexOf('\\textbf{mine}')).toBeGreaterThan(0);
  expect(text.indexOf('\\textbf{mine}')).toBeLessThan(text.indexOf('threshold=1'));
});

test('names of users are no commands, and letters that LaTeX lacks are named', () => {
  const named = settings.map((configuration, i) => ({
    ...configuration,
    label: `детектор 检测 [x]=${i}%`,
    detector: 'детектор 检测',
    title: 'детектор \u001b检测',
  }));
  const text = renderLatexTable([{ ...plot, settings: named }], [], [], 'column');
  expect(text).toContain('детектор \\textbackslash{}u001b检测}');
  expect(text).toMatch(/^% .* characters such as д: use LuaLaTeX/m);
  expect(text).toContain('\n{[}x]=0\\% &');
  expect(renderLatexTable([plot], [], [], 'column')).not.toContain('LuaLaTeX');
});
