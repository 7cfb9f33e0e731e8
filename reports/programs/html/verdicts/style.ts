/** The styles of the page of a connection run or a chaos run. */
import { responsiveTableCss } from '../../../html/run/stacked.ts';

export const verdictPageCss: string = `${responsiveTableCss}
main.verdicts{padding-bottom:24px}
.verdicts h1{padding-top:20px;font-size:clamp(22px,2.6vw,30px);max-width:none}
.verdicts>section:not(.failures){padding-top:44px}.verdicts>section>h2{font-size:20px}
.verdicts>.remarks{margin-top:16px}.remarks ul{padding-left:20px;margin-top:12px}.remarks li{overflow-wrap:anywhere}
.verdicts section>.scroll{margin-top:12px}.verdicts .figures small{display:inline;margin-left:4px}
.result p{margin-top:6px;color:var(--soft)}.result b{white-space:nowrap}.result .skipped{font-weight:400}
.result:is(.fail,.invalid),.result :is(.fail,.invalid){color:var(--red)}.result.pass,.result .pass{color:var(--green)}
.result:is(.warning,.inconclusive),.result :is(.warning,.inconclusive){color:var(--amber)}
.scenarios{margin-top:12px;border-top:1px solid var(--line);font-size:14px}
:is(.scenario,.passes)>summary{display:grid;grid-template-columns:12px 120px 170px minmax(0,1fr) fit-content(240px);gap:0 10px;align-items:baseline;padding:8px 4px}
:is(.scenario,.passes)>summary::before{content:"▸"/""}:is(.scenario,.passes)[open]>summary::before{content:"▾"/""}
:is(.scenario,.passes)>summary:hover{background:var(--strip)}
.scenarios .badge{justify-self:start;font-size:12px;color:var(--paper)}.passes .scenario .badge{background:none;color:var(--green)}
.passes[open]{padding:0}.passes>.scenario{margin:0;border-top:1px solid var(--line)}.scenario>:not(summary){margin-left:26px}
.scenarios>ul{list-style:none;color:var(--soft);overflow-wrap:anywhere}.scenarios>ul>li{padding:8px 4px 8px 26px;border-bottom:1px solid var(--line)}
.times .facts div{display:flex;flex-wrap:wrap}
@media (max-width:859px){:is(.scenario,.passes)>summary{grid-template-columns:12px auto minmax(0,1fr)}.scenario :is(.about,.detection){grid-column:2/-1}}
.verdicts strong.pass{color:var(--green)}.verdicts strong.fail{color:var(--red)}
@media (max-width:680px){.verdicts .figures th,.verdicts .figures td{padding:5px}.verdicts .figures{font-size:13px}.verdicts .figures .words{min-width:0}main.verdicts .figures tbody th{white-space:normal}}
`;
