/** `flatline report --figure`: writes a figure for a paper or slides. */
import { existsSync } from 'node:fs';
import { basename, dirname, extname } from 'node:path';
import { drawRunFigures, drawTuneResultFigures } from '../../../reports/figures/index.ts';
import {
  FIGURE_FORMATS,
  type FigureFormat,
  type FigureName,
  type FigureSize,
} from '../../../reports/figures/list.ts';
import type { Result } from '../../base/result.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';
import type { CurveResult } from '../../judge/tuning/result.ts';

/**
 * A result that figures can be drawn from: a run, or the trade-off curves that `flatline tune` computed from
 * traces.
 */
export type DrawableResult = Result | Pick<CurveResult, 'traces' | 'flatline'>;

export interface FigureFlags {
  readonly figure: FigureName;
  readonly format?: FigureFormat | undefined;
  readonly size?: FigureSize | undefined;
  readonly scenario?: readonly string[] | undefined;
  readonly highlight?: readonly string[] | undefined;
  readonly metric?: readonly string[] | undefined;
  /** The output directory, or a file such as `figures/crash.pdf`. Default: the current directory. */
  readonly out?: string | undefined;
}

/**
 * Draws and writes the figures, and returns their paths. Figures go to the current directory by default,
 * because the directories of old runs are deleted.
 * @param warn Called if no installed font has glyphs for some characters.
 */
export async function saveFigures(
  result: DrawableResult,
  { figure, format, size = 'column', out = '.', ...options }: FigureFlags,
  warn: (warning: { readonly message: string; readonly where: string }) => void = () => undefined,
): Promise<string[]> {
  const extension = extname(out).slice(1).toLowerCase();
  const extensionFormat = FIGURE_FORMATS.find((knownFormat) => extension === knownFormat);
  if (!extensionFormat && /^[a-z]{3,4}$/.test(extension) && !existsSync(out))
    throw new FlatlineError('invalid-value', `flatline cannot write ${extension} files`, {
      where: 'flag --out',
      fix: `use ${FIGURE_FORMATS.map((knownFormat) => `.${knownFormat}`).join(', ')}, or an existing directory`,
    });
  if (extensionFormat && format && extensionFormat !== format)
    throw new FlatlineError(
      'conflicting-options',
      `the extension of ${out} does not match --format ${format}`,
      {
        where: 'flag --format',
        fix: 'remove --format, because the file extension selects the format',
      },
    );
  const missingGlyphs = new Set<string>();
  const onMissing = (letters: string): void => [...letters].forEach((letter) => missingGlyphs.add(letter));
  const chosen = extensionFormat ?? format ?? 'svg';
  const { scenario: scenarios, highlight, metric: metrics } = options;
  const request = { figure, format: chosen, size, scenarios, highlight, metrics, onMissing };
  const files = await ('traces' in result
    ? drawTuneResultFigures(result, request)
    : drawRunFigures(result, request));
  if (missingGlyphs.size > 0)
    warn({
      message: `no installed font has glyphs for ${[...missingGlyphs].join('')}, so the figure shows empty boxes. Install a font such as Noto Sans, or write an SVG, which uses the reader’s fonts`,
      where: `flag --format ${chosen}`,
    });
  if (!extensionFormat) return writeFilesAtomically(out, files);
  const [content, ...more] = Object.values(files);
  if (more.length > 0)
    throw new FlatlineError('conflicting-options', `--figure ${figure} writes one file per scenario`, {
      where: 'flag --out',
      fix: 'pass a directory, or select one scenario with --scenario',
    });
  return writeFilesAtomically(dirname(out), { [basename(out)]: content! });
}
