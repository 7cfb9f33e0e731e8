/**
 * The styles that only the run page needs. They are separate from ../style.ts, which every page of the
 * documentation site also includes.
 */
import { chartCss } from './chart-style.ts';
import { contentsCss } from './contents.ts';
import { overheadCss } from './overhead/style.ts';
import { rankingCss } from './ranking.ts';
import { responsiveTableCss } from './stacked.ts';

export const runPageCss: string = [chartCss, contentsCss, overheadCss, rankingCss, responsiveTableCss].join(
  '',
);
