/**
 * The styles that only reports need. They are separate from ../style.ts, which every page of the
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

/** A page of sections, such as that of `tune`, has the type scale, the chart and the ranking of a run. */
export const sectionsPageCss: string = `${chartCss}${rankingCss}${responsiveTableCss}
.sections>section{padding-top:36px}.sections>h1+section:not(:has(>h2)),.sections>h1+nav+section:not(:has(>h2)){padding-top:0}
.sections>section>p{font-size:15px;line-height:1.4}.sections>section>.aside,.sections>h1+section>.aside:first-child{font-size:13px;max-width:none}
.sections h2{font-size:18px}.sections>section>:is(figure,.scroll){margin-top:12px}.sections>.more{padding-top:20px}
.best{color:var(--go)}`;
