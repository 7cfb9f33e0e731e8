/**
 * The styles that only reports need. They are separate from ../style.ts, which every page of the
 * documentation site also includes.
 */
import { chartCss } from './chart-style.ts';
import { checksCss } from './checks.ts';
import { contentsCss } from './contents.ts';
import { overheadCss } from './overhead/style.ts';
import { rankingCss } from './ranking.ts';
import { responsiveTableCss } from './stacked.ts';
import { timelineCss } from './timeline.ts';

export const runPageCss: string = [
  chartCss,
  contentsCss,
  overheadCss,
  rankingCss,
  responsiveTableCss,
  checksCss,
  timelineCss,
].join('');

/** A page of sections, such as that of `tune`, has the type scale, the chart and the ranking of a run. */
export const sectionsPageCss: string = `${chartCss}${rankingCss}${responsiveTableCss}
.sections figcaption{margin-bottom:8px}
.sections>section>p{max-width:46em}.sections>section>ul{margin-top:20px;padding-left:20px;max-width:46em}.sections>section>ul li+li{margin-top:4px}
.sections>section>.scroll+p{margin-top:20px}.sections>section>pre+.aside{margin-top:8px}
.sections section>pre{margin-top:12px}
.sections h1,.sections h1.long{font-size:clamp(20px,2.1vw,25px);line-height:1.18;max-width:none;padding-top:10px;text-wrap:pretty}
.sections>section{padding-top:36px}.sections>h1+section:not(:has(>h2)),.sections>h1+nav+section:not(:has(>h2)){padding-top:0}
.sections>section>p{font-size:15px;line-height:1.4}.sections>section>.aside,.sections>h1+section>.aside:first-child{font-size:13px;max-width:none}
.sections h2{font-size:18px}.sections>section>:is(figure,.scroll){margin-top:12px}.sections>.more{padding-top:20px}
.sections .facts+*{margin-top:12px}.sections>.more+.more{padding-top:0}.sections>.more+.more>details{margin-top:0}
.best{font-weight:700}.sections section>pre.copy{display:inline-block;vertical-align:top;min-width:min(100% - 32px,56em);max-width:calc(100% - 32px)}.sections pre+.copier{display:inline-block;margin:20px 0 0 4px;vertical-align:top}.figures:has(.current) th:first-child{padding-left:14px}
@media (max-width:680px){.sections .figures th,.sections .figures td{padding:5px 6px}.sections .figures{font-size:13px}.sections .figures thead th{font-size:12px}.sections .figures .words{min-width:0}}`;
