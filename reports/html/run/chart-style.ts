/** Styles for the headline and the charts of the run page. */
import { RULED_OUT_OPACITY } from '../../charts/tradeoff/ruled-out.ts';

const headlineCss = `
main:has(.charts) h1{font-size:clamp(22px,2.4vw,30px);line-height:1.18;max-width:none;padding-top:20px;text-wrap:pretty}
main:has(.charts) h1.long{font-size:clamp(18px,1.9vw,22px)}
main:has(.charts) .lead{font-size:15px;line-height:1.4;margin-top:8px;max-width:none}
main:has(.charts) .stats{margin-top:18px}
.answer.gate h1{font-size:clamp(20px,2.1vw,25px);line-height:1.25;max-width:none;padding-top:20px}.checks+.timelines,.answer+.timelines{padding-top:0}
.choice .title{margin-top:10px;font-size:18px;line-height:1.25;font-weight:650;overflow-wrap:anywhere}.choice .aside{margin-top:4px}
.price{margin:12px 0 14px}.price .figures{margin:0}.price .figures :is(th,td){padding:4px 14px}.price .figures th:first-child{padding-left:8px}
.conditions{margin-top:8px;max-width:none;font-size:14px;line-height:1.4;color:var(--soft);overflow-wrap:anywhere}
.answer+.charts{padding-top:24px}.checks+.charts,.timelines+.charts,.ranking~.charts{padding-top:40px}
`;

const switchesCss = `
.switches{display:flex;flex-wrap:wrap;align-items:center;gap:6px 24px;font-size:14px}.answer>.switches{padding-top:16px}
.switches>div{display:flex;flex-wrap:wrap;align-items:center;gap:4px 10px}.switches details,.switches details[open]{margin:0;padding:0;border:0;overflow-wrap:anywhere}.switches summary{padding:0}.switches .unit{color:var(--soft);font-size:13px}
:is(section,.per-budget)>[data-interval]>:where(h3:not(.group),pre),.ranking>.per-budget>h3:not(.group){margin-top:24px}
.mistakes details{border-bottom:1px solid var(--line)}
section:not(.answer)>[data-interval]>p,.ranking .per-budget>p,.ranking [data-interval]>p{margin-top:8px}
.buttons{display:inline-flex;flex-wrap:wrap;border:1px solid var(--mute);border-radius:6px;overflow:hidden}
.buttons label{position:relative;padding:3px 13px;cursor:pointer}.buttons label+label{border-left:1px solid var(--line)}
.buttons input{position:absolute;inset:0;width:100%;height:100%;margin:0;opacity:0;cursor:pointer}
.buttons label:has(:checked){background:var(--text);color:var(--paper)}
.buttons:has(:focus-visible){outline:2px solid var(--go);outline-offset:2px}
`;

export const readoutCss = `
.readout{position:absolute;z-index:2;width:max-content;max-width:min(100%,44em);padding:4px 8px;border:1px solid var(--mute);border-radius:6px;background:var(--paper);font-size:13px;overflow-wrap:anywhere;pointer-events:none}
.readout:empty{opacity:0}.readout p+p{margin-top:4px}
`;

const chartRowCss = `
.chart-row:not(.alone){max-width:680px}
.chart-row h2,.chart-row h3{font-size:18px;line-height:1.25}.charts h2.group{margin-top:28px;font-size:22px}
.charts figcaption p{font-size:13px;color:var(--soft);overflow-wrap:anywhere}
.y-title,.x-title,.chart-key{font-size:12px;color:var(--soft)}.y-title{display:flex;flex-wrap:wrap;gap:0 20px;margin-top:6px}
.ruled-out{color:var(--text)}.ruled-out::before{content:"";display:inline-block;width:20px;margin-right:6px;border-top:3px solid;vertical-align:middle;opacity:${RULED_OUT_OPACITY}}
.chart-key{display:flow-root}.chart-key>span{display:inline-block;margin-right:16px}.chart-key>.x-title{float:right;margin:0 0 0 16px}
.legend{margin:2px 0 4px;overflow-wrap:anywhere}.legend>span{margin-right:12px}
.charts .chart svg{width:100%;overflow:visible}
.charts .chart svg *{pointer-events:none}.charts .chart [data-curve]{pointer-events:stroke}.charts .chart [data-setting][data-curve]{pointer-events:all}
.charts figure{position:relative}.chart .read{stroke:var(--text);stroke-opacity:.25;stroke-width:12px;stroke-linecap:round;stroke-linejoin:round}
@media (pointer:coarse){.chart [data-curve]:not([data-setting],.read){stroke-width:28px}}
.chart:focus-visible+.readout:empty{opacity:1;top:0;right:0}.chart:focus-visible+.readout:empty::before{content:"Arrow keys read the values"}
.charts .chart text{paint-order:stroke;stroke:var(--paper);stroke-opacity:.8;stroke-width:3px;stroke-linejoin:round}
.charts .phone,.alone .main{display:none}
.charts .today-mark circle{stroke:var(--text);stroke-width:2.5}.charts .today-mark text{fill:var(--text);font-size:12px;font-weight:700}
.charts>details{font-size:14px}.charts>details>summary{padding:8px 4px}
`;

const scenarioPanelsCss = `
.scenario-panels{display:grid;grid-template-columns:repeat(auto-fill,minmax(196px,1fr));gap:16px 24px;margin-top:16px}
.scenario-panels.few{grid-template-columns:repeat(auto-fill,minmax(min(100%,310px),1fr));gap:16px 40px}
.scenario-panels figure{display:grid;grid-row:span 3;grid-template:subgrid/minmax(0,1fr);row-gap:0;max-width:440px}
.scenario-panels h3{font-size:14px;line-height:1.3}.scenario-panels a{color:inherit;text-decoration:none}.scenario-panels a:hover{text-decoration:underline}
.scenario-panels figcaption p{font-size:12px}.few figcaption{display:flex;flex-wrap:wrap;align-items:baseline;gap:0 10px}
.scenario-panels .chart-key{font-size:11px}
.scenario-panels .nothing{display:grid;place-items:center;margin-top:6px;padding:12px;border-radius:4px;background:var(--strip);color:var(--soft);font-size:12px;text-align:center}
`;

const smallScreenCss = `
@media (max-width:1040px){.chart-row figure{max-width:760px}
.alone .full{display:none}.alone .main{display:block}}
@media (max-width:640px){header span{font-size:13px}.chart-row h2,.chart-row h3{font-size:16px}.charts .main{display:none}.charts .phone{display:block}.chart-row figure{max-width:460px}
.price .stacked tr{grid-template-columns:repeat(3,minmax(0,1fr));gap:4px 6px}.price .stacked td::before{min-height:0}
.buttons label{padding:9px 16px}.chart-key>.x-title{float:none;display:block;text-align:right}
.scenario-panels{grid-template-columns:repeat(auto-fill,minmax(164px,1fr));gap:16px 12px}.scenario-panels:not(.few) figure{max-width:260px}}
`;

export const chartCss: string = [
  headlineCss,
  switchesCss,
  readoutCss,
  chartRowCss,
  scenarioPanelsCss,
  smallScreenCss,
].join('');
