/** CSS that only the standings page uses. */
export const standingsCss = `
.standings{margin-top:28px}.desk .standings>.row{margin-bottom:10px;justify-content:flex-start}
.look{display:grid;grid-template-columns:minmax(0,1fr) 300px;gap:0 48px;align-items:start;margin-top:18px;border-top:1px solid var(--line);padding-top:18px}
.controls{display:grid;gap:18px}.controls .slider{font-size:17px}.controls .slider output{color:var(--go);font-size:20px}
.pick{display:grid;gap:4px;min-width:0;font-size:14px;color:var(--soft)}
select{font:inherit;font-size:15px;color:var(--text);background:var(--paper);border:1px solid var(--mute);border-radius:6px;padding:7px 10px;min-height:40px;max-width:100%;min-width:0}
.controls .stats{display:grid;grid-template-columns:1fr 1fr;gap:14px 20px;margin:0;border:0;padding:0}.controls .stats dd{font-size:26px}.controls .stats dt{font-size:13px}.controls .stats small{display:block;font-size:13px;line-height:1.2}.controls .stats .best{color:var(--go)}
.standings #chart{cursor:auto;min-height:0;margin:0}
.never{fill:var(--strip)}.other{fill:var(--mute);fill-opacity:.38}.whisker{stroke:var(--text);stroke-opacity:.45}.limit{stroke:var(--go);stroke-dasharray:3 3}
svg .own-name{fill:var(--text)}.standings .was{stroke:var(--text)}.standings svg .was-name{fill:var(--text)}
.point{border-top:1px solid var(--line);margin-top:20px;padding-top:18px}.point h2{font-size:18px}.point p{color:var(--soft);margin-top:4px;max-width:62em}
.point .run pre{white-space:pre-wrap;overflow-wrap:anywhere}.desk pre code{background:none;padding:0}.desk .two{margin-top:20px;row-gap:24px}.desk .two pre{margin-top:8px;padding:12px 16px;overflow-x:auto}.desk .two .aside{margin-top:10px}
#stairs,#stairs+.still{margin-top:24px}
.findings{list-style:none;padding:0;display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,440px),1fr));gap:22px 56px;margin-top:24px}
.findings li{border-top:2px solid var(--line);padding-top:12px}.findings b{font-weight:650}.findings p{color:var(--soft);margin-top:4px;font-size:15px}
.grid-of{width:100%;font-size:14px;margin-top:20px}
.grid-of th,.grid-of td{padding:3px 10px;border-top:1px solid var(--line);text-align:right;white-space:nowrap;height:30px}
.grid-of thead th{border:0;color:var(--soft);font-size:13px;vertical-align:bottom;white-space:normal;line-height:1.3;padding-bottom:6px}
.grid-of th:first-child{text-align:left;padding-left:4px}
.grid-of .kind th{color:var(--soft);font-size:13px;padding-top:14px;border:0}
.grid-of tbody th button{all:unset;cursor:pointer;padding:2px 0;font-weight:500}.grid-of tbody th button:hover{text-decoration:underline}.grid-of tbody th button:focus-visible{outline:2px solid var(--go);outline-offset:2px;border-radius:3px}
.grid-of td span{display:inline-block;min-width:3.2em;padding:1px 7px;border-radius:4px}.grid-of small{display:inline-block;min-width:2.6em;color:var(--soft);font-size:12px;margin-left:4px}
.grid-of td.good span{color:var(--go);font-weight:600}
.grid-of .l2 span{background:var(--bad-strip);color:var(--bad)}.grid-of .l3 span{background:var(--bad);color:var(--paper);font-weight:600}
.grid-of .late{color:var(--soft);font-size:13px}.grid-of thead th.here{color:var(--text);font-weight:650}
.js .grid-of td[data-n]{cursor:pointer}.grid-of tr.today>*{background:var(--strip)}.grid-of .within{color:var(--soft)}
.key .k.good,.key .k.l2,.key .k.l3{width:auto;height:auto;padding:1px 7px;border-radius:4px;font-style:normal;font-weight:600}.key .k.good{color:var(--go);background:none}.key .k.l2{background:var(--bad-strip);color:var(--bad)}.key .k.l3{background:var(--bad);color:var(--paper)}
.suite th,.suite td{padding:3px}.suite thead th{font-size:12px}.suite td span{min-width:0;padding:1px 5px}.suite .late small{display:block;min-width:0;margin:0 5px 0 0;line-height:1.1}.suite th:first-child{position:sticky;left:0;background:var(--paper);z-index:1}.suite [aria-pressed=true]{color:var(--go)}
.ask{display:flex;flex-wrap:wrap;gap:8px 14px;align-items:baseline}
.panels#panels{display:grid;grid-template-columns:repeat(3,minmax(0,1fr));gap:32px;margin-top:20px}#panels figcaption p{min-height:2.9em;margin-bottom:6px;font-size:14px;color:var(--soft)}#panels b.bad{font-weight:650}
.trust p,.trust li{margin-top:8px}.trust ul{padding-left:20px}
@media (max-width:1000px){.look{grid-template-columns:minmax(0,1fr)}.controls{grid-template-columns:minmax(0,1fr) minmax(0,1fr);order:-1;margin-bottom:24px}.controls .slider,.controls .stats{grid-column:1/-1}.controls .stats{grid-template-columns:repeat(4,1fr)}.panels#panels{grid-template-columns:repeat(2,minmax(0,1fr))}}
@media (max-width:680px){.panels#panels{grid-template-columns:minmax(0,1fr)}.controls .stats{grid-template-columns:1fr 1fr}#panels figcaption p{min-height:0}
.standings>.row button{font-size:14px;padding:5px 11px}
.js .grid-of [data-n]:not(.here){display:none}.grid-of th,.grid-of td{padding:3px 6px}.grid-of th:first-child{white-space:normal;line-height:1.25}.grid-of small{min-width:2.6em}}
`;
