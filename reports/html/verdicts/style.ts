/** The styles of the page of a connection run or a chaos run. */
import { responsiveTableCss } from '../run/stacked.ts';

export const verdictPageCss: string = `${responsiveTableCss}
main.verdicts{padding-bottom:24px}
.verdicts h1{padding-top:20px;font-size:clamp(22px,2.6vw,30px);max-width:none}
.verdicts>section:not(.failures){padding-top:44px}.verdicts>section>h2{font-size:20px}
.verdicts>.remarks{margin-top:16px}.remarks ul{padding-left:20px;margin-top:12px}.remarks li{overflow-wrap:anywhere}
.verdicts section>.scroll{margin-top:12px}.verdicts .figures small{display:inline;margin-left:4px}
.tiles{list-style:none;display:grid;grid-template-columns:repeat(auto-fill,minmax(min(100%,250px),1fr));gap:10px;margin-top:16px}
.tiles li{position:relative;display:grid;grid-template-columns:minmax(0,1fr) auto;gap:2px 8px;align-content:start;align-items:start;padding:10px 12px;border:1px solid var(--line);border-radius:8px;overflow-wrap:anywhere}
.tiles a,.tiles b{color:inherit;font-weight:600;font-size:15px;text-decoration:none}.tiles a::after{content:"";position:absolute;inset:0}
.tiles li:has(a:hover){border-color:var(--mute)}
.tiles p{grid-column:1/-1;color:var(--soft);font-size:13px;line-height:1.4}.tiles .reason{color:var(--text);font-weight:550;margin-top:4px}
.tiles .tile-fail,.tiles .tile-invalid{border-color:var(--red);background:var(--red-strip)}.tiles .tile-warning,.tiles .tile-inconclusive{border-color:var(--amber)}
.tiles .badge.pass{background:none;color:var(--green);padding:0}
.verdicts strong.pass{color:var(--green)}.verdicts strong.fail{color:var(--red)}
@media (max-width:680px){.verdicts .figures th,.verdicts .figures td{padding:5px}.verdicts .figures{font-size:13px}.verdicts .figures .words{min-width:0}main.verdicts .figures tbody th{white-space:normal}}
`;
