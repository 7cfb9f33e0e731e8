/**
 * The figures, formats and sizes that `flatline report --figure` supports, with descriptions for its help
 * text.
 */

export const FIGURE_DESCRIPTIONS = {
  tradeoff: 'detection time against false positives',
  frontier: 'detection time against traffic',
  detection: 'share of crashes detected over time',
  timeline: 'faults, heartbeats and suspicions of a trial',
  cost: 'CPU time, memory and traffic of a live run',
} as const;

export type FigureName = keyof typeof FIGURE_DESCRIPTIONS;

export const FIGURE_FORMATS = ['svg', 'pdf', 'png', 'tex', 'bib'] as const;

export type FigureFormat = (typeof FIGURE_FORMATS)[number];

export const FIGURE_SIZES = {
  column: { millimetres: 85, description: '85 mm, for one column of a paper' },
  page: { millimetres: 170, description: '170 mm, for the full page width' },
  web: { millimetres: undefined, description: '860 px, follows the reader’s light or dark theme' },
} as const;

export type FigureSize = keyof typeof FIGURE_SIZES;
