import { defineReporter } from './define.ts';
import { renderSvgFigure } from './figures/formats.ts';

/**
 * Writes the charts of `flatline tune` as SVG files. Charts of runs are exported with `flatline report
 * --figure` instead.
 */
export default defineReporter({
  async render({ sections }) {
    const files: Record<string, string> = {};
    for (const block of sections.flatMap(({ blocks }) => blocks)) {
      const spec = block.kind === 'chart' && block.file !== undefined && block.spec();
      if (spec) files[`${block.file}.svg`] = await renderSvgFigure(spec, 'web');
    }
    return files;
  },
});
