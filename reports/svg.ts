import { defineReporter } from './define.ts';
import { renderSvgFigure } from './figures/formats.ts';
import type { ReportSection } from './model.ts';

/**
 * Writes the charts of `flatline tune` as SVG files. Charts of runs are exported with `flatline report
 * --figure` instead.
 */
export default defineReporter({
  render: ({ sections }) => drawChartFiles(sections, (spec) => renderSvgFigure(spec, 'web')),
});

/** Returns the SVG of each chart that names a file, by file name. */
export async function drawChartFiles(
  sections: readonly ReportSection[],
  draw: (spec: object) => Promise<string>,
): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const block of sections.flatMap(({ blocks }) => blocks)) {
    const spec = block.kind === 'chart' && block.file !== undefined && block.spec();
    if (spec) files[`${block.file}.svg`] = await draw(spec);
  }
  return files;
}
